package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.FaultTrigger;
import io.matriarch.simulator.fault.Moment;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole trials in which the orchestrators are lost at second 3 and return at second 45. Every invariant is checked in each. */
final class WithoutOrchestratorTest {

    private static final TrialSettings DEFAULTS = TrialSettings.defaults(Calibration.shipped());
    private static final long ASYNC = 1 << 20;
    private static final PlannedFault DOWN = lasting(3, 42, new Fault.OrchestratorsDown());
    private static final Trial TRIAL = new Trial(AkkaRuntime.create());

    private final List<ClusterEvent> byAgents = new ArrayList<>();
    private final List<ClusterEvent> journal = new ArrayList<>();
    private final List<TraceEvent.CommandAnswered> answers = new ArrayList<>();
    private int entries;

    @AfterAll
    static void close() {
        TRIAL.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, ASYNC})
    void aHealthyClusterWritesNoDecision(long rpoBytes) {
        assertThat(run(rpoBytes, 3, 0, DOWN).outages()).isEmpty();
        assertThat(entries).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, ASYNC})
    void failsOverAgainAndAgainAndTheJournalGetsBothDecisions(long rpoBytes) {
        var result = run(
                rpoBytes,
                3,
                0,
                DOWN,
                lasting(3, 15, new Fault.HostCrashed(Target.LEADER)),
                lasting(27, 18, new Fault.HostCrashed(Target.LEADER)));

        assertThat(byAgents).filteredOn(FailoverCompleted.class::isInstance).hasSize(2);
        assertThat(journal)
                .filteredOn(FailoverStarted.class::isInstance)
                .isEqualTo(byAgents.stream()
                        .filter(FailoverStarted.class::isInstance)
                        .toList());
        assertThat(result.outages())
                .allMatch(outage -> outage.total().compareTo(Duration.ofSeconds(rpoBytes == 0 ? 9 : 15)) < 0);
    }

    @Test
    void failsOverWhileTheOrchestratorsRunWithoutHostsEtcdOrJournal() {
        for (var loss : List.of(
                new Fault.OrchestratorsFrozen(),
                new Fault.OrchestratorsCutFromHosts(),
                new Fault.OrchestratorsCutFromEtcd(),
                new Fault.OrchestratorsWithoutJournal())) {
            byAgents.clear();
            run(0, 3, 0, lasting(3, 42, loss), lasting(3, 40, new Fault.HostCrashed(Target.LEADER)));
            assertThat(byAgents).as(loss.word()).anyMatch(FailoverCompleted.class::isInstance);
        }
    }

    @Test
    void finishesASwitchoverWhoseJournalEndsWithTheOldPrimary() {
        var journalLost = new PlannedFault(
                Duration.ofSeconds(3),
                Duration.ofSeconds(20),
                new Fault.OrchestratorsWithoutJournal(),
                Optional.of(new FaultTrigger(Moment.WRITES_ENDED, Duration.ZERO)));

        run(0, 3, 0, journalLost, PlannedFault.at(Duration.ofSeconds(4), new Fault.Switchover()));

        assertThat(byAgents)
                .anyMatch(SwitchoverCompleted.class::isInstance)
                .noneMatch(SwitchoverAbandoned.class::isInstance);
    }

    @Test
    void theSynchronousSetFollowsALostStandby() {
        run(0, 3, 0, DOWN, lasting(5, 20, new Fault.HostCrashed(Target.STANDBY)));

        assertThat(byAgents.stream().filter(StandbySetChosen.class::isInstance).map(StandbySetChosen.class::cast))
                .extracting(chosen -> chosen.standbys().standbys().size())
                .containsExactly(1, 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, ASYNC})
    void theClusterComesBackAfterAllHostsReboot(long rpoBytes) {
        var result = run(rpoBytes, 3, 0, DOWN, lasting(5, 12, new Fault.PowerLost(Target.ALL)));

        assertThat(result.outages())
                .isNotEmpty()
                .allMatch(outage -> outage.total().compareTo(Duration.ofSeconds(30)) < 0);
    }

    @Test
    void aPauseThatEtcdHasBindsTheAgents() {
        run(0, 3, 0, lasting(1, 44, new Fault.Pause()), DOWN, lasting(5, 30, new Fault.HostCrashed(Target.LEADER)));

        assertThat(byAgents)
                .noneMatch(RevocationStarted.class::isInstance)
                .anyMatch(event -> event instanceof FailoverDeferred deferred
                        && deferred.code().equals("paused"));
        assertThat(answerToPause()).doesNotContain("etcd");
    }

    @Test
    void aPauseThatEtcdLacksIsAnsweredWithAWarning() {
        run(0, 3, 0, lasting(3, 42, new Fault.OrchestratorsCutFromEtcd()), lasting(10, 20, new Fault.Pause()));

        assertThat(answerToPause()).contains("etcd does not have the pause yet");
    }

    @Test
    void anInstanceThatMayNotLeadIsNotPromoted() {
        run(ASYNC, 3, 1, DOWN, lasting(5, 40, new Fault.HostCrashed(Target.LEADER)));

        var started = byAgents.stream()
                .filter(FailoverStarted.class::isInstance)
                .map(FailoverStarted.class::cast)
                .findFirst()
                .orElseThrow();
        assertThat(started.to().seq()).isEqualTo(2);
        assertThat(started.candidates())
                .anyMatch(verdict ->
                        verdict.instance().seq() == 3 && verdict.verdict() == CandidateVerdict.Verdict.REJECTED);
    }

    @Test
    void aPrimaryWithAnOldAgentIsReplacedOnlyWhenItFails() {
        run(
                0,
                3,
                0,
                lasting(1, 44, new Fault.OldAgent(Target.LEADER)),
                DOWN,
                lasting(5, 3, new Fault.ReplicationBroken(Target.STANDBY)),
                lasting(25, 20, new Fault.HostCrashed(Target.LEADER)));

        assertThat(byAgents)
                .filteredOn(FailoverCompleted.class::isInstance)
                .singleElement()
                .satisfies(completed -> assertThat(completed.at()).isAfter(VirtualTime.START.plusSeconds(25)));
    }

    private String answerToPause() {
        return answers.stream()
                .filter(answer -> answer.command() instanceof ClusterCommand.Pause)
                .findFirst()
                .orElseThrow()
                .answer();
    }

    private static PlannedFault lasting(int atSecond, int seconds, Fault fault) {
        return new PlannedFault(Duration.ofSeconds(atSecond), Duration.ofSeconds(seconds), fault);
    }

    private TrialResult run(long rpoBytes, int nodes, int offline, PlannedFault... faults) {
        var settings = DEFAULTS.withBounds(DEFAULTS.bounds().rto(), rpoBytes);
        var result = TRIAL.run(
                settings,
                new FaultPlan(nodes, List.of(faults)).withOffline(offline),
                1,
                History.Precision.MOMENTS,
                this::hear);
        assertThat(result.violations()).isEmpty();
        return result;
    }

    private void hear(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.AgentDecided(var _, var entry) -> {
                entries++;
                byAgents.addAll(entry.events());
            }
            case TraceEvent.EventPersisted persisted -> journal.add(persisted.event());
            case TraceEvent.CommandAnswered answered -> answers.add(answered);
            default -> {}
        }
    }
}
