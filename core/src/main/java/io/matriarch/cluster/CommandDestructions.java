package io.matriarch.cluster;

import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.site.SiteDestructions;
import io.matriarch.cluster.internal.upgrade.UpgradeRollback;
import io.matriarch.protocol.cluster.MajorUpgrade;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.MajorUpgradeStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.discard.Destruction;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Adds to the answer of a dry run what the command would destroy. */
final class CommandDestructions {

    private CommandDestructions() {}

    static CommandAnswer added(DecisionContext before, ClusterCommand command, CommandAnswer answer) {
        return answer instanceof CommandAnswer.Accepted accepted ? on(before, command, accepted) : answer;
    }

    /** The rehearsal of a major upgrade is recorded in the journal, and is a dry run all the same. */
    static CommandAnswer.Accepted on(DecisionContext before, ClusterCommand command, CommandAnswer.Accepted answer) {
        if (command instanceof ClusterCommand.WithoutTermination(var inner)) {
            return on(before, inner, answer);
        }
        var isRehearsal =
                command instanceof ClusterCommand.UpgradeMajor(UpgradeRequest.Start start, var _) && start.dryRun();
        if (!command.dryRun() && !isRehearsal) {
            return answer;
        }
        var events = answer.events().stream().map(CommandAnswer.Recorded::event).toList();
        if (command instanceof ClusterCommand.Site(var request, var _)) {
            return answer.destroying(SiteDestructions.of(before, request, events));
        }
        if (command instanceof ClusterCommand.UpgradeMajor(var request, var _)) {
            return answer.destroying(ofUpgrade(before, request, events));
        }
        // Restarts and switchovers wait for users' slots, and jobs work on copies.
        return answer.destroying(List.of());
    }

    private static List<Destruction> ofUpgrade(
            DecisionContext before, UpgradeRequest request, List<ClusterEvent> events) {
        var running = before.state().majorUpgrade();
        return switch (request) {
            case UpgradeRequest.Start _ ->
                events.stream()
                        .flatMap(event -> event instanceof MajorUpgradeStarted started
                                ? ofStart(before, started.plan())
                                : Stream.empty())
                        .toList();
            case UpgradeRequest.Confirm _ ->
                running.stream()
                        .flatMap(upgrade -> before.members(_ -> true).stream()
                                .map(id -> directory(upgrade.plan().from(), id, "is deleted; no rollback is possible")))
                        .toList();
            case UpgradeRequest.Rollback _ ->
                running.filter(_ -> events.stream().anyMatch(CommandDestructions::startsRollback))
                        .map(upgrade -> ofRollback(before, upgrade))
                        .orElse(List.of());
        };
    }

    /** The slots that cannot carry over are known only after the rehearsal. */
    private static Stream<Destruction> ofStart(DecisionContext before, UpgradePlan plan) {
        return before.members(id -> !plan.fallback().equals(Optional.of(id))).stream()
                .map(id -> directory(plan.from(), id, "cannot be started again once the new version has run"));
    }

    /** Before the new version has started, the same command only cancels the upgrade, which loses nothing. */
    private static boolean startsRollback(ClusterEvent event) {
        return event instanceof MajorUpgradeAdvanced advanced && advanced.phase() == UpgradePhase.ROLLING_BACK;
    }

    private static List<Destruction> ofRollback(DecisionContext before, MajorUpgrade upgrade) {
        var plan = upgrade.plan();
        return Stream.concat(
                        Stream.of(new Destruction(Destruction.Kind.WAL, new UpgradeRollback(before, upgrade).loss())),
                        before.members(id -> !plan.fallback().equals(Optional.of(id))).stream()
                                .map(id ->
                                        directory(plan.to(), id, "is replaced; it is kept as *.upgrade-rolled-back-*")))
                .toList();
    }

    private static Destruction directory(int version, InstanceId instance, String fate) {
        return new Destruction(
                Destruction.Kind.DATA_DIRECTORY,
                "the data directory of PostgreSQL %d on %s %s".formatted(version, instance, fate));
    }
}
