package io.matriarch.protocol.access;

import io.matriarch.protocol.value.Schema;
import java.util.Locale;
import java.util.stream.Stream;

/** What a caller of the API may do. Each role includes those before it. */
@Schema("Role")
public enum ApiRole {
    /** Reads state, events and metrics. */
    VIEWER,
    /** Also runs the operations that keep a cluster as it was declared, such as a switchover. */
    OPERATOR,
    /** Everything. */
    ADMIN;

    /**
     * The role with that {@link #word}.
     *
     * @throws IllegalArgumentException when there is none
     */
    public static ApiRole parse(String word) {
        return Stream.of(values())
                .filter(role -> role.word().equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("expected viewer, operator or admin"));
    }

    public boolean includes(ApiRole other) {
        return compareTo(other) >= 0;
    }

    /** The name in the API, on the command line and in the database. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
