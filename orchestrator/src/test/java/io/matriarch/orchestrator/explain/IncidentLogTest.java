package io.matriarch.orchestrator.explain;

import static io.matriarch.core.testing.Scene.aCluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.orchestrator.testing.Failures;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.serialization.EventJson;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.disk.DiskStep;
import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.DiskStageReached;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildRefused;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.LogPosition;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.wal.DiscardedWal;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class IncidentLogTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private static Explanation explained(Scene scene) {
        return Failures.log(Failures.journal(scene)).explainLast(scene.now(), Optional.empty());
    }

    private static Incident incident(Scene scene) {
        return explained(scene).incident().orElseThrow();
    }

    @Test
    void tellsAFailoverFromTheLastHealthyReportToTheFirstWrite() {
        var explanation = explained(Failures.failover());

        var incident = explanation.incident().orElseThrow();
        assertThat(incident.summary()).isEqualTo("failover from pg-test-1 to pg-test-2");
        assertThat(incident.outage()).isEqualTo(new Incident.Outage(Optional.of(START), 10.22, true, true));
        assertThat(incident.loss().knownBytes()).contains(0x18000L);
        assertThat(explanation.whyNoFailover()).isEmpty();
        assertThat(explanation.phases())
                .extracting(Explanation.Phase::name, Explanation.Phase::offsetSeconds, Explanation.Phase::seconds)
                .containsExactly(tuple("detect", 0.0, 2.0), tuple("fence", 2.0, 8.02), tuple("promote", 10.02, 0.2));
    }

    @Test
    void givesEachCandidatesVerdictAndTheAgeOfTheEvidence() {
        var decision = explained(Failures.failover()).decisions().getLast();

        assertThat(decision.candidates())
                .extracting(
                        DecisionReport.Candidate::verdict,
                        candidate -> candidate.reportAgeSeconds().orElseThrow())
                .containsExactly(tuple("chosen", 0.01), tuple("eligible", 0.01));
        assertThat(decision.candidates().getLast().reason()).isEqualTo("has 32 kB less WAL than pg-test-2");
        assertThat(decision.evidence().getLast().text()).startsWith("etcd has no leader key");
        assertThat(decision.evidence().getLast().ageSeconds()).isEqualTo(0.02);
    }

    @Test
    void anAbortedAttemptIsAPhaseOfTheSameIncident() {
        var scene = Failures.hostLost(aCluster(), "0/3000000", "0/3008000")
                .hostVanishes(3)
                .after(Duration.ofSeconds(11));
        Failures.promoted(scene.cutOffStandbyAt(2, "0/3000000").react());

        assertThat(incident(scene).newPrimary()).contains("pg-test-2");
        assertThat(incident(scene).loss().knownBytes()).contains(0x20000L);
        assertThat(explained(scene).phases())
                .extracting(Explanation.Phase::description)
                .contains("attempt to promote pg-test-3, which was aborted");
    }

    @Test
    void saysWhyARefusedFailoverHasNotHappened() {
        var scene = Failures.hostLost(aCluster().withRpoBytes(1_024), "0/3008000", "0/3000000")
                .after(Duration.ofMinutes(1));

        assertThat(explained(scene).whyNoFailover().orElseThrow())
                .startsWith("Failover was refused")
                .contains("exceeds pg_rpo");
        assertThat(incident(scene).outcome()).isEqualTo("in-progress");
        assertThat(incident(scene).outage().withinRto()).isFalse();
    }

    @Test
    void saysThatThePauseWasInTheWay() {
        var scene = Failures.hostLost(aCluster().commanded(new ClusterCommand.Pause()), "0/3020000", "0/3020000");

        assertThat(explained(scene).whyNoFailover().orElseThrow()).contains("the cluster is paused");
    }

    @Test
    void saysWhyThePrimaryWasRestartedInPlace() {
        var scene = aCluster()
                .postgresCrashes(1, "0/3000400")
                .react()
                .after(Duration.ofSeconds(2))
                .react();
        var explanation = explained(
                scene.after(Duration.ofSeconds(1)).primaryAt(1, "0/3000400").react());

        assertThat(explanation.incident().orElseThrow().outcome()).isEqualTo("restarted");
        assertThat(explanation.whyNoFailover().orElseThrow()).contains("no standby has all of its WAL");
    }

    @Test
    void aSilentAgentIsNoConfirmedOutage() {
        var scene = aCluster().agentVanishes(1).after(Duration.ofSeconds(2)).react();
        scene.after(Duration.ofMillis(500))
                .attached(1)
                .primaryAt(1, "0/3000000")
                .react();

        assertThat(incident(scene).outcome()).isEqualTo("recovered");
        var sla = Failures.log(Failures.journal(scene)).sla(START, Instant.MAX, START.plusSeconds(100));
        assertThat(sla.availabilityPercent()).contains(100.0);
        assertThat(sla.unconfirmedSeconds()).isEqualTo(2.5);
    }

    @Test
    void theCheckpointOfASwitchoverIsNoOutage() {
        var scene = aCluster().commanded(new ClusterCommand.Switchover(Optional.of(Scene.instance(2))));
        var operation = scene.state().change().orElseThrow().operation();
        scene.after(Duration.ofSeconds(5))
                .standbyAt(2, "0/3000000")
                .workEnded(1, operation, Optional.empty())
                .react();
        Failures.promoted(
                scene.after(Duration.ofMillis(100)).stopped(1, "0/3000000").react());

        assertThat(incident(scene).outcome()).isEqualTo("switched-over");
        assertThat(explained(scene).phases())
                .extracting(Explanation.Phase::name, Explanation.Phase::outage)
                .containsExactly(tuple("checkpoint", false), tuple("stop", true), tuple("promote", true));
        var sla = Failures.log(Failures.journal(scene)).sla(START, Instant.MAX, START.plusSeconds(100));
        assertThat(List.of(sla.plannedSeconds(), sla.unplannedSeconds())).containsExactly(0.3, 0.0);
    }

    @Test
    void theWaitForATransactionIsNoCheckpoint() {
        var scene = aCluster().commanded(new ClusterCommand.Switchover(Optional.of(Scene.instance(2))));
        var operation = scene.state().change().orElseThrow().operation();
        var overdue =
                new ClientsReport.Progress(operation, ClientsReport.Phase.OVERDUE, Optional.of(Duration.ofSeconds(32)));
        scene.after(Duration.ofSeconds(33))
                .standbyAt(2, "0/3000000")
                .workEnded(1, operation, Optional.empty())
                .withClients(1, new ClientsReport(List.of("pid 7 (export)"), Optional.of(overdue)))
                .react();
        Failures.promoted(
                scene.after(Duration.ofMillis(100)).stopped(1, "0/3000000").react());

        assertThat(explained(scene).phases())
                .extracting(Explanation.Phase::name, Explanation.Phase::seconds, Explanation.Phase::outage)
                .startsWith(tuple("checkpoint", 1.0, false), tuple("drain", 32.0, false), tuple("stop", 0.1, true));
        assertThat(scene.recorded().stream().map(EventSentences::sentence))
                .anyMatch(sentence -> sentence.startsWith("pg-test-1 is being demoted, after a drain of 32"))
                .anyMatch(sentence -> sentence.contains("checkpoint and drain 33"));
    }

    @Test
    void anAbortedSwitchoverFencesAndPromotesNothing() {
        var scene = aCluster()
                .commanded(new ClusterCommand.Switchover(Optional.of(Scene.instance(2))))
                .after(Duration.ofMillis(100))
                .commanded(new ClusterCommand.Abort(Optional.empty(), false))
                .after(Duration.ofMillis(100))
                .primaryAt(1, "0/3000000")
                .react()
                .after(Duration.ofMillis(100));

        assertThat(explained(scene).phases())
                .extracting(Explanation.Phase::name)
                .containsExactly("checkpoint", "wait", "confirm");
    }

    private static Rebuild discarding(Rebuild.Method method, boolean beyondDecision) {
        var wal = new DiscardedWal(
                new Timeline(1),
                Lsn.parse("0/3008000"),
                Lsn.parse("0/3300000"),
                Optional.of(7L),
                Optional.of(Lsn.parse("0/3208000")),
                beyondDecision);
        return new Rebuild(
                method.name(), method, new Epoch(2), "pg-test-2", "diverged", Optional.of(wal), Optional.empty());
    }

    @Test
    void aCloneWithoutQuarantineSettlesTheLoss() {
        var scene = Failures.failover();
        scene.happened(
                new InstanceRebuildStarted(Scene.instance(1), discarding(Rebuild.Method.CLONE, false), scene.now()));

        assertThat(incident(scene).loss().text())
                .startsWith("7 transactions committed")
                .endsWith("discarded by a clone");
        assertThat(incident(scene).loss().committedBytes()).contains(2L << 20);
    }

    @Test
    void theDiscardOfAStandbyOrOfDamagedWalIsALowerBound() {
        var whole = discarding(Rebuild.Method.CLONE, false);
        var damaged = new Rebuild(
                "id",
                whole.method(),
                whole.epoch(),
                whole.source(),
                "damaged",
                whole.wal(),
                Optional.of("its end is lost"));
        Map.of(3, whole, 1, damaged).forEach((seq, rebuild) -> {
            var scene = Failures.failover();
            scene.happened(new InstanceRebuildStarted(Scene.instance(seq), rebuild, scene.now()));

            assertThat(incident(scene).loss().text()).startsWith("at least 7 transactions committed");
        });
    }

    @Test
    void refusedWritesAreAnOutageByTheAgentsTimes() {
        var scene = Failures.failover();
        var from = scene.now();
        scene.after(Duration.ofHours(1));
        scene.happened(new DiskStageReached(
                Scene.instance(2),
                new DiskStep(DiskStep.Stage.WRITES_REFUSED, "full", from.plusSeconds(60)),
                scene.now()));
        assertThat(incident(scene).outcome()).isEqualTo("in-progress");
        scene.happened(new DiskStageReached(
                Scene.instance(2),
                new DiskStep(DiskStep.Stage.WRITES_RESUMED, "free", from.plusSeconds(100)),
                scene.now()));

        assertThat(incident(scene).kind()).isEqualTo("writes-refused");
        assertThat(incident(scene).outage())
                .isEqualTo(new Incident.Outage(Optional.of(from.plusSeconds(60)), 40.0, true, false));
    }

    @Test
    void walThatAMemberKeepsIsLostToThePrimary() {
        var scene = Failures.failover();
        scene.happened(
                new InstanceRebuildRefused(Scene.instance(3), discarding(Rebuild.Method.KEEP, true), scene.now()));
        assertThat(incident(scene).loss().text()).contains("7 committed transactions", "pg-test-3 still has it");
        assertThat(Failures.log(Failures.journal(scene))
                        .sla(START, Instant.MAX, START.plusSeconds(100))
                        .rpoBreaches())
                .isEqualTo(1);

        scene.happened(
                new InstanceRebuildStarted(Scene.instance(3), discarding(Rebuild.Method.CLONE, true), scene.now()));
        assertThat(incident(scene).loss().text()).contains("pg-test-3 has discarded it");
    }

    @Test
    void quarantinedWalSettlesTheLoss() {
        var scene = Failures.promoted(Failures.hostLost(aCluster().withRpoBytes(100 << 10), "0/3008000", "0/3000000"));
        assertThat(incident(scene).loss().withinRpo()).isEmpty();
        assertThat(explained(scene).notes()).anyMatch(note -> note.startsWith("pg-test-1 has not rejoined"));

        var explanation = explained(scene.happened(Failures.rejoined(START.plusSeconds(90), "/q/it's")));

        var loss = explanation.incident().orElseThrow().loss();
        assertThat(loss.text()).isEqualTo("12 transactions committed in 112 kB of WAL, kept in quarantine");
        assertThat(loss.withinRpo()).contains(false);
        assertThat(explanation.quarantine().getFirst().command())
                .contains("pg_waldump --path='/q/it'\\''s' --timeline=1 --start=0/3008000 --end=0/4000000");
    }

    @Test
    void anOldPrimaryThatRejoinsWithoutARebuildHasLostNothing() {
        var loss = incident(Failures.failover().happened(rejoinedAfterRebuildIn(1)))
                .loss();

        assertThat(loss.text()).isEqualTo("none: pg-test-2 had all WAL, and pg-test-1 rejoined without discarding any");
        assertThat(loss.withinRpo()).contains(true);
        assertThat(incident(Failures.failover().happened(rejoinedAfterRebuildIn(2)))
                        .loss()
                        .withinRpo())
                .isEmpty();
    }

    private static InstanceJoined rejoinedAfterRebuildIn(long epoch) {
        return new InstanceJoined(
                Scene.instance(1),
                new Timeline(2),
                "streaming from the leader",
                Optional.empty(),
                Optional.of(new Epoch(epoch)),
                START.plusSeconds(90));
    }

    @Test
    void inQuorumModeQuarantinedCommitsWereNeverAcknowledged() {
        var loss = incident(Failures.quorumFailover().happened(Failures.rejoined(START.plusSeconds(90), "/q")))
                .loss();

        assertThat(loss.withinRpo()).contains(true);
        assertThat(loss.text())
                .startsWith(
                        "no acknowledged commit, unless a client canceled it or lowered synchronous_commit; 12 transactions");
    }

    @Test
    void namesTheAgentThatDecided() {
        var scene = Failures.failover();
        var journal = Failures.journal(scene);
        var decided = scene.recorded().size();
        journal.add(
                journal.size() - decided,
                new AgentDecisionsImported(
                        Scene.instance(3), new LogPosition(9, 4), decided, START.plusSeconds(600), START));

        var explanation = Failures.log(journal).explainLast(scene.now(), Optional.empty());

        assertThat(explanation.incident().orElseThrow().decidedBy()).containsExactly("pg-test-3");
        assertThat(explanation.decisions())
                .isNotEmpty()
                .allMatch(decision -> decision.agent().equals(Optional.of("pg-test-3")));
    }

    @Test
    void explainsEventsWithoutInputsAndPossibleLoss() {
        var journal = Failures.journal(Failures.failover()).stream()
                .map(IncidentLogTest::asReleased)
                .toList();

        var explanation =
                Failures.log(journal).explainLast(START, Optional.of(Overrides.parse(Scene.CLUSTER, "pg_rpo=1kB")));

        var loss = explanation.incident().orElseThrow().loss();
        assertThat(loss.knownBytes()).contains(0x18000L);
        assertThat(loss.withinRpo()).isEmpty();
        assertThat(explanation.whatIf().orElseThrow().summary())
                .contains("cannot answer", "its inputs were not recorded");
    }

    private static ClusterEvent asReleased(ClusterEvent event) {
        return EventJson.read(EventJson.of(event).without(List.of("inputs", "possibleLoss")));
    }

    @Test
    void findsAnIncidentByEventAndByTime() {
        var log = Failures.log(Failures.journal(Failures.failover()));
        var now = START.plusSeconds(3_600);

        assertThat(log.explainEvent(3, now, Optional.empty())).isEmpty();
        assertThat(log.explainEvent(11, now, Optional.empty())
                        .flatMap(Explanation::incident)
                        .map(Incident::id))
                .contains(10L);
        assertThat(log.explainAt(START.plusSeconds(1), now, Optional.empty()).notes())
                .noneMatch(note -> note.startsWith("No incident"));
        assertThat(log.explainAt(START.plusSeconds(600), now, Optional.empty())
                        .notes()
                        .getFirst())
                .startsWith("No incident was in progress")
                .endsWith("9 min 49 s earlier.");
    }

    @Test
    void availabilityCountsOnlyThePartOfAnOutageInThePeriod() {
        var log = Failures.log(Failures.journal(Failures.failover()));
        var now = START.plusSeconds(1_000);

        assertThat(log.sla(Instant.MIN, Instant.MAX, now).availabilityPercent().orElseThrow())
                .isBetween(98.977, 98.979);
        assertThat(log.sla(START.plusSeconds(5), START.plusSeconds(7), now).availabilityPercent())
                .contains(0.0);
        assertThat(log.sla(START.plusSeconds(11), now, now).incidents()).isEmpty();
        assertThat(log.sla(Instant.MIN, START.minusSeconds(1), now).availabilityPercent())
                .isEmpty();
    }

    @Test
    void remembersWhoHasAskedForAnOperation() {
        var log = Failures.log(Scene.historyOfAHealthyCluster());
        var operation = new OperationId("op-1");
        var alice = new Attribution("alice", Optional.empty(), Optional.empty());

        log.add(new EventLog.Entry(
                8, new InstanceTaskStarted(operation, Scene.instance(2), TaskKind.REINIT, START), Optional.of(alice)));
        log.add(new EventLog.Entry(
                9, new ClusterPaused(START), Optional.of(new Attribution("bob", Optional.empty(), Optional.empty()))));

        assertThat(log.requests()).isEqualTo(Map.of(operation, new OperationRequests.Request(alice, START)));
    }
}
