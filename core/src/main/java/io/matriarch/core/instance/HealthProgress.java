package io.matriarch.core.instance;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.disk.DiskFullSwitchover;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.DiskStageReached;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.WalDamage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Records when a health condition of an instance begins and ends. An unreachable instance keeps its last one. */
public final class HealthProgress {

    /** Every bulk load makes standbys lag for some seconds. */
    private static final Duration LASTING_LAG = Duration.ofSeconds(30);

    private HealthProgress() {}

    public static List<ClusterEvent> events(DecisionContext context) {
        var state = context.state();
        var observed = context.observed();
        var now = context.now();
        var events = new ArrayList<ClusterEvent>();
        for (var instance : state.instances().values()) {
            DiskFullSwitchover.space(observed.node(instance.id()))
                    .ifPresent(space -> space.steps().stream()
                            .filter(step -> instance.lastDiskStep()
                                    .map(step.at()::isAfter)
                                    .orElse(true))
                            .forEach(step -> events.add(new DiskStageReached(instance.id(), step, now))));
            observed.node(instance.id())
                    .currentReport()
                    .filter(report -> hasLasted(observed.node(instance.id()), wait(state, report), now))
                    .filter(report -> !isRecorded(report, instance))
                    .map(HealthProgress::condition)
                    .ifPresent(condition -> events.add(new InstanceHealthChanged(instance.id(), condition, now)));
        }
        return events;
    }

    /**
     * A condition that load can cause for a moment is recorded only when it lasts, and so is every recovery. Otherwise
     * a flapping condition floods the journal.
     */
    private static Duration wait(ClusterState state, AgentReport report) {
        if (damage(report).isPresent()) {
            return Duration.ZERO;
        }
        var tolerance = Timings.of(state.settings()).tolerance();
        return report.ailment()
                .map(condition -> switch (condition) {
                    case COMMITS_WAIT, COMMITS_HELD -> tolerance;
                    case LAG_ON_RECORD -> LASTING_LAG;
                    case COMMITS_HANG,
                            REPLAY_STANDS_STILL,
                            WAL_DISK_FULL,
                            DATA_DISK_FULL,
                            CONNECTIONS_EXHAUSTED,
                            DISK_NEARLY_FULL,
                            FAR_BEHIND,
                            OUT_OF_REACH_OF_ETCD,
                            WITHOUT_ETCD -> Duration.ZERO;
                })
                .orElse(tolerance);
    }

    private static boolean hasLasted(NodeView node, Duration time, Instant now) {
        return node.changes()
                .healthAt()
                .filter(since -> now.isBefore(since.plus(time)))
                .isEmpty();
    }

    private static boolean isRecorded(AgentReport report, InstanceState instance) {
        if (damage(report).isPresent()) {
            return damage(report).equals(instance.ailment());
        }
        return report.ailment()
                .map(condition ->
                        instance.ailment().filter(condition::isRecordedAs).isPresent())
                .orElseGet(instance.ailment()::isEmpty);
    }

    private static Optional<String> condition(AgentReport report) {
        return damage(report).or(() -> report.ailment().map(HealthCondition::words));
    }

    private static Optional<String> damage(AgentReport report) {
        return report.storage().flatMap(StorageReport::damage).map(WalDamage::sentence);
    }
}
