package io.matriarch.core.decision;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.testing.ModelLinks;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.activity.SessionOrder;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.CommandRequest;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every phase of every operation, times every set of lost hosts, times every command (the rules O2 to O4 of ADR 42). */
final class OperationWalkTest {

    private static final Duration WRITES_ARE_BACK = Duration.ofSeconds(60);
    private static final ClusterCommand UPGRADE = new ClusterCommand.UpgradeMajor(
            new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE));
    private static final ClusterCommand CONFIRM = new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm());
    private static final ClusterCommand ROLLBACK = new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false));
    private static final ClusterCommand FORCED_ROLLBACK =
            new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(true));
    private static final ClusterCommand ABORT = new ClusterCommand.Abort(Optional.empty(), false);

    private static final ClusterCommand NOT_TERMINATING =
            new ClusterCommand.Maintain(Maintenance.Restart.of(instance(1), false));
    private static final ClusterCommand FORCED = new ClusterCommand.Reinit(instance(3));

    private static CommandRequest.Options optionsOf(ClusterCommand command) {
        return new CommandRequest.Options(
                false, command.equals(FORCED), command.equals(NOT_TERMINATING), Optional.empty());
    }

    private static List<ClusterCommand> commands(boolean quorum) {
        var switchover = new Maintenance.Switchover(Optional.empty(), Optional.empty());
        return List.of(
                new ClusterCommand.Unsupported("nothing", "it changes nothing"),
                new ClusterCommand.Apply(ModelCluster.declaration(!quorum)),
                new ClusterCommand.Apply(ModelCluster.declaration(quorum).movingTo(List.of("http://10.10.10.9:2379"))),
                new ClusterCommand.AddInstance(
                        new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.REPLICA)),
                new ClusterCommand.RemoveInstance(instance(2), true),
                new ClusterCommand.RemoveCluster(false),
                new ClusterCommand.RemoveCluster(true),
                new ClusterCommand.Adopt(ModelCluster.declaration(quorum), true),
                new ClusterCommand.Release(true),
                new ClusterCommand.Switchover(Optional.empty()),
                new ClusterCommand.Failover(Optional.empty(), true),
                new ClusterCommand.Pause(),
                new ClusterCommand.Pause(Optional.of(true)),
                new ClusterCommand.Resume(),
                new ClusterCommand.Restart(instance(1)),
                new ClusterCommand.Reinit(instance(2)),
                new ClusterCommand.Maintain(new Maintenance.RollingRestart(RestartScope.ALL)),
                new ClusterCommand.Maintain(switchover, Optional.of(Instant.parse("2026-01-02T00:00:00Z")), false),
                new ClusterCommand.CancelSchedule(new OperationId("op-1")),
                new ClusterCommand.AbortRestart(),
                new ClusterCommand.Backup(BackupType.FULL),
                new ClusterCommand.Restore(Optional.empty(), RestoreSpec.to(new RecoveryTarget.EndOfWal())),
                new ClusterCommand.Rotate(),
                new ClusterCommand.EndSession(
                        Scene.instance(1),
                        new SessionOrder(
                                SessionOrder.Action.TERMINATE,
                                4711,
                                Instant.EPOCH,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty()),
                        false),
                new ClusterCommand.Host(
                        Scene.instance(2),
                        new HostRequest.Queue(
                                new HostOrder(new OperationId("drain"), Optional.empty(), Optional.empty(), true)),
                        false),
                new ClusterCommand.Host(
                        Scene.instance(2),
                        new HostRequest.Advance(new OperationId("drain"), HostWork.Phase.QUEUED),
                        false),
                NOT_TERMINATING,
                FORCED,
                new ClusterCommand.Site(new SiteRequest.Demote(false, false), false),
                new ClusterCommand.StartJob(new SideJob.Drill(false, 1, List.of()), Optional.of(instance(2)), false),
                UPGRADE,
                CONFIRM,
                ROLLBACK,
                FORCED_ROLLBACK,
                ModelLinks.START,
                ModelLinks.SWITCH,
                ModelLinks.ABORT,
                ABORT,
                new ClusterCommand.Abort(Optional.empty(), true));
    }

    /** The first moment of each phase, by the name of the story and of what runs. */
    private static Map<String, ModelCluster> moments(boolean quorum) {
        var moments = new TreeMap<String, ModelCluster>();
        for (var command : commands(quorum)) {
            var cluster =
                    command instanceof ClusterCommand.Adopt ? ModelCluster.foreign() : ModelCluster.managed(quorum);
            cluster.send(command, optionsOf(command));
            collect(command.word(), cluster, moments);
        }
        var unconfirmed = Objects.requireNonNull(moments.get("major-upgrade [upgrade unconfirmed]"))
                .copy()
                .runFor(Duration.ofSeconds(4));
        collect("confirm", unconfirmed.copy().commanded(CONFIRM), moments);
        collect("rollback", unconfirmed.copy().commanded(ROLLBACK), moments);
        for (var aborted : List.of("major-upgrade [upgrade linking]", "adopt [adoption verify]")) {
            collect("abort", Objects.requireNonNull(moments.get(aborted)).copy().commanded(ABORT), moments);
        }
        collectLinks(quorum, moments);
        return moments;
    }

    private static void collectLinks(boolean quorum, Map<String, ModelCluster> moments) {
        var reversible = ModelCluster.managed(quorum)
                .commanded(ModelLinks.REVERSIBLE_UPGRADE)
                .runFor(Duration.ofSeconds(40));
        collect("reversible", reversible, moments);
        collect("reversible confirm", reversible.copy().commanded(CONFIRM), moments);
        collect("reversible rollback", reversible.copy().commanded(ROLLBACK), moments);
        collect("forced rollback", reversible.copy().commanded(FORCED_ROLLBACK), moments);

        var importing = ModelCluster.managed(quorum).commanded(ModelLinks.START).runFor(Duration.ofSeconds(10));
        collect(
                "import",
                importing.copy().linking(ModelLinks.failingIn(LinkStep.FENCE)).commanded(ModelLinks.SWITCH),
                moments);
        for (var command : List.of(ModelLinks.VERIFY, ModelLinks.SWITCH, ModelLinks.FINISH)) {
            collect("import", importing.commanded(command), moments);
        }
    }

    private static void collect(String story, ModelCluster cluster, Map<String, ModelCluster> moments) {
        Runnable note = () -> {
            if (!phases(cluster).isEmpty()) {
                moments.putIfAbsent(story + " " + phases(cluster), cluster.copy());
            }
        };
        note.run();
        for (var round = 0; round < 20; round++) {
            cluster.round(note);
        }
    }

    private static List<String> phases(ModelCluster cluster) {
        return cluster.operations().stream()
                .map(one -> one.kind() + " " + one.progress().phase())
                .toList();
    }

    @Test
    void theWalkHasEveryCommandAndEveryPhase() {
        assertThat(commands(true).stream().<Class<?>>map(Object::getClass))
                .containsOnly(ClusterCommand.class.getPermittedSubclasses());
        assertThat(commands(true).stream().map(Requested::of))
                .containsAll(EnumSet.complementOf(EnumSet.of(Requested.DUE)));
        assertThat(String.join(" ", moments(true).keySet()))
                .contains(Stream.of(UpgradePhase.values())
                        .map(phase -> "upgrade " + Operation.Progress.word(phase))
                        .toList())
                .contains(Stream.of(HandoverStep.values())
                        .map(step -> " " + Operation.Progress.word(step) + "]")
                        .toList())
                .contains(
                        "import checking",
                        "import copying",
                        "import following",
                        "import verifying",
                        "import preparing",
                        "import switching",
                        "import opening",
                        "import reopening",
                        "import switched",
                        "import cleaning-up",
                        "checkpoint",
                        "demoting",
                        "detaching",
                        "restore promoting",
                        "reloading",
                        "distributing",
                        "switching",
                        "deleting",
                        "scheduled");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noLossOfHostsAndNoCommandTrapsAnOperation(boolean quorum) {
        var failures = new ArrayList<String>();
        moments(quorum).forEach((name, moment) -> {
            for (var lost : List.of("", "1", "2", "3", "12", "13", "23", "123")) {
                var commands = commands(quorum);
                for (var command : commands) {
                    var cluster = moment.copy();
                    lost.chars().forEach(seq -> cluster.lose(seq - '0'));
                    // A refused command has changed nothing, so the first stands for all of them.
                    if (cluster.send(command, optionsOf(command)) instanceof Decision.Accepted
                            || command.equals(commands.getFirst())) {
                        try {
                            walk(cluster, lost.length());
                        } catch (AssertionError | RuntimeException failure) {
                            failures.add("%s, lost [%s], %s: %s %s"
                                    .formatted(
                                            name,
                                            lost,
                                            command.word(),
                                            phases(cluster),
                                            failure.toString().replace('\n', ' ')));
                        }
                    }
                }
            }
        });

        assertThat(failures).isEmpty();
    }

    private static void walk(ModelCluster cluster, int lostHosts) {
        cluster.runUntil(WRITES_ARE_BACK, () -> isAtRest(cluster));
        if (lostHosts <= 1 && !serves(cluster)) {
            assertThat(hasTooFewMembers(cluster.state(), lostHosts) || (lostHosts == 1 && isDocumentedWait(cluster)))
                    .as("O3: writes come back by themselves")
                    .isTrue();
        }
        var tried = new ArrayList<String>();
        while (!(serves(cluster) && cluster.operations().isEmpty())) {
            var operations = cluster.operations();
            assertThat(operations).as("O2: the wait is shown").isNotEmpty();
            var exits = operations.stream()
                    .flatMap(operation -> operation.exits().stream())
                    .toList();
            exits.forEach(exit -> cluster.copy().commanded(exit.command()));
            if (!cluster.hasDataDirectory() && !cluster.hasDataAside()) {
                return;
            }
            assertThat(!exits.isEmpty() && tried.size() < 8)
                    .as("O4: an exit after %s", tried)
                    .isTrue();
            var exit = exits.stream()
                    .min(Comparator.comparingInt(one -> Collections.frequency(tried, one.loses())))
                    .orElseThrow();
            tried.add(exit.loses());
            cluster.commanded(exit.command()).runUntil(WRITES_ARE_BACK, () -> isAtRest(cluster));
        }
    }

    /** A cluster that is released or being removed is no longer Matriarch's to keep writable. */
    private static boolean serves(ModelCluster cluster) {
        return cluster.state().lifecycle() != Lifecycle.MANAGED || cluster.acknowledgesCommits();
    }

    private static boolean isAtRest(ModelCluster cluster) {
        return serves(cluster)
                && List.of(
                                "upgrade unconfirmed",
                                "drill starting",
                                "schedule scheduled",
                                "import following",
                                "import switched")
                        .containsAll(phases(cluster));
    }

    /** The rows of "When one lost host needs an operator" in docs/operations.md. */
    private static boolean isDocumentedWait(ModelCluster cluster) {
        var state = cluster.state();
        var phases = phases(cluster);
        if (ClusterCondition.suspendsFailover(state)) {
            return !state.handover().orElseThrow().kind().adopts() || !cluster.wasLeaderKeyEverTaken();
        }
        var setIsChanging = phases.contains("pending-failover suspected")
                && !cluster.hasSettledQuorum()
                && state.handover().isEmpty()
                && (state.isQuorum() || state.instances().size() < 3);
        var mayHaveCommitsOfItsOwn = !state.isQuorum() && phases.contains("upgrade restarting");
        return state.paused() || setIsChanging || mayHaveCommitsOfItsOwn || !cluster.hasDataDirectory();
    }

    /** The fallback does not count until it is upgraded, which takes a primary. */
    private static boolean hasTooFewMembers(ClusterState state, int lostHosts) {
        var fallbacks = state
                .majorUpgrade()
                .filter(upgrade -> upgrade.phase().mayRollBack()
                        || (upgrade.phase() == UpgradePhase.CONFIRMING
                                && state.suspicion().isPresent()
                                && state.instances().size() < 3))
                .stream()
                .count();
        return state.instances().size() - fallbacks - lostHosts < (state.isQuorum() ? 2 : 1);
    }
}
