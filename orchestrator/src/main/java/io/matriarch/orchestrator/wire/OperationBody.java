package io.matriarch.orchestrator.wire;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.state.Handover;
import io.matriarch.protocol.state.Removal;
import io.matriarch.protocol.state.Rollout;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.Optional;

/**
 * An operation in progress.
 *
 * @param instance the instance that is promoted, fenced or worked on
 */
@Schema("Operation")
public record OperationBody(
        String id,

        @OneOf(
                value = {
                    "bootstrap",
                    "failover",
                    "switchover",
                    "remove-cluster",
                    "adoption",
                    "release",
                    "revocation",
                    "rolling-restart",
                    "minor-upgrade",
                    "major-upgrade",
                    "major-upgrade-unconfirmed"
                },
                constantsOf = TaskKind.class)
        String kind,

        @Is(InstanceId.class) Optional<String> instance,
        Instant startedAt) {

    static OperationBody of(LeadershipChange change) {
        var kind = switch (change) {
            case LeadershipChange.Bootstrap c -> "bootstrap";
            case LeadershipChange.Revocation c -> "revocation";
            case LeadershipChange.Failover c -> "failover";
            case LeadershipChange.Switchover c -> "switchover";
        };
        return new OperationBody(
                change.operation().value(), kind, Optional.of(change.subject().value()), change.startedAt());
    }

    static OperationBody of(InstanceId instance, InstanceTask task) {
        return new OperationBody(
                task.operation().value(),
                EnumNames.kebab(task.kind()),
                Optional.of(instance.value()),
                task.startedAt());
    }

    static OperationBody of(Handover handover) {
        return new OperationBody(
                handover.operation().value(), handover.kind().word(), Optional.empty(), handover.startedAt());
    }

    /** After the upgrade has ended, it is listed only while it waits for confirmation. */
    static Optional<OperationBody> of(MajorUpgrade upgrade) {
        var kind = upgrade.phase() == UpgradePhase.UNCONFIRMED ? "major-upgrade-unconfirmed" : "major-upgrade";
        return Optional.of(new OperationBody(upgrade.operation().value(), kind, Optional.empty(), upgrade.since()))
                .filter(_ -> upgrade.phase() != UpgradePhase.CLOSING);
    }

    /** Only a requested rolling restart is listed, not one for changed parameters. */
    static Optional<OperationBody> of(Rollout rollout) {
        return rollout.restart()
                .map(plan -> plan.scope() == RestartScope.OUTDATED ? "minor-upgrade" : "rolling-restart")
                .map(kind ->
                        new OperationBody(rollout.operation().value(), kind, Optional.empty(), rollout.startedAt()));
    }

    static OperationBody of(Removal removal) {
        return new OperationBody(removal.operation().value(), "remove-cluster", Optional.empty(), removal.startedAt());
    }
}
