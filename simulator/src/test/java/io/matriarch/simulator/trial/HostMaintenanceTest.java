package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.host.HostJob;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork.Phase;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.SyncLayout;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a sample of the losses; {@code -Dhosts.seed=N} runs all of them with that seed. */
class HostMaintenanceTest {
    private static final int SEED = Integer.getInteger("hosts.seed", 0);
    private static final Duration LOST_FOR = Duration.ofSeconds(50);
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final HostOrder PATCH =
            new HostOrder(new OperationId("patch"), Optional.of(new HostJob(true, true)), Optional.empty(), false);

    @AutoClose
    private static final AkkaRuntime RUNTIME = AkkaRuntime.create();

    enum Mode {
        ASYNC,
        STRICT,
        /** What a cluster without {@code pg_rpo} gets. */
        DEFAULT
    }

    /** Seen from the host under maintenance. */
    enum Lost {
        PRIMARY,
        STANDBY,
        VOTER,
        ORCHESTRATORS,
        PRIMARY_AND_ORCHESTRATORS
    }

    @ParameterizedTest
    @EnumSource
    void rebootsEveryHostWithOneSwitchoverInEachCluster(Mode mode) {
        passes("alone", mode, fleet -> {
            var _ = new MaintenanceDoesNoHarm(fleet);
            assertThat(maintain(fleet, fleet.hosts(), PATCH).reboots).hasSize(6);
            fleet.clusters.forEach(world -> assertThat(fleet.operator(world).journal())
                    .filteredOn(SwitchoverCompleted.class::isInstance)
                    .hasSize(1));
        });
    }

    static Stream<Arguments> losses() {
        var phases = List.copyOf(EnumSet.range(Phase.QUEUED, Phase.RETURNING));
        var cases = Stream.<Arguments>builder();
        for (var i = 0; i < phases.size(); i++) {
            for (var lost : Lost.values()) {
                if (SEED != 0 || lost == Lost.values()[i % 2]) {
                    cases.add(Arguments.of(phases.get(i), lost, Mode.STRICT));
                }
                if (SEED != 0 || lost == Lost.values()[(i + 1) % 2]) {
                    cases.add(Arguments.of(phases.get(i), lost, Mode.DEFAULT));
                }
                if (SEED != 0 || (i % 3 == 0 && lost == Lost.values()[4 - i / 3])) {
                    cases.add(Arguments.of(phases.get(i), lost, Mode.ASYNC));
                }
            }
        }
        return cases.build();
    }

    @ParameterizedTest
    @MethodSource("losses")
    void survivesALossInEachPhase(Phase phase, Lost lost, Mode mode) {
        passes(phase + "-" + lost, mode, fleet -> {
            var invariant = new MaintenanceDoesNoHarm(fleet);
            var subject =
                    phase == Phase.SWITCHING ? fleet.hosts().getFirst() : fleet.voters.get(fleet.random.nextInt(3));
            var struck = new AtomicBoolean();
            fleet.onPhase((host, begun) -> {
                if (host == subject && begun == phase && !struck.getAndSet(true)) {
                    fleet.time.after(Duration.ZERO, () -> lose(fleet, lost, host, invariant));
                }
            });
            maintain(
                    fleet,
                    fleet.hosts().stream()
                            .filter(host -> host == subject || fleet.random.nextInt(3) == 0)
                            .toList(),
                    PATCH);
            assertThat(struck).isTrue();
            assertThat(fleet.operator(fleet.clusters.getFirst())
                            .runUntil(LOST_FOR, () -> fleet.hosts().stream().allMatch(Node::isUp)))
                    .isTrue();
        });
    }

    private static void lose(SharedHosts fleet, Lost lost, Node subject, MaintenanceDoesNoHarm invariant) {
        if (lost == Lost.ORCHESTRATORS || lost == Lost.PRIMARY_AND_ORCHESTRATORS) {
            fleet.inBoth(new Fault.OrchestratorsDown(), Duration.ofSeconds(20));
        }
        if (lost == Lost.ORCHESTRATORS) {
            return;
        }
        var world = fleet.clusterOf(subject.instance());
        var victim = (lost == Lost.VOTER ? fleet.voters : world.all())
                .stream()
                        .filter(host -> host != subject)
                        .max(Comparator.comparing(host -> switch (lost) {
                            case PRIMARY, PRIMARY_AND_ORCHESTRATORS -> leadsNext(world, host);
                            case STANDBY -> !leadsNext(world, host);
                            case VOTER, ORCHESTRATORS -> !world.all().contains(host);
                        }))
                        .orElseThrow();
        invariant.disturbedFor(LOST_FOR);
        fleet.time.after(LOST_FOR, fleet.takeDown(victim));
    }

    private static boolean leadsNext(World world, Node host) {
        return world.state().change().orElse(null) instanceof LeadershipChange.Switchover change
                ? change.to().equals(host.instance())
                : world.state().isLedBy(host.instance());
    }

    @Test
    void aDrainedMemberStaysStoppedThroughAFailoverUntilItIsUndrained() {
        passes("drain", Mode.STRICT, fleet -> {
            var invariant = new MaintenanceDoesNoHarm(fleet);
            var drained = fleet.hosts().getFirst();
            var maintenance = maintain(fleet, List.of(drained), drain("drain", false));
            lose(fleet, Lost.PRIMARY, drained, invariant);
            fleet.pass(Duration.ofSeconds(20));
            assertThat(drained.postgres().isRunning()).isFalse();

            assertThat(maintenance.ask(drained.instance(), new HostRequest.Undrain(), false))
                    .isInstanceOf(CommandAnswer.Accepted.class);
            fleet.pass(LOST_FOR.minusSeconds(20));
        });
    }

    @Test
    void aSecondDrainIsRefusedAndForcingItBreaksTheInvariant() {
        trial(Mode.STRICT, 1, fleet -> {
            var _ = new MaintenanceDoesNoHarm(fleet);
            var second = fleet.hosts().get(2);
            var maintenance = maintain(fleet, List.of(fleet.hosts().get(1)), drain("first", false));
            assertThat(maintenance.ask(second.instance(), new HostRequest.Queue(drain("second", false)), false))
                    .isInstanceOf(CommandAnswer.Refused.class);
            assertThat(fleet.violations).isEmpty();

            maintain(fleet, List.of(second), drain("second", true));
            fleet.pass(Duration.ofSeconds(5));

            assertThat(fleet.violations.toString())
                    .contains(
                            "pg-a commits nothing",
                            "pg-a has no successor",
                            "pg-a-3 is stopping without another standby");
        });
    }

    @Test
    void aForcedRebootBesideALostVoterBreaksTheInvariant() {
        trial(Mode.ASYNC, 1, fleet -> {
            fleet.takeDown(fleet.voters.getLast());
            fleet.pass(Duration.ofSeconds(30));
            var _ = new MaintenanceDoesNoHarm(fleet);

            maintain(
                    fleet,
                    List.of(fleet.voters.getFirst()),
                    new HostOrder(PATCH.operation(), PATCH.job(), Optional.empty(), true));

            assertThat(fleet.violations.toString())
                    .contains("etcd has no majority", "is rebooting while etcd needs it");
        });
    }

    @ParameterizedTest
    @CsvSource({"true,true,ASYNC", "true,false,STRICT", "false,true,STRICT", "false,false,ASYNC"})
    void passesOverAStandbyThatDiffers(boolean sortsDifferently, boolean withOrchestrator, Mode mode) {
        passes("differs-" + sortsDifferently + "-" + withOrchestrator, mode, fleet -> {
            var hosts = fleet.hosts();
            fleet.differing.put(
                    hosts.get(1).instance(),
                    Software.of(List.of(
                            sortsDifferently ? "collation|libc en_US|2.41||other" : "missing|extension postgis")));
            fleet.pass(Duration.ofSeconds(10));
            if (!withOrchestrator) {
                fleet.inBoth(new Fault.OrchestratorsDown(), LOST_FOR);
            }
            // The one that differs gets ahead.
            fleet.inject(hosts.get(2), new Fault.WalSenderHung(Target.STANDBY), Duration.ofSeconds(1));
            fleet.pass(Duration.ofMillis(500));
            fleet.time.after(LOST_FOR, fleet.takeDown(hosts.getFirst()));
            fleet.pass(LOST_FOR.minusSeconds(1));

            assertThat(TwoSites.primary(fleet.clusters.getFirst()).map(Node::instance))
                    .contains(hosts.get(2).instance());
            fleet.differing.clear();
            fleet.pass(Duration.ofSeconds(1));
        });
    }

    private static HostOrder drain(String id, boolean force) {
        return new HostOrder(new OperationId(id), Optional.empty(), Optional.empty(), force);
    }

    private static VirtualMaintenance maintain(SharedHosts fleet, List<Node> hosts, HostOrder order) {
        var maintenance = new VirtualMaintenance(fleet);
        var given = hosts.stream()
                .map(Node::instance)
                .map(id -> fleet.operator(fleet.clusterOf(id))
                        .give(new ClusterCommand.Host(id, new HostRequest.Queue(order), false)))
                .toList();
        assertThat(maintenance.run(PATIENCE)).as("the work ends").isTrue();
        assertThat(given).noneMatch(one -> one.answer().get() instanceof CommandAnswer.Refused);
        return maintenance;
    }

    private static void passes(String name, Mode mode, Consumer<SharedHosts> scenario) {
        var title = name + "-" + mode + "-" + SEED;
        trial(mode, title.hashCode(), fleet -> {
            scenario.accept(fleet);
            fleet.end();
            assertThat(fleet.violations).as(title).isEmpty();
        });
    }

    private static void trial(Mode mode, long seed, Consumer<SharedHosts> scenario) {
        RUNTIME.begin(seed);
        try {
            var sync = mode == Mode.DEFAULT
                    ? SyncLayout.withoutRpo(ClusterSettings.defaults().rto())
                    : SyncLayout.DEFAULT;
            scenario.accept(new SharedHosts(RUNTIME, mode != Mode.ASYNC, sync, seed));
        } finally {
            RUNTIME.end();
        }
    }
}
