package io.matriarch.cluster;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceTaskStarted;
import io.matriarch.protocol.event.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.MajorUpgradeStarted;
import io.matriarch.protocol.event.SwitchoverStarted;
import io.matriarch.protocol.event.TaskKind;
import io.matriarch.protocol.upgrade.UpgradePhase;
import java.util.Optional;

/** Says when an operation is going to block commits in quorum mode. A dry run gets the same warning. */
final class CommitWarning {

    private CommitWarning() {}

    static CommandAnswer added(ClusterState before, CommandAnswer answer) {
        return answer instanceof CommandAnswer.Accepted accepted ? on(before, accepted) : answer;
    }

    static CommandAnswer.Accepted on(ClusterState before, CommandAnswer.Accepted answer) {
        return answer.events().stream()
                .flatMap(recorded -> of(before, recorded.event()).stream())
                .findFirst()
                .map(answer::warning)
                .orElse(answer);
    }

    /** For the event that starts an operation. */
    static Optional<String> of(ClusterState before, ClusterEvent event) {
        if (!before.isQuorum() || before.standbys().isEmpty()) {
            return Optional.empty();
        }
        if (event instanceof MajorUpgradeStarted started) {
            return started.plan()
                    .fallback()
                    .filter(id -> before.standbys().without(id).standbys().size() == 1)
                    .map(
                            "while %s is the fallback there is one synchronous standby: if it or the primary is lost, commits wait until you confirm or roll back"
                                    ::formatted);
        }
        if (event instanceof MajorUpgradeAdvanced advanced && advanced.phase() == UpgradePhase.ROLLING_BACK) {
            return Optional.of(
                    "commits wait from the start of the rollback until a synchronous standby has been cloned from the fallback");
        }
        if (event instanceof SwitchoverStarted started
                && before.standbys().without(started.to()).isEmpty()) {
            return Optional.of(
                    "commits wait until %s streams from the new primary, because there is no other synchronous standby"
                            .formatted(started.from()));
        }
        return event instanceof InstanceTaskStarted task ? ofTask(before, task) : Optional.empty();
    }

    private static Optional<String> ofTask(ClusterState before, InstanceTaskStarted task) {
        if (task.kind() == TaskKind.RESTORE) {
            return Optional.of(
                    "once the restored data are in use, commits wait until a synchronous standby has been rewound or cloned");
        }
        return Optional.of("%s is the only synchronous standby, so commits wait until %s streams"
                        .formatted(task.instance(), task.kind().removes() ? "another one" : "it"))
                .filter(_ -> before.standbys().without(task.instance()).isEmpty());
    }
}
