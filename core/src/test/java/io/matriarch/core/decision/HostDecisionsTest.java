package io.matriarch.core.decision;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.HostEvents.HostSoftwareChanged;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.host.HostOrder;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.IntegrityReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.state.HostEligibility;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Members that differ, and the admission of a drain. */
final class HostDecisionsTest {
    private static final String END = "0/3000000";
    private static final String AHEAD = "0/3000100";
    private static final Software OLD = Software.of(List.of("collation|libc en_US|2.36|2.36|aa"));
    private static final Software NEWER = Software.of(List.of("collation|libc en_US|2.41|2.36|aa"));
    private static final Software REORDERED = Software.of(List.of("collation|libc en_US|2.36|2.36|bb"));
    private static final Software LACKING = Software.of(List.of("missing|extension citext"));
    private static final OperationId DRAIN = new OperationId("drain");

    /** As an agent of release 0.4.0 reports it after a passed check. */
    private static final Software CHECKED = new Software(NEWER.collations(), List.of(), true);

    private static Scene withSecond(Scene scene, Software software) {
        return scene.happened(new HostSoftwareChanged(instance(1), OLD, scene.now()))
                .happened(new HostSoftwareChanged(instance(2), software, scene.now()));
    }

    private static ClusterCommand ask(int seq, HostRequest request) {
        return new ClusterCommand.Host(instance(seq), request, false);
    }

    private static ClusterCommand drain(int seq, boolean force) {
        return ask(seq, new HostRequest.Queue(new HostOrder(DRAIN, Optional.empty(), Optional.empty(), force)));
    }

    private static Optional<InstanceId> successor(Scene scene) {
        return scene.state()
                .change()
                .filter(LeadershipChange.Failover.class::isInstance)
                .map(LeadershipChange::subject);
    }

    private static Scene afterHostLoss(Software second) {
        return withSecond(Scene.aCluster(), second)
                .hostVanishes(1)
                .after(Duration.ofSeconds(30))
                .leaseRunsOut()
                .after(Duration.ofSeconds(30))
                .cutOffStandbyAt(2, AHEAD)
                .cutOffStandbyAt(3, END);
    }

    @Test
    void anotherVersionDiffersDespiteAnEqualSampleAndAPassedCheck() {
        assertThat(NEWER.differencesFrom(OLD))
                .singleElement()
                .asString()
                .contains("may sort differently", "2.41, not 2.36");
        assertThat(CHECKED.differencesFrom(OLD)).isEqualTo(NEWER.differencesFrom(OLD));
        assertThat(OLD.differencesFrom(CHECKED)).hasSize(1);
        assertThat(CHECKED.differencesFromItsData()).isEqualTo(NEWER.differencesFromItsData());
        assertThat(successor(afterHostLoss(CHECKED).hostVanishes(3).react())).isEmpty();
        assertThat(REORDERED.differencesFrom(OLD)).hasSize(1);
        assertThat(NEWER.differencesFrom(NEWER)).isEmpty();
        assertThat(LACKING.differencesFrom(LACKING)).isEmpty();
        assertThat(NEWER.differencesFromItsData()).singleElement().asString().contains("built with 2.36");
    }

    @Test
    void aFailedCommandSaysThatPostgresStaysStopped() {
        var scene = Scene.aCluster();
        var order = new HostOrder(DRAIN, Optional.empty(), Optional.empty(), false);
        var work = new HostWork(order, HostWork.Phase.PATCHING, scene.now(), Optional.empty(), Optional.empty());
        scene.happened(new HostWorkChanged(instance(2), work, scene.now()));

        assertThat(scene.decide(ask(2, new HostRequest.Fail(DRAIN, work.phase(), "exit code 1"))))
                .asString()
                .contains("DRAINED", "exit code 1; PostgreSQL was left stopped until `matriarch host undrain");
    }

    @Test
    void aSwitchoverToAMemberThatDiffersNeedsConsent() {
        for (var software : List.of(NEWER, CHECKED, REORDERED, LACKING)) {
            var scene = withSecond(Scene.aCluster(), software);
            assertThat(scene.decide(new ClusterCommand.Switchover(Optional.of(instance(2)))))
                    .isInstanceOf(Decision.Refused.class)
                    .asString()
                    .contains(software.differencesFrom(OLD));
            assertThat(scene.decide(ask(2, new HostRequest.Promote()))).isInstanceOf(Decision.Accepted.class);
        }
    }

    @Test
    void aFailoverTakesOneThatLacksFilesLastAndOneThatSortsDifferentlyOnlyByName() {
        assertThat(successor(afterHostLoss(LACKING).react())).contains(instance(3));
        assertThat(successor(afterHostLoss(LACKING).hostVanishes(3).react())).contains(instance(2));
        assertThat(successor(afterHostLoss(REORDERED).react())).contains(instance(3));

        var scene = afterHostLoss(REORDERED).hostVanishes(3).react();
        assertThat(successor(scene)).isEmpty();
        assertThat(scene.decide(new ClusterCommand.Failover(Optional.empty(), true)))
                .isInstanceOf(Decision.Refused.class);
        assertThat(successor(scene.commanded(new ClusterCommand.Failover(Optional.of(instance(2)), true))))
                .contains(instance(2));
    }

    @Test
    void inQuorumModeAFailoverWaitsIfOnlyTheDifferingMemberHasACommit() {
        for (var position : List.of(END, AHEAD)) {
            var scene = withSecond(Scene.aQuorumCluster(), REORDERED)
                    .commanded(new ClusterCommand.Failover(Optional.empty(), false))
                    .hostVanishes(1)
                    .detachedAt(2, position)
                    .detachedAt(3, END)
                    .react();
            assertThat(successor(scene)).isEqualTo(Optional.of(instance(3)).filter(_ -> position.equals(END)));
        }
    }

    @Test
    void aMemberThatDiffersCannotAcknowledgeACommitAlone() {
        assertThat(withSecond(Scene.aQuorumCluster(), LACKING)
                        .state()
                        .standbysOf(List.of(instance(2), instance(3)))
                        .standbys())
                .containsExactly(instance(3));
    }

    @Test
    void aDrainNeedsConsentIfCommitsWouldWaitOrNoFailoverWouldBeLeft() {
        assertThat(Scene.aQuorumCluster().hostVanishes(3).decide(drain(2, false)))
                .asString()
                .contains("commits of pg-test would wait");
        var scene = withSecond(Scene.aCluster(), REORDERED);
        assertThat(scene.decide(drain(3, false))).asString().contains("could not fail over");
        assertThat(scene.decide(drain(3, true))).isInstanceOf(Decision.Accepted.class);
    }

    @Test
    void aRepeatedStepHasNoEffect() {
        var begin = ask(2, new HostRequest.Advance(DRAIN, HostWork.Phase.QUEUED));
        var scene = Scene.aCluster().commanded(drain(2, true)).commanded(begin);

        assertThat(scene.decide(begin)).isInstanceOf(Decision.Refused.class);
        assertThat(scene.decide(drain(2, true))).isInstanceOf(Decision.Refused.class);
        assertThat(scene.decide(new ClusterCommand.Switchover(Optional.of(instance(2)))))
                .asString()
                .contains("its host is drained");
    }

    @Test
    void aReplacementStopsNothingOnceItsSuccessorIsRemoved() {
        var scene = Scene.aCluster();
        var order = new HostOrder(DRAIN, Optional.empty(), Optional.of(instance(4)), true);
        scene.happened(new HostWorkChanged(
                        instance(2),
                        new HostWork(order, HostWork.Phase.LEAVING, scene.now(), Optional.empty(), Optional.empty()),
                        scene.now()))
                .after(Duration.ofSeconds(4))
                .primaryAt(1, END)
                .standbyAt(2, END)
                .standbyAt(3, END)
                .react();

        var work = scene.state()
                .instance(instance(2))
                .orElseThrow()
                .hostOrNone()
                .work()
                .orElseThrow();
        assertThat(work.phase()).isEqualTo(HostWork.Phase.RETURNING);
        assertThat(work.failure()).contains("its successor was removed");
    }

    @Test
    void aCollationThatCouldNotBeComparedNeedsConsent() {
        for (var missing :
                List.of("locale or a library of database app", "survey of database app", "locale libc xx_XX")) {
            assertThat(successor(afterHostLoss(Software.of(List.of("missing|" + missing)))
                            .hostVanishes(3)
                            .react()))
                    .isEmpty();
        }
    }

    @Test
    void aMissingLibraryIsToldApartFromARefusedLogin() {
        var software = Software.of(List.of("missing|library auto_explain", Software.Missing.LOGIN.row("app")));

        assertThat(software.ignoring(Software.Missing.LOCALE)).isEqualTo(software);
        assertThat(software.ignoring(Software.Missing.LIBRARY).differencesFromItsData())
                .containsExactly("lacks the locale or a library of database app");
    }

    private static Scene returning() {
        var scene = withSecond(Scene.aCluster(), OLD);
        var order = new HostOrder(DRAIN, Optional.empty(), Optional.empty(), false);
        return scene.happened(new HostWorkChanged(
                instance(2),
                new HostWork(order, HostWork.Phase.RETURNING, scene.now(), Optional.empty(), Optional.empty()),
                scene.now()));
    }

    @Test
    void aDrainedHostStillNeedsConsentWhenOtherWorkTakesThePlaceOfItsReturn() {
        var scene = returning()
                .hostVanishes(2)
                .after(Duration.ofMinutes(5))
                .primaryAt(1, END)
                .standbyAt(3, END)
                .commanded(ask(2, new HostRequest.Replace(instance(4), new NodeAddress("10.9.9.9"))));

        var standing = HostEligibility.of(scene.state(), instance(2));
        assertThat(standing.member().hostOrNone().phase()).isEqualTo(HostWork.Phase.BUILDING);
        assertThat(standing.needsConsent()).isTrue();
    }

    @Test
    void aHostReturnsOnlyWithItsProxies() {
        var surveyed = StorageReport.NONE.with(new IntegrityReport(
                Optional.empty(), Optional.empty(), List.of(), List.of(), Optional.of(OLD), Optional.empty()));
        for (var trouble : List.of(
                Condition.about(Condition.Code.SIDECAR_FAILING, "pgbouncer", "pgbouncer exited: no such library"),
                Condition.about(Condition.Code.SIDECAR_NOT_INSTALLED, "haproxy", "haproxy is not installed"))) {
            var scene = returning()
                    .primaryAt(1, END)
                    .standbyAt(2, END)
                    .standbyAt(3, END)
                    .withHealthCondition(2, trouble)
                    .withStorage(2, surveyed)
                    .react();

            assertThat(HostEligibility.of(scene.state(), instance(2))
                            .member()
                            .hostOrNone()
                            .phase())
                    .isEqualTo(
                            trouble.is(Condition.Code.SIDECAR_FAILING)
                                    ? HostWork.Phase.RETURNING
                                    : HostWork.Phase.ENDED);
        }
    }
}
