package io.matriarch.core.failover;

import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.ReportChanges;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Whether a primary is slow or hung. As long as it flushes WAL, or a standby receives any, it is only slow. */
public final class WalProgress {

    private WalProgress() {}

    /** Whether {@code end} shows work done since the previous observation, when the WAL ended at {@code before}. */
    public static boolean hasAdvanced(Optional<Lsn> before, Lsn end) {
        return ReportChanges.isProgress(before, end);
    }

    /** For how long there has been none. The time before this decider began counts once it has watched enough, if the primary's agent accounts for it. */
    static Duration absentFor(
            ClusterState state, Leadership leader, Observations observed, Timings timings, Instant now) {
        var primary = observed.node(leader.instance());
        // Its agent reports that commits hang only after they have hung for that long.
        var healthy = primary.report().filter(AgentReport::commitsHang).isPresent()
                ? primary.lastHealthyAt().map(at -> at.minus(timings.tolerance()))
                : primary.lastHealthyAt();
        var moved = state.instances().keySet().stream().flatMap(id -> observed.node(id).changes().walAt().stream());
        var watched = primary.changes()
                .walAt()
                .filter(_ ->
                        primary.reportedAfter(observed.startedAt()) && hasWatchedEnough(state, observed, timings, now))
                .orElse(observed.startedAt());
        var last = Stream.of(moved, healthy.stream(), Stream.of(watched, leader.since()))
                .flatMap(moments -> moments)
                .max(Comparator.naturalOrder())
                .orElse(now);
        return Duration.between(last, now);
    }

    /** One failed probe is no hang. An earlier decider's suspicion replaces the watch, if every standby shows where its WAL ends. */
    private static boolean hasWatchedEnough(ClusterState state, Observations observed, Timings timings, Instant now) {
        if (!now.isBefore(observed.startedAt().plus(timings.tolerance()))) {
            return true;
        }
        return state.suspicion()
                        .filter(known -> !now.isBefore(known.lastWellAt().plus(timings.stall())))
                        .isPresent()
                && state.instances().keySet().stream()
                        .filter(id -> !state.isLedBy(id))
                        .map(observed::node)
                        .allMatch(standby -> standby.reportedAfter(observed.startedAt())
                                && standby.postgres()
                                        .flatMap(PostgresReport::position)
                                        .isPresent());
    }

    /** Whether there has been none for so long that the primary has to be replaced to keep {@code pg_rto}. */
    static boolean isHung(ClusterState state, Leadership leader, Observations observed, Timings timings, Instant now) {
        return absentFor(state, leader, observed, timings, now).compareTo(timings.stall()) >= 0;
    }

    /** Why a primary whose host answers is not replaced yet. */
    static String reasonToWait(String symptom, Timings timings) {
        return "%s; the host is reachable, so the primary is replaced only after %d s without WAL progress"
                .formatted(symptom, timings.stall().toSeconds());
    }
}
