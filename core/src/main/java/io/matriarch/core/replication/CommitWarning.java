package io.matriarch.core.replication;

import io.matriarch.core.decision.LostHosts;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Zones;
import io.matriarch.protocol.upgrade.UpgradePhase;
import java.util.List;
import java.util.Optional;

/** Says when an operation is going to block commits in quorum mode.  */
public final class CommitWarning {

    private CommitWarning() {}

    /** For the event that starts an operation. */
    public static Optional<String> of(ClusterState before, ClusterEvent event) {
        if (!before.isQuorum() || before.standbys().isEmpty()) {
            return Optional.empty();
        }
        var strict = SyncPolicy.of(before.settings()).strict();
        if (event instanceof MajorUpgradeStarted started && !strict) {
            return started.plan()
                    .fallback()
                    .filter(id -> before.standbys().without(id).isEmpty() && !hasSpare(before, id))
                    .map("while %s is the fallback, commits have one copy and nothing fails over"::formatted);
        }
        if (event instanceof MajorUpgradeStarted started) {
            return started.plan()
                    .fallback()
                    .filter(id -> before.standbys().without(id).standbys().size() == 1 && !hasSpare(before, id))
                    .map(
                            "while %s is the fallback there is one synchronous standby: if it or the primary is lost, commits wait until you confirm or roll back"
                                    ::formatted);
        }
        if (event instanceof MajorUpgradeAdvanced advanced
                && (advanced.phase() == UpgradePhase.ROLLING_BACK || advanced.phase() == UpgradePhase.COMPARING)) {
            return Optional.of(
                    strict
                            ? "commits wait from the start of the rollback until a synchronous standby has been cloned from the fallback"
                            : "commits wait until the fallback runs" + LostHosts.ONE_COPY);
        }
        if (event instanceof SwitchoverStarted started
                && before.standbys().without(started.to()).isEmpty()) {
            return Optional.of((strict
                            ? "commits wait until %s streams from the new primary, because there is no other synchronous standby"
                            : "commits wait some seconds for %s to stream from the new primary, because there is no other synchronous standby")
                    .formatted(started.from()));
        }
        if (event instanceof SwitchoverStarted started
                && needsAll(Zones.of(before).afterSwitchover(started.from(), started.to()), before)) {
            return Optional.of(
                    "because of pg_sync_node_count, commits wait some seconds for %s to stream from the new primary"
                            .formatted(started.from()));
        }
        return event instanceof InstanceTaskStarted task ? ofTask(before, task, strict) : Optional.empty();
    }

    private static Optional<String> ofTask(ClusterState before, InstanceTaskStarted task, boolean strict) {
        if (task.kind() == TaskKind.RESTORE) {
            return Optional.of(
                    strict
                            ? "once the restored data are in use, commits wait until a synchronous standby has been rewound or cloned"
                            : "once the restored data are in use, commits wait some seconds" + LostHosts.ONE_COPY);
        }
        var set = before.standbys();
        if (needsAll(set, before)
                && set.standbys().contains(task.instance())
                && (set.standbys().size() > 1 || hasSpare(before, task.instance()))) {
            return Optional.of(
                    "every commit needs %s, so commits wait some seconds until it has left the synchronous set or streams again"
                            .formatted(task.instance()));
        }
        if (!strict && set.without(task.instance()).isEmpty()) {
            return Optional.of("%s is the only synchronous standby, so commits wait some seconds%s"
                    .formatted(task.instance(), LostHosts.ONE_COPY));
        }
        return Optional.of("%s is the only synchronous standby, so commits wait until %s streams"
                        .formatted(task.instance(), task.kind().removes() ? "another one" : "it"))
                .filter(_ -> before.standbys().without(task.instance()).isEmpty());
    }

    /** Whether {@code pg_sync_node_count} makes every commit wait for each standby of {@code set}. */
    public static boolean needsAll(StandbySet set, ClusterState state) {
        return SyncPolicy.of(state.settings()).nodeCount().isPresent()
                && !set.isEmpty()
                && set.acknowledgements() == set.standbys().size();
    }

    /** Whether {@code pg_sync_node_count} keeps a standby out of the set that can take another's place while {@code absent} is away. */
    private static boolean hasSpare(ClusterState state, InstanceId absent) {
        var others = state.instances().values().stream()
                .filter(instance -> instance.membership() == Membership.JOINED)
                .map(InstanceState::id)
                .filter(id -> !id.equals(absent) && !state.standbys().standbys().contains(id))
                .toList();
        return SyncPolicy.of(state.settings()).nodeCount().isPresent()
                && state.leader()
                        .filter(leader -> LostHosts.synchronousAmong(state, leader.instance(), others)
                                        .count(others)
                                > 0)
                        .isPresent();
    }

    /** Why commits would wait during the operation that those events start. */
    public static Optional<String> ofEvents(ClusterState before, List<ClusterEvent> events) {
        return events.stream().flatMap(event -> of(before, event).stream()).findFirst();
    }
}
