package io.matriarch.orchestrator.risk;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.orchestrator.explain.KeptDefaults;
import io.matriarch.orchestrator.explain.Preview;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.testing.Failures;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.DurabilityReport;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.SlotReport;
import io.matriarch.protocol.value.NameList;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RiskTest {

    private static ClusterView view(Scene scene) {
        return view(scene, new TreeMap<>(), Optional.empty());
    }

    private static ClusterView view(
            Scene scene, SortedMap<InstanceId, ArchiveReport> archives, Optional<Refusal> refusal) {
        var live = LiveInputs.of(scene.state(), scene.observed(), scene.now(), refusal);
        return new ClusterView(
                KeptDefaults.in(scene.state()), 9, List.of(), archives, new TreeMap<>(), Optional.of(live));
    }

    private static Risk risk(Scene scene) {
        return RiskAssessment.of(view(scene));
    }

    private static List<String> codes(Risk risk) {
        return risk.findings().stream().map(Risk.Finding::code).toList();
    }

    @Test
    void isCriticalWhileAnAccessRuleIsBypassed() {
        var declared = Inventories.orders(
                "pg_rpo: 1MB",
                "pg_users: [ { name: clerk, password: c } ]",
                "pg_hba_rules: [ { user: clerk, addr: world, auth: deny } ]");
        var before = aCluster().happened(new ClusterReconfigured(declared.spec().settings(), Instant.EPOCH));
        var after = aCluster()
                .happened(new ClusterReconfigured(
                        AccessNotices.inForce(declared).spec().settings(), Instant.EPOCH));

        assertThat(risk(before).level()).isEqualTo("critical");
        assertThat(risk(before).findings().getFirst().message()).contains("clerk", "matriarch apply");
        assertThat(codes(risk(after))).doesNotContain("access-rule-bypassed");
    }

    @Test
    void warnsOfAPrimaryWithoutItsAgentWhereNoDeadlineStopsIt() {
        var alone = StandbyRecord.settled(new Epoch(1), StandbySet.NONE);

        assertThat(codes(risk(aQuorumCluster().agentVanishes(1)))).containsExactly("primary-without-agent");
        assertThat(codes(risk(aQuorumCluster().agentVanishes(1).etcdFallsSilent())))
                .contains("primary-without-agent");
        for (var scene : List.of(
                aCluster(),
                aQuorumCluster().recorded(alone, 8),
                aQuorumCluster().fencedOverSsh(1))) {
            assertThat(codes(risk(scene.agentVanishes(1)))).doesNotContain("primary-without-agent");
        }
    }

    @Test
    void theFailoverDelayRunsBesideTheFencing() {
        assertThat(risk(aQuorumCluster().withFailoverDelay(8)).outageSeconds()).contains(9.0);
        assertThat(risk(aCluster().withFailoverDelay(8)).outageSeconds()).contains(10.3);
        assertThat(risk(aCluster().withFailoverDelay(20)).outageSeconds()).contains(21.2);
        assertThat(codes(risk(aQuorumCluster().withFailoverDelay(20)))).isEmpty();
    }

    @Test
    void namesTheStandbyThatTheFailoverThenPromotes() {
        var scene =
                aCluster().primaryAt(1, "0/3020000").standbyAt(2, "0/3000000").standbyAt(3, "0/3008000");

        var risk = risk(scene.withDurability(1, DurabilityReport.NONE));

        var failover = (FailoverStarted)
                Failures.hostLost(scene, "0/3000000", "0/3008000").recorded().getLast();
        assertThat(risk.successor())
                .contains("pg-test-3")
                .contains(failover.to().value());
        assertThat(failover.possibleLoss())
                .contains(new PossibleLoss(risk.lossBytes().orElseThrow(), risk.lossAtMostBytes()));
        assertThat(risk.outageSeconds()).contains(10.3);
        assertThat(risk.level()).isEqualTo("ok");
    }

    @Test
    void inQuorumModeNothingIsLostAndNoLeaseIsWaitedFor() {
        var risk = risk(aQuorumCluster().withDurability(1, DurabilityReport.NONE));

        assertThat(risk.successor()).contains("pg-test-2");
        assertThat(risk.ties()).containsExactly("pg-test-3");
        assertThat(risk.lossAtMostBytes()).contains(0L);
        assertThat(risk.lossNotes()).isEmpty();
        assertThat(risk.outageSeconds()).contains(1.55);
        assertThat(risk.findings()).isEmpty();
    }

    @Test
    void aLoweredSynchronousCommitLeavesNoBoundInEitherMode() {
        var feed =
                new DurabilityReport.LoweredCommit(Optional.of("feed"), Optional.empty(), Optional.of("shop"), "off");
        var report = new DurabilityReport(List.of(feed), 3, NameList.NONE, NameList.NONE, NameList.NONE);
        for (var scene : List.of(aCluster(), aQuorumCluster())) {
            var risk = risk(scene.withDurability(1, report));

            assertThat(risk.level()).isEqualTo("warning");
            assertThat(risk.lossAtMostBytes()).isEmpty();
            assertThat(risk.findings().getFirst().message())
                    .startsWith("subscription feed in database shop has synchronous_commit = off")
                    .endsWith("ALTER SUBSCRIPTION feed SET (synchronous_commit = on);");
            assertThat(risk.findings().getLast().message()).contains("2 more");
        }
    }

    @Test
    void aPrimaryWithoutACurrentSurveyHasNoBound() {
        for (var scene : List.of(
                aQuorumCluster(),
                aQuorumCluster().withDurability(1, DurabilityReport.NONE).agentVanishes(1))) {
            assertThat(risk(scene).lossAtMostBytes()).isEmpty();
            assertThat(risk(scene).lossNotes().orElseThrow())
                    .singleElement()
                    .asString()
                    .contains("not known");
        }
    }

    @Test
    void standbysTieThatDifferByCommitsInTransit() {
        var scene = aCluster().primaryAt(1, "0/3020000").standbyAt(2, "0/3020000");

        assertThat(risk(scene).ties()).isEmpty();
        assertThat(risk(scene.standbyAt(3, "0/301FF00")).ties()).containsExactly("pg-test-3");
    }

    @Test
    void anOlderReportOfAStandbyIsNoLag() {
        var risk = risk(aCluster().acknowledgedUpTo("0/9000000").primaryAt(1, "0/9000100"));

        assertThat(risk.lossBytes()).contains(0x100L);
        assertThat(risk.findings()).isEmpty();
    }

    @Test
    void saysWhatWouldPreventAFailover() {
        assertThat(codes(risk(aCluster().primaryAt(1, "0/9000000")))).containsExactly("no-candidate");
        assertThat(codes(risk(aCluster().hostVanishes(2).hostVanishes(3)))).containsExactly("no-candidate");
        assertThat(codes(risk(aCluster().paused()))).containsExactly("paused");
        assertThat(codes(risk(aCluster().etcdFallsSilent()))).containsExactly("etcd-unreachable");
        assertThat(codes(risk(aCluster().leaseRunsOutWithLagOf(1)))).containsExactly("lag-on-record");
        assertThat(codes(risk(aCluster().outOfReachOfEtcd(2)))).containsExactly("successor-without-etcd");
        var noQuorum = risk(aQuorumCluster().hostVanishes(3));
        assertThat(codes(noQuorum)).containsExactly("no-quorum");
        assertThat(noQuorum.level()).isEqualTo("critical");
        assertThat(noQuorum.successor()).isEmpty();
    }

    @Test
    void isCriticalWhileThePrimaryReportsThatCommitsWaitOrHang() {
        for (var scene :
                List.of(aQuorumCluster().waitingAt(1, "0/3000000"), aCluster().hangingAt(1, "0/3000000"))) {
            assertThat(risk(scene).level()).isEqualTo("critical");
            assertThat(codes(risk(scene))).startsWith("commits-wait");
        }
    }

    @Test
    void aDrainedHostHoldsVacuumBack() {
        var scene = Scene.aCluster();
        var order = new HostOrder(new OperationId("drain"), Optional.empty(), Optional.empty(), false);
        var work = new HostWork(order, HostWork.Phase.DRAINED, scene.now(), Optional.empty(), Optional.empty());
        scene.happened(new HostWorkChanged(Scene.instance(3), work, scene.now()));

        assertThat(risk(scene).findings())
                .anyMatch(finding -> finding.code().equals("host-drained")
                        && finding.message().contains("VACUUM"));
    }

    @Test
    void isCriticalOnceTheLastSynchronousStandbyIsRemoved() {
        var scene = aQuorumCluster();
        for (var seq : List.of(2, 3)) {
            scene.happened(new InstanceRemoved(Scene.instance(seq), false, scene.now()));
        }
        var live = LiveInputs.of(scene.state(), scene.observed(), scene.now(), Optional.empty());
        var unconnected = new LiveInputs(
                live.at(),
                live.observed(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());

        var risk = RiskAssessment.of(new ClusterView(
                KeptDefaults.in(scene.state()),
                9,
                List.of(),
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.of(unconnected)));

        assertThat(risk.level()).isEqualTo("critical");
        assertThat(codes(risk)).containsExactly("commits-wait", "no-standby");
    }

    @Test
    void warnsThatTheLastStandbyCouldAcknowledgeNothingAsPrimary() {
        var only = StandbySet.of(List.of(Scene.instance(2)));
        var scene = aQuorumCluster()
                .recorded(StandbyRecord.settled(new Epoch(1), only), 8)
                .hostVanishes(3);

        assertThat(codes(risk(scene))).containsExactly("writes-would-wait");
    }

    @Test
    void withoutStrictnessTheLastStandbyGoesOnAloneAndAPrimaryThatIsAloneHasNoSuccessor() {
        var scene = aQuorumCluster()
                .recorded(StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(Scene.instance(2)))), 8)
                .hostVanishes(3);
        scene.happened(new ClusterReconfigured(
                new SyncPolicy(false, Optional.empty()).declaredIn(scene.state().settings()), scene.now()));

        assertThat(codes(risk(scene))).isEmpty();
        assertThat(risk(scene).outageSeconds().orElseThrow()).isBetween(3.0, 4.0);
        assertThat(codes(risk(scene.recorded(StandbyRecord.settled(new Epoch(1), StandbySet.NONE), 9))))
                .containsExactly("no-quorum", "primary-alone");
    }

    @Test
    void namesEachDefaultThatWaitsForTheNextApply() {
        var scene = aCluster();
        var live = LiveInputs.of(scene.state(), scene.observed(), scene.now(), Optional.empty());

        var risk = RiskAssessment.of(
                new ClusterView(scene.state(), 9, List.of(), new TreeMap<>(), new TreeMap<>(), Optional.of(live)));

        assertThat(risk.level()).isEqualTo("warning");
        assertThat(codes(risk)).containsOnly("default-waiting");
        assertThat(risk.findings().getFirst().message()).contains("matriarch apply", "pg_rpo: 1048576");
    }

    @Test
    void warnsOfSlotsAndOfALongReplay() {
        var slots = aCluster().withParameters(1, ParameterReport.NONE.with(SlotReport.of(List.of("debezium"))));
        var backlog = aCluster().primaryAt(1, "1/0").standbyAt(2, "1/0").applied(2, "0/3000000");

        assertThat(risk(slots).findings())
                .singleElement()
                .matches(finding -> finding.message().endsWith("would be lost: debezium"));
        assertThat(codes(risk(backlog))).containsExactly("rto-at-risk");
    }

    @Test
    void aBackupIsOldWhenTwoScheduledOnesHaveNotCompleted() {
        var scene = aCluster();
        var nightly = new BackupSchedule(List.of(new BackupSchedule.Entry("0 1 * * *", BackupType.FULL)));
        var settings = scene.state().settings();
        var declared =
                settings.sidecars().withBackups(Optional.of(BackupSpec.LOCAL.withSchedule(Optional.of(nightly))));
        scene.happened(new ClusterReconfigured(settings.withPeriphery(declared), scene.now()));

        assertThat(codes(withBackup(scene, "2025-12-30T01:30:00Z"))).containsExactly("backups-on-one-host");
        assertThat(codes(withBackup(scene, "2025-12-29T01:30:00Z")))
                .containsExactly("backup-old", "backups-on-one-host");

        var archives = new TreeMap<InstanceId, ArchiveReport>();
        archives.put(
                Scene.instance(1),
                new ArchiveReport(
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(true),
                        Optional.empty(),
                        Optional.empty()));
        var ofCopy = RiskAssessment.of(view(scene, archives, Optional.empty()));
        assertThat(codes(ofCopy)).containsExactly("not-archived");
        assertThat(ofCopy.level()).isEqualTo("critical");
    }

    @Test
    void aMirrorCountsWhileItIsReachableAndIsReportedWhenItIsOld() {
        var scene = aCluster();
        var settings = scene.state().settings();
        var mirrored = BackupSpec.LOCAL.with(BackupOptions.NONE.withRepository(Map.of("mirror", "y")));
        scene.happened(new ClusterReconfigured(
                settings.withPeriphery(settings.sidecars().withBackups(Optional.of(mirrored))), scene.now()));
        var end = scene.now().minusSeconds(7200);
        var report = new ArchiveReport(
                List.of(new ArchiveReport.Backup("F", BackupType.FULL, end, end, 1, 1, Lsn.ZERO, Lsn.ZERO)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(new ArchiveReport.Mirror(
                        ArchiveReport.Mirror.State.BEHIND, Optional.of(end), Optional.empty())),
                Optional.empty());
        var archives = new TreeMap<>(Map.of(Scene.instance(1), report, Scene.instance(2), report));
        var lost = new ClusterView.Row(
                Scene.instance(2),
                new NodeAddress("10.0.0.2"),
                5432,
                "replica",
                "unreachable",
                Optional.empty(),
                Optional.empty(),
                Epoch.NONE,
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());

        assertThat(codes(RiskAssessment.of(view(scene, archives, Optional.empty()))))
                .containsExactly("mirror-behind");
        assertThat(BackupCopies.of(new ClusterView(scene.state(), 9, List.of(lost)).withArchives(archives), scene.now())
                        .orElseThrow()
                        .sentence())
                .startsWith("the backups are on 1 host; the mirror on pg-test-2 is unknown");
    }

    private static Risk withBackup(Scene scene, String endedAt) {
        var end = Instant.parse(endedAt);
        var archives = new TreeMap<InstanceId, ArchiveReport>();
        archives.put(
                Scene.instance(1),
                new ArchiveReport(
                        List.of(new ArchiveReport.Backup("F", BackupType.FULL, end, end, 1, 1, Lsn.ZERO, Lsn.ZERO)),
                        Optional.empty(),
                        Optional.empty()));
        return RiskAssessment.of(view(scene, archives, Optional.empty()));
    }

    @Test
    void anOrchestratorThatHasHeardNothingDoesNotKnow() {
        assertThat(risk(aCluster().anotherOrchestratorStarts()).level()).isEqualTo("unknown");
    }

    @Test
    void aPreviewIsWhatTheCommandThenDecides() {
        var scene = aCluster().primaryAt(1, "0/9000000").standbyAt(3, "0/3000100");
        var forced = new ClusterCommand.Failover(Optional.empty(), true);

        var refused = Preview.of(view(scene), new ClusterCommand.Failover(Optional.empty(), false), scene.now());
        var accepted = Preview.of(view(scene), forced, scene.now());

        assertThat(refused.accepted()).isFalse();
        assertThat(refused.decision().reason()).contains("exceeds pg_rpo");
        var started = (FailoverStarted) scene.commanded(forced).recorded().getLast();
        assertThat(accepted.decision().target()).contains(started.to().value());
        assertThat(accepted.decision().possibleLoss())
                .isEqualTo(started.possibleLoss().map(EventSentences::words));
    }

    @Test
    void aPreviewInQuorumModeNamesWhoWouldFollowTheDetaching() {
        var scene = aQuorumCluster().standbyAt(3, "0/3000100");

        assertThat(Preview.of(view(scene), new ClusterCommand.Failover(Optional.empty(), false), scene.now())
                        .decision()
                        .target())
                .contains("pg-test-3");
    }

    @Test
    void aPreviewIsRefusedWhileAgentsMayDecide() {
        var scene = aCluster();
        var view = view(
                scene, new TreeMap<>(), Optional.of(new Refusal.NotReady(Scene.CLUSTER, "its agents may be deciding")));

        assertThat(Preview.of(view, new ClusterCommand.Switchover(Optional.empty()), scene.now())
                        .accepted())
                .isFalse();
    }
}
