package io.matriarch.agent.wal;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.postgres.TimelineCompatibility;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.postmaster.Postmaster;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.backup.TestedVersions;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.wal.WalPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Determines the end of the local server's WAL, whether it runs or not. */
public final class LocalWal {

    private static final Logger LOG = LoggerFactory.getLogger(LocalWal.class);
    private static final Duration LONGEST_SCAN = Duration.ofMinutes(1);

    /** A scan always makes progress and ends, and a comparison with an upstream delays no other task. */
    private static final Duration WHOLE_SCAN = Duration.ofDays(1);

    /** Long enough for the steps before one rewind to share a reading. */
    private static final Duration SURVEY_HOLDS = Duration.ofSeconds(2);

    private static final Duration WARMUP_LIMIT = Duration.ofMillis(200);

    private final Path data;
    private final DataInspection inspection;
    private final WalFiles files;
    private final WalMark mark;
    private final Postmaster postmaster;
    private final Waiting waiting;
    private volatile Lsn lastObserved = Lsn.ZERO;
    private final CachedWalEnd settled = new CachedWalEnd();
    private volatile @Nullable Unstreamed unstreamed;
    private volatile @Nullable Surveyed surveyed;

    private record Surveyed(long growths, Deadline expiry, WalSurvey survey) {}

    /** Where the WAL on disk ended when the server started. */
    private record Unstreamed(long growths, Lsn end) {}

    public LocalWal(Path data, WalMark mark, DataInspection inspection, Postmaster postmaster, Waiting waiting) {
        this.data = data;
        this.mark = mark;
        this.inspection = inspection;
        this.files = new WalFiles(data);
        this.postmaster = postmaster;
        this.waiting = waiting;
    }

    /** Reads some WAL to warm up the JVM, so that a failover does not run this code for the first time. */
    public void warmUp() {
        try {
            files.end(inspection.control(), Lsn.ZERO, waiting.deadline(WARMUP_LIMIT));
        } catch (IOException none) {
            LOG.debug("there is no WAL yet: {}", none.getMessage());
        }
    }

    /** Remembers the reported position, from which a search for the end of WAL starts. */
    public void observed(PostgresReport report) {
        if (settled.known().isPresent() && !isStopped()) {
            // PostgreSQL was started without the agent.
            settled.grow();
        }
        report.position().ifPresent(this::observed);
        if (!isBehindMark(report)) {
            report.system().ifPresent(system -> positionIn(report).ifPresent(position -> mark.set(system, position)));
        }
    }

    private static Optional<WalPosition> positionIn(PostgresReport report) {
        return report.timeline().flatMap(timeline -> report.position().map(lsn -> new WalPosition(timeline, lsn)));
    }

    /** Whether a standby reports less than it had before a restart, and has not caught up with its upstream since. */
    private boolean isBehindMark(PostgresReport report) {
        var caughtUp =
                report.upstream().filter(PostgresReport.Upstream::streaming).isPresent()
                        && report.replay()
                                .flatMap(PostgresReport.Replay::upstreamEnd)
                                .filter(end -> report.replayed().equals(Optional.of(end)))
                                .isPresent();
        return !report.isWritable()
                && !caughtUp
                && report.system()
                        .flatMap(mark::of)
                        .filter(had -> positionIn(report)
                                .filter(has -> has.isBehind(had))
                                .isPresent())
                        .isPresent();
    }

    public void observed(Lsn position) {
        lastObserved = position;
    }

    /**
     * Adds the end of the WAL on disk to the report of a standby that has not streamed since its start, and so does not
     * know it. The position is absent if it is not found in time, or the end of the WAL is lost.
     */
    public PostgresReport complete(PostgresReport report, Duration timeout) {
        if ((report.position().isPresent() && !isBehindMark(report))
                || report.replayed().isEmpty()) {
            return report;
        }
        var replayed = report.replayed().get();
        return unstreamed(replayed, timeout)
                .map(end -> report.at(end.max(replayed)))
                .orElseGet(report::withoutPosition);
    }

    private Optional<Lsn> unstreamed(Lsn replayed, Duration timeout) {
        var growths = settled.growths();
        var known = unstreamed;
        if (known != null && known.growths() == growths) {
            return Optional.of(known.end());
        }
        try {
            var control = inspection.control();
            var end = lastRecord(control, replayed.max(lastObserved), timeout)
                    .filter(found -> lost(control, found).isEmpty());
            end.ifPresent(found -> unstreamed = new Unstreamed(growths, found));
            return end;
        } catch (IOException e) {
            LOG.warn("cannot determine the end of WAL: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Forgets the cached end. Call it before a start and again afterwards, because another thread may look for the end
     * in between.
     */
    public void mayHaveGrown() {
        settled.grow();
    }

    /** Called when the WAL has been replaced. */
    public void wasReplaced() throws IOException {
        settled.grow();
        lastObserved = Lsn.ZERO;
        mark.forget();
    }

    public Optional<Lsn> end() {
        return end(LONGEST_SCAN);
    }

    /** The end of all WAL that it has written or received; empty if that part is no longer there. */
    public Optional<Lsn> end(Duration timeout) {
        try {
            var control = inspection.control();
            return endOnDisk(timeout).filter(end -> lost(control, end).isEmpty());
        } catch (IOException e) {
            LOG.warn("cannot determine the end of WAL: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /** Only PostgreSQL itself can say that the WAL of an untested version is damaged. */
    public boolean isKnownFormat() {
        return inspection.version().map(TestedVersions::isTested).orElse(true);
    }

    /** The position that it has reported before, if WAL that ends at {@code end} falls short of it. */
    Optional<WalPosition> lost(ControlFile control, Lsn end) {
        return mark.of(control.system()).filter(had -> {
            try {
                var has = new WalPosition(WalFiles.newestOnDisk(data, control.timeline()), end);
                return has.isBehind(had)
                        && !(has.timeline().equals(had.timeline())
                                && files.read(control, end, had.lsn()).covers(had.lsn()));
            } catch (IOException unreadable) {
                return true;
            }
        });
    }

    /** Searches near the last known position, and so finds the end also beyond unreadable records. */
    private Optional<Lsn> lastRecord(ControlFile control, Lsn seen, Duration timeout) throws IOException {
        var timeline = WalFiles.newestOnDisk(data, control.timeline());
        var had = mark.of(control.system())
                .filter(known -> known.timeline().equals(timeline))
                .map(WalPosition::lsn)
                .orElse(Lsn.ZERO);
        var end = scan(control, seen.max(had), timeout);
        if (end.orElse(Lsn.ZERO).isAtLeast(had)) {
            return end;
        }
        var lastPage = new Lsn((had.value() - 1) / WalEnd.PAGE_BYTES * WalEnd.PAGE_BYTES);
        return files.endAfter(lastPage, timeline, control, waiting.deadline(timeout))
                .or(() -> end);
    }

    /** Reads all WAL that the next recovery needs. */
    public WalSurvey survey() throws IOException {
        var control = inspection.control();
        var growths = settled.growths();
        var known = surveyed;
        if (known != null
                && known.growths() == growths
                && !known.expiry().hasPassed()
                && known.survey().control().equals(control)) {
            return known.survey();
        }
        var survey = survey(control);
        surveyed = isStopped() ? new Surveyed(growths, waiting.deadline(SURVEY_HOLDS), survey) : null;
        return survey;
    }

    private WalSurvey survey(ControlFile control) throws IOException {
        var start = WalFiles.recoveryStart(data, control);
        var run = files.read(control, start, new Lsn(Long.MAX_VALUE));
        var last = endOnDisk(WHOLE_SCAN).orElse(run.end()).max(run.end());
        return new WalSurvey(
                control,
                Files.exists(data.resolve("backup_label")),
                start,
                run,
                last,
                lost(control, last),
                isKnownFormat());
    }

    /** The end of the last whole record on disk; looked for once, as long as the server does not run. */
    Optional<Lsn> endOnDisk(Duration timeout) {
        var known = settled.known();
        if (known.isPresent()) {
            return known;
        }
        var growths = settled.growths();
        try {
            var control = inspection.control();
            var shutDown = ShutdownRecord.end(data, control);
            var end = shutDown.isPresent() ? shutDown : lastRecord(control, lastObserved, timeout);
            if (postmaster.running().isEmpty()) {
                settled.settle(end, growths);
            }
            return end;
        } catch (IOException e) {
            LOG.warn("cannot determine the end of WAL: {}", e.getMessage());
            return Optional.empty();
        }
    }

    public TimelineHistory history() throws IOException {
        return WalFiles.historyOnDisk(data, inspection.control().timeline());
    }

    public boolean isStopped() {
        return postmaster.running().isEmpty();
    }

    public Optional<WalPosition> lastNoted(SystemIdentifier system) {
        return mark.of(system);
    }

    /** The last bytes before a position; empty when they are not there any more. */
    public Optional<WalSample> pieceBefore(Lsn end, Timeline newest) throws IOException {
        var control = inspection.control();
        return WalSample.before(end, data.resolve("pg_wal"), newest, control.segmentBytes());
    }

    /**
     * The local timeline history up to the last complete record. What a standby has received may end inside a record,
     * and that part is ignored.
     *
     * @param running what the server reports
     */
    public Optional<TimelineCompatibility.WalHistory> walHistory(PostgresReport running) throws IOException {
        var control = inspection.control();
        var history = history();
        return wholeRecords(control, running)
                .map(end -> new TimelineCompatibility.WalHistory(control.system(), history, end));
    }

    /**
     * The timeline history up to the minimum recovery point, which a standby has to reach before it accepts
     * connections.
     */
    public Optional<TimelineCompatibility.WalHistory> walHistoryToConsistency() throws IOException {
        var control = inspection.control();
        var history = history();
        return control.recoveryEnd().map(end -> new TimelineCompatibility.WalHistory(control.system(), history, end));
    }

    /** The beginning of the first segment that is missing between the start of recovery and the minimum recovery point. */
    public Optional<Lsn> gap() throws IOException {
        var control = inspection.control();
        var bytes = control.segmentBytes();
        var start = WalFiles.recoveryStart(data, control);
        var present = new TreeSet<>(WalFiles.segmentsFrom(start.value() / bytes, data.resolve("pg_wal"), bytes)
                .values());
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

    private Optional<Lsn> wholeRecords(ControlFile control, PostgresReport report) {
        return report.isWritable() || report.replayed().equals(report.position())
                ? report.position()
                : report.position()
                        .or(report::replayed)
                        .map(near -> scan(control, near, WHOLE_SCAN)
                                .orElse(Lsn.ZERO)
                                .max(report.replayed().orElse(Lsn.ZERO)));
    }

    private Optional<Lsn> scan(ControlFile control, Lsn seen, Duration timeout) {
        return files.end(control, seen, waiting.deadline(timeout));
    }
}
