package io.matriarch.protocol.logs;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Asks a member for entries of its logs.
 *
 * @param grep a regular expression that an entry has to contain
 * @param sources some of {@link #SOURCES}; all if it is empty
 * @param lines the largest number of entries to return
 * @param after with it, the oldest entries that follow are returned; without it, the newest
 */
public record LogQuery(
        Optional<Instant> since,
        Optional<Instant> until,
        Optional<String> grep,
        List<String> sources,
        int lines,
        Optional<LogBookmark> after) {

    public static final List<String> SOURCES =
            List.of("postgres", "agent", "watchdog", "haproxy", "pgbouncer", "pgbackrest", "exporter", "other");

    public static final int USUAL_LINES = 200;
    public static final int MOST_LINES = 5000;

    public LogQuery {
        sources = List.copyOf(sources);
    }

    public LogQuery following(LogBookmark bookmark) {
        return new LogQuery(since, until, grep, sources, Math.max(1, lines), Optional.of(bookmark));
    }

    public boolean wants(String source) {
        return sources.isEmpty() || sources.contains(source);
    }

    /**
     * As in journalctl, an expression without a capital letter ignores case.
     *
     * @throws java.util.regex.PatternSyntaxException if it is invalid
     */
    public static Pattern pattern(String grep) {
        var ignoresCase = grep.equals(grep.toLowerCase(Locale.ROOT));
        return Pattern.compile(
                grep, Pattern.MULTILINE | (ignoresCase ? Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE : 0));
    }
}
