package io.matriarch.agent.logs;

import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.logs.LogEntry;
import io.matriarch.protocol.logs.LogExcerpt;
import io.matriarch.protocol.logs.LogQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** An instance's directory on a host in Berlin, with a clock that the test sets. */
final class LogDirectory {

    static final Instant START = Instant.parse("2026-01-01T12:00:00Z");
    static final String POSTGRES = "logs/postgresql.log";
    static final String AGENT = "agent/agent.log";
    private static final DateTimeFormatter STAMP = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd HH:mm:ss.SSS 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    final Path path;
    Instant now = START.plusSeconds(60);
    Ticker ticker = () -> 0;

    LogDirectory(Path path) {
        this.path = path;
    }

    static String stamp(Instant time) {
        return STAMP.format(time);
    }

    /** A line of PostgreSQL, that many seconds after the start. */
    static String line(long second, String text) {
        return "%s [7] %s\n".formatted(stamp(START.plusSeconds(second)), text);
    }

    static LogQuery newest(int lines) {
        return new LogQuery(Optional.empty(), Optional.empty(), Optional.empty(), List.of(), lines, Optional.empty());
    }

    static LogQuery grep(String expression) {
        return new LogQuery(
                Optional.empty(), Optional.empty(), Optional.of(expression), List.of(), 200, Optional.empty());
    }

    static LogQuery between(long first, long last) {
        return new LogQuery(
                Optional.of(START.plusSeconds(first)),
                Optional.of(START.plusSeconds(last)),
                Optional.empty(),
                List.of(),
                LogQuery.MOST_LINES,
                Optional.empty());
    }

    static List<String> texts(LogExcerpt excerpt) {
        return excerpt.entries().stream().map(LogEntry::text).toList();
    }

    Path append(String name, CharSequence text) throws IOException {
        var file = path.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return Files.setLastModifiedTime(file, FileTime.from(now));
    }

    LogExcerpt read(LogQuery query) throws IOException {
        return new LogReader(path, () -> now, ticker, ZoneId.of("Europe/Berlin")).read(query);
    }
}
