package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.corpus.Corpus;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Moment;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.sla.Outage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OperationsTest {
    private static final Profile PROFILE = Profile.named("operations");
    private static final TrialSettings SETTINGS =
            TrialSettings.defaults(Calibration.shipped()).of(PROFILE);
    private static final int SEEDS_OF_THE_GATE = 210;

    /** Runs only the seeds that plan a command which no trial has given yet. */
    @Test
    void theSeedsOfTheGateGiveEveryCommand() {
        var planned = EnumSet.noneOf(OperatorCommand.class);
        var given = new HashSet<Class<?>>();
        // Work on hosts needs several clusters and their coordinator, which only HostMaintenanceTest has.
        // An order to end a session changes no state, and simulated servers have no sessions to end.
        // Nor do they have logical links, which an import needs.
        var all = Stream.of(ClusterCommand.class.getPermittedSubclasses())
                .filter(command -> command != ClusterCommand.Host.class && command != ClusterCommand.EndSession.class)
                .filter(command -> command != ClusterCommand.ImportDatabase.class)
                .toList();
        try (var trial = new Trial(AkkaRuntime.create())) {
            trial.run(
                    SETTINGS,
                    SETTINGS.draw(Profile.named("quorum-sites"), 41),
                    41,
                    History.Precision.MOMENTS,
                    (_, traceEvent) -> {
                        if (traceEvent
                                instanceof
                                TraceEvent.AtSite(var _, TraceEvent.CommandGiven(ClusterCommand.Site command))) {
                            given.add(command.getClass());
                        }
                    });
            for (var seed = 1; seed <= SEEDS_OF_THE_GATE && !given.containsAll(all); seed++) {
                var plan = SETTINGS.draw(PROFILE, seed);
                if (!planned.containsAll(plan.commands())) {
                    trial.run(SETTINGS, plan, seed, History.Precision.MOMENTS, (_, traceEvent) -> {
                        if (traceEvent instanceof TraceEvent.CommandGiven sent) {
                            given.add(sent.command().getClass());
                        } else if (traceEvent instanceof TraceEvent.FaultBegan began
                                && began.fault().fault() instanceof Fault.Command(var name)) {
                            planned.add(name);
                        }
                    });
                }
            }
        }
        assertThat(given).containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void everyPhaseOfAnUpgradeAndAHandoverIsATrigger() {
        // Only a reversible upgrade has these phases, and simulated servers have no logical links.
        var withLink = EnumSet.of(UpgradePhase.COMPARING, UpgradePhase.CATCHING_UP);
        assertThat(Stream.of(Moment.values()).map(Moment::name))
                .containsAll(EnumSet.complementOf(withLink).stream()
                        .map(phase -> "UPGRADE_" + phase.name())
                        .toList())
                .containsAll(Stream.of(HandoverStep.values())
                        .map(step -> "HANDOVER_" + step.name())
                        .toList());
    }

    @Test
    void aDrawnPlanCanBeStoredAndReadAgain() {
        for (var seed = 1; seed <= SEEDS_OF_THE_GATE; seed++) {
            var stored = StoredPlan.of(seed, SETTINGS.draw(PROFILE, seed));
            assertThat(PlanFile.read("plan.json", PlanFile.write(stored))).isEqualTo(new PlanReading.Read(stored));
        }
    }

    @Test
    void anOutageAfterOneLostHostNamesItsPhase() {
        var stored = Corpus.named("rollback-loses-its-fallback").orElseThrow();
        try (var trial = new Trial(AkkaRuntime.create())) {
            var result = trial.run(SETTINGS.of(stored), stored.plan(), 1, History.Precision.MOMENTS);
            assertThat(result.violations()).isEmpty();
            assertThat(result.losses()).isEmpty();
            assertThat(result.outages())
                    .extracting(Outage::excluded)
                    .contains(Optional.of("one host lost in upgrade/rolling-back"));
        }
    }

    @Test
    void aPositionOfTheOtherVersionPreventsNoFailover() {
        assertThat(eventsOf("failover-after-a-rollback-without-one-host"))
                .filteredOn(FailoverStarted.class::isInstance)
                .singleElement()
                .satisfies(event -> assertThat(((FailoverStarted) event).evidence())
                        .noneMatch(Evidence.OrderedByOperator.class::isInstance));
    }

    @Test
    void theBackupOfAnUpgradeIsTakenAgainAfterAFailover() {
        assertThat(eventsOf("confirmed-without-the-upgraded-primary"))
                .filteredOn(event ->
                        event instanceof InstanceTaskStarted task && task.kind().isBackup())
                .hasSize(2);
    }

    @Test
    void twoInstancesThatAreNotStrictAreUpgradedAndGetTheirSynchronousStandbyBack() {
        var events = eventsOf("two-instances-upgrade");

        assertThat(events)
                .filteredOn(MajorUpgradeEnded.class::isInstance)
                .extracting(event -> ((MajorUpgradeEnded) event).succeeded())
                .containsExactly(true, true);
        assertThat(events)
                .filteredOn(StandbySetChosen.class::isInstance)
                .extracting(event -> ((StandbySetChosen) event).standbys().acknowledgements())
                .containsExactly(1, 0, 1);
    }

    @Test
    void aRolloutCompletesWithoutAMemberThatWasLostInTheRestartOfAnEarlierOne() {
        assertThat(eventsOf("rollout-outlives-a-restart-of-its-predecessor"))
                .map(event -> event.getClass().getSimpleName())
                .containsSubsequence("RolloutAbandoned", "RolloutStarted", "InstanceTaskFailed", "RolloutCompleted");
    }

    @Test
    void aLonePrimaryIsExcusedOnlyWithoutALinkedStandbyAndUntilSoonAfterTheConfirmation() {
        var events = eventsOf("two-instances-upgrade");
        var start = indexOf(UpgradePhase.STARTING, events);
        var confirmation = indexOf(UpgradePhase.CONFIRMING, events);
        var late = AloneSinceUpgrade.GRACE.toNanos() + 1;

        assertThat(heard(events.subList(0, confirmation)).exemptsLossAt(late)).isTrue();
        var confirmed = heard(events.subList(0, confirmation + 1));
        assertThat(confirmed.exemptsLossAt(late - 1)).isTrue();
        assertThat(confirmed.exemptsLossAt(late)).isFalse();

        var withLinkedStandby = new ArrayList<>(events.subList(0, confirmation));
        withLinkedStandby.add(
                start,
                events.stream()
                        .filter(event -> event instanceof MajorUpgradeStepEnded step
                                && step.result().step() == UpgradeStep.LINK)
                        .findFirst()
                        .orElseThrow());
        assertThat(heard(withLinkedStandby).exemptsLossAt(0)).isFalse();
    }

    private static int indexOf(UpgradePhase phase, List<ClusterEvent> events) {
        return events.stream()
                .map(event -> event instanceof MajorUpgradeAdvanced next && next.phase() == phase)
                .toList()
                .indexOf(true);
    }

    private static AloneSinceUpgrade heard(List<ClusterEvent> events) {
        var alone = new AloneSinceUpgrade();
        var state = ClusterState.unknown(((ClusterRegistered) events.getFirst()).cluster());
        for (var event : events) {
            state = state.evolve(event);
            alone.on(0, event, state);
        }
        return alone;
    }

    private static List<ClusterEvent> eventsOf(String regression) {
        var stored = Corpus.named(regression).orElseThrow();
        var events = new ArrayList<ClusterEvent>();
        try (var trial = new Trial(AkkaRuntime.create())) {
            trial.run(
                    TrialSettings.defaults(Calibration.shipped()).of(stored),
                    stored.plan(),
                    stored.seed().orElse(1),
                    History.Precision.MOMENTS,
                    (_, traceEvent) -> {
                        if (traceEvent instanceof TraceEvent.EventPersisted persisted) {
                            events.add(persisted.event());
                        }
                    });
        }
        return events;
    }
}
