package io.matriarch.agent.logs;

import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.logs.LogBookmark;
import io.matriarch.protocol.logs.LogBookmark.Mark;
import io.matriarch.protocol.logs.LogExcerpt;
import io.matriarch.protocol.logs.LogQuery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** Answers a {@link LogQuery} from an instance's files. It needs no running agent and no connection to PostgreSQL. */
public final class LogReader {

    /** How much older than its write the timestamp of a message may be. */
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(1);

    private final Path instance;
    private final InstantSource clock;
    private final Ticker ticker;
    private final ZoneId hostZone;

    /** @param instance the directory of the instance */
    public LogReader(Path instance, InstantSource clock, Ticker ticker, ZoneId hostZone) {
        this.instance = instance;
        this.clock = clock;
        this.ticker = ticker;
        this.hostZone = hostZone;
    }

    /** @throws IOException if the instance's directory or configuration cannot be read */
    public LogExcerpt read(LogQuery query) throws IOException {
        var search = new LogSearch(query, ticker);
        var now = clock.instant();
        var horizon = now.minus(LONGEST_DELAY).truncatedTo(ChronoUnit.SECONDS);
        var found = InstanceLogs.of(instance, query, hostZone);
        found.gaps().forEach(search::gap);
        var logs = new ArrayList<List<LogSegment>>();
        for (var log : found.logs()) {
            try {
                logs.add(LogSegment.of(log, now));
            } catch (IOException unreadable) {
                search.gap("cannot read %s: %s".formatted(log.name(), unreadable));
            }
        }
        logs.removeIf(List::isEmpty);
        if (query.after().isPresent()) {
            return new FollowingEntries(search, query.after().get(), logs).read(horizon);
        }
        var ends = logs.stream()
                .map(List::getLast)
                .filter(last -> needsMark(last, horizon))
                .map(last -> last.mark(last.size()))
                .toList();
        return new NewestEntries(search, logs.stream().flatMap(List::stream).toList()).read(bookmark(horizon, ends));
    }

    /** Whether a log that was read to its end has to be in the bookmark. */
    static boolean needsMark(LogSegment last, Instant horizon) {
        return !last.log().former() || !last.modified().isBefore(horizon);
    }

    /** Keeps the last marks if there are too many; the other logs continue at the horizon. */
    static LogBookmark bookmark(Instant horizon, List<Mark> marks) {
        return new LogBookmark(
                horizon, marks.subList(Math.max(0, marks.size() - LogBookmark.MOST_MARKS), marks.size()));
    }
}
