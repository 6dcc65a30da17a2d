package io.matriarch.agent.postgres;

import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How far the WAL of this server goes, running or not. */
final class OwnWal {

    private static final Logger LOG = LoggerFactory.getLogger(OwnWal.class);
    private static final Duration LONGEST_SCAN = Duration.ofMinutes(1);

    /** A scan advances all the time and comes to an end; a comparison with a leader holds nothing else up. */
    private static final Duration WHOLE_SCAN = Duration.ofDays(1);

    private static final Duration REHEARSAL = Duration.ofMillis(200);

    private final Path data;
    private final DataInspection inspection;
    private final WalFiles files;
    private final Postmaster postmaster;
    private final Waiting waiting;
    private volatile Lsn lastSeen = Lsn.ZERO;
    private final SettledEnd settled = new SettledEnd();
    private volatile @Nullable Unstreamed unstreamed;

    /** Where the WAL on disk ended when the server started. */
    private record Unstreamed(long growths, Lsn end) {}

    OwnWal(Path data, DataInspection inspection, Postmaster postmaster, Waiting waiting) {
        this.data = data;
        this.inspection = inspection;
        this.files = new WalFiles(data);
        this.postmaster = postmaster;
        this.waiting = waiting;
    }

    /** Reads some WAL, so that it does not happen for the first time when somebody waits for it. */
    void rehearse() {
        try {
            files.end(inspection.control(), Lsn.ZERO, waiting.deadline(REHEARSAL));
        } catch (IOException none) {
            LOG.debug("there is no WAL yet: {}", none.getMessage());
        }
    }

    /** Remembers a position, so that the end is found from there. */
    void saw(PostgresReport report) {
        report.position().ifPresent(this::saw);
    }

    void saw(Lsn position) {
        lastSeen = position;
    }

    /**
     * With the position that a running standby has and does not know itself, since it has not streamed since it started: how far the WAL on
     * its disk goes. Empty when that is not found in time.
     */
    PostgresReport complete(PostgresReport report, Duration patience) {
        if (report.position().isPresent() || report.replayed().isEmpty()) {
            return report;
        }
        var replayed = report.replayed().get();
        return unstreamed(replayed, patience)
                .map(end -> report.at(end.max(replayed)))
                .orElse(report);
    }

    private Optional<Lsn> unstreamed(Lsn replayed, Duration patience) {
        var growths = settled.growths();
        var known = unstreamed;
        if (known != null && known.growths() == growths) {
            return Optional.of(known.end());
        }
        try {
            var end = scan(inspection.control(), replayed.max(lastSeen), patience);
            end.ifPresent(found -> unstreamed = new Unstreamed(growths, found));
            return end;
        } catch (IOException e) {
            LOG.warn("cannot determine the end of WAL: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** WAL is going to be written; to be told again when the server runs, for until then somebody may look. */
    void grows() {
        settled.grow();
    }

    /** Other WAL is there now. */
    void wasReplaced() {
        settled.grow();
        lastSeen = Lsn.ZERO;
    }

    Optional<Lsn> end() {
        return end(LONGEST_SCAN);
    }

    /** The end of the last whole record on disk; looked for once, as long as the server does not run. */
    Optional<Lsn> end(Duration patience) {
        var known = settled.known();
        if (known.isPresent()) {
            return known;
        }
        var growths = settled.growths();
        try {
            var control = inspection.control();
            var shutDown = ShutdownRecord.end(data, control);
            var end = shutDown.isPresent() ? shutDown : scan(control, lastSeen, patience);
            if (postmaster.running().isEmpty()) {
                settled.settle(end, growths);
            }
            return end;
        } catch (IOException e) {
            LOG.warn("cannot determine the end of WAL: {}", e.getMessage());
            return Optional.empty();
        }
    }

    TimelineHistory history() throws IOException {
        return WalFiles.historyOnDisk(data, inspection.control().timeline());
    }

    /** The last bytes before a position; empty when they are not there any more. */
    Optional<WalPiece> pieceBefore(Lsn end, Timeline newest) throws IOException {
        var control = inspection.control();
        return WalPiece.before(end, data.resolve("pg_wal"), newest, control.segmentBytes());
    }

    /**
     * What we have, in whole records: what a standby received may end within one, and that part counts for nothing.
     *
     * @param running what it reports when it runs
     */
    Optional<Fitness.Past> past(Optional<PostgresReport> running) throws IOException {
        var control = inspection.control();
        var history = history();
        return wholeRecords(control, running).map(end -> new Fitness.Past(control.system(), history, end));
    }

    /** The past up to the minimum recovery point, which a standby has to reach before it accepts connections. */
    Optional<Fitness.Past> pastToConsistency() throws IOException {
        var control = inspection.control();
        var history = history();
        return control.recoveryEnd().map(end -> new Fitness.Past(control.system(), history, end));
    }

    /** The beginning of the first segment that is missing between the start of recovery and the minimum recovery point. */
    Optional<Lsn> gap() throws IOException {
        var control = inspection.control();
        var bytes = control.segmentBytes();
        var start = WalFiles.recoveryStart(data, control);
        var present =
                new TreeSet<>(WalFiles.segmentsIn(data.resolve("pg_wal"), bytes).values());
        if (control.recoveryEnd().isEmpty() || !start.equals(WalFiles.recoveryStart(data, inspection.control()))) {
            // A restartpoint has come between, and may have removed what is no longer needed.
            return Optional.empty();
        }
        return LongStream.rangeClosed(
                        start.value() / bytes, (control.recoveryEnd().get().value() - 1) / bytes)
                .filter(segment -> !present.contains(segment))
                .mapToObj(segment -> new Lsn(segment * bytes))
                .findFirst();
    }

    private Optional<Lsn> wholeRecords(ControlFile control, Optional<PostgresReport> running) {
        if (running.isEmpty()) {
            return postmaster.running().isEmpty() ? end(WHOLE_SCAN) : Optional.empty();
        }
        var report = running.get();
        return report.isWritable() || report.replayed().equals(report.position())
                ? report.position()
                : report.position().or(report::replayed).flatMap(near -> scan(control, near, WHOLE_SCAN));
    }

    private Optional<Lsn> scan(ControlFile control, Lsn seen, Duration patience) {
        return files.end(control, seen, waiting.deadline(patience));
    }
}
