package io.matriarch.protocol.postgres;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A version of PostgreSQL 10 or later.
 *
 * @param number as {@code server_version_num} has it: 170010 is 17.10
 */
public record ServerVersion(@JsonValue int number) implements Comparable<ServerVersion> {

    private static final int MINORS = 10_000;
    private static final Pattern TEXT = Pattern.compile("(\\d{2,3})(?:\\.(\\d{1,4}))?");

    @JsonCreator
    public ServerVersion {}

    /** Reads {@code 17.10}; a major version alone is its release 0. Empty for any other text. */
    public static Optional<ServerVersion> parse(String text) {
        return Optional.of(TEXT.matcher(text))
                .filter(Matcher::matches)
                .map(match -> new ServerVersion(Integer.parseInt(match.group(1)) * MINORS
                        + (match.group(2) == null ? 0 : Integer.parseInt(match.group(2)))));
    }

    public boolean isBefore(ServerVersion other) {
        return number < other.number;
    }

    @Override
    public int compareTo(ServerVersion other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return number / MINORS + "." + number % MINORS;
    }
}
