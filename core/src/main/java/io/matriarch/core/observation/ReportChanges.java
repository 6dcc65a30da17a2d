package io.matriarch.core.observation;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.wal.WalPosition;
import java.time.Instant;
import java.util.Optional;

/**
 * When the reports of one instance last changed, by the orchestrator's clock.
 *
 * @param walAt when the end of its WAL last made progress: flushed on a primary, received on a standby
 * @param healthAt when its health condition appeared, changed or ended
 * @param fencedSinceReport whether PostgreSQL was killed over SSH after the last report, which is then out of date
 * @param highest the most WAL that it has reported since it last caught up with the primary
 */
public record ReportChanges(
        Optional<Instant> walAt, Optional<Instant> healthAt, boolean fencedSinceReport, Optional<WalPosition> highest) {

    /** Before any WAL position was reported. */
    public ReportChanges(Optional<Instant> walAt, Optional<Instant> healthAt, boolean fencedSinceReport) {
        this(walAt, healthAt, fencedSinceReport, Optional.empty());
    }

    static final ReportChanges NONE = new ReportChanges(Optional.empty(), Optional.empty(), false);

    /** The background writer and the checkpointer log less than this now and then, also while no client is served. */
    private static final long LEAST_BYTES = 256;

    ReportChanges after(Optional<AgentReport> previous, Optional<Lsn> lastEnd, AgentReport next, Instant at) {
        var moved = next.postgres()
                .position()
                .filter(end -> isProgress(lastEnd, end))
                .map(_ -> at);
        var sameHealth = previous.filter(
                        last -> last.ailment().equals(next.ailment()) && isDamaged(last) == isDamaged(next))
                .isPresent();
        return new ReportChanges(
                moved.or(() -> walAt),
                sameHealth ? healthAt : Optional.of(at),
                false,
                highestAfter(previous, next.postgres()));
    }

    /** Only a running server counts, because it reports flushed WAL. A primary's position, and another database system, start anew. */
    private Optional<WalPosition> highestAfter(Optional<AgentReport> previous, PostgresReport server) {
        var isOtherSystem = server.system().isPresent()
                && previous.flatMap(last -> last.postgres().system())
                        .filter(system -> !system.equals(server.system().get()))
                        .isPresent();
        var before = isOtherSystem ? Optional.<WalPosition>empty() : highest;
        return endOf(server)
                .filter(_ -> server.state() == PostgresReport.ServerState.RUNNING)
                .filter(end ->
                        server.isWritable() || before.filter(end::isBehind).isEmpty())
                .or(() -> before);
    }

    public static Optional<WalPosition> endOf(PostgresReport server) {
        return server.timeline().flatMap(timeline -> server.position().map(lsn -> new WalPosition(timeline, lsn)));
    }

    /** A standby that has caught up with the primary has all that it ever acknowledged. */
    ReportChanges caughtUp(Optional<PostgresReport> server) {
        return new ReportChanges(
                walAt,
                healthAt,
                fencedSinceReport,
                server.flatMap(ReportChanges::endOf).or(() -> highest));
    }

    public static boolean isProgress(Optional<Lsn> before, Lsn end) {
        return before.filter(last -> end.isAtLeast(last) && end.bytesAheadOf(last) < LEAST_BYTES)
                .isEmpty();
    }

    ReportChanges fenced() {
        return new ReportChanges(walAt, healthAt, true, highest);
    }

    private static boolean isDamaged(AgentReport report) {
        return report.storage().flatMap(StorageReport::damage).isPresent();
    }
}
