package io.matriarch.core.journal;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.Assignments;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.InstanceRows;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.JournalEvents.JournalOutdated;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.RolloutEvents.ScheduleCreated;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.NewerConfiguration;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartPlan;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.TimelineNumbers;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.RecordedHistory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class JournalRecoveryTest extends OutdatedJournal {

    @Test
    void anEmptyJournalTakesTheHolderOfTheLeaderKeyNotTheDeclaredPrimary() {
        hostsHave(1, 2, 3);
        apply(Scene.declaration());
        secondLeads();

        assertThat(recorded).noneMatch(BootstrapStarted.class::isInstance).noneMatch(FailoverStarted.class::isInstance);
        assertThat(adoption().evidence())
                .map(Evidence::sentence)
                .contains(
                        "etcd records epoch 4, acquired by pg-test-2; the journal ends at epoch 0",
                        "the leader key is held by pg-test-2 at etcd revision 9");
        assertThat(Assignments.of(state, instance(2)))
                .contains(new Assignment.Lead(FOURTH, false, Optional.of(SYSTEM), Optional.empty(), Optional.empty())
                        .withHistory(Optional.of(new RecordedHistory(
                                new Timeline(4),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(DiscardableWal.nothing(SYSTEM)),
                                Optional.empty()))));
        assertThat(state.replacesUntil()).contains(now);
    }

    @Test
    void nothingIsBootstrappedBeforeTheAgentsOfAKnownClusterHaveReported() {
        apply(Scene.declaration());
        etcd(held(2, FOURTH));
        after(Duration.ofMinutes(5));

        assertThat(state.change()).isEmpty();
        assertThat(InstanceRows.of(state, observed).getFirst().note().orElseThrow())
                .contains("waiting for a report from pg-test-1");
    }

    @Test
    void anEmptyHostIsNotInitializedWhileTheLastPrimaryIsUnreachable() {
        apply(Scene.declaration());
        etcd(released(2));
        empty(1);
        after(Duration.ofMinutes(5));

        assertThat(state.change()).isEmpty();
    }

    @Test
    void keysLeftByARemovedClusterDoNotPreventABootstrap() {
        apply(Scene.declaration());
        etcd(released(2));
        IntStream.rangeClosed(1, 3).forEach(this::empty);

        assertThat(state.change().orElseThrow().epoch()).isEqualTo(new Epoch(5));
        assertThat(InstanceRows.of(state, observed))
                .map(ClusterView.Row::role)
                .containsExactly("leader", "replica", "replica");
    }

    @Test
    void aJournalThatLacksOnlyChangesOfLeaderCatchesUpWithoutApply() {
        oldJournal();
        secondLeads();

        assertThat(recorded).first().isEqualTo(adoption());
        assertThat(state.isLedBy(instance(2))).isTrue();
        assertThat(state.replacesUntil()).isEmpty();
    }

    @Test
    void theJournalsPrimaryIsNotReplacedWhileEtcdIsUnreachable() {
        oldJournal();
        report(1, FOURTH, ServerRole.STANDBY, 4);
        report(2, FOURTH, ServerRole.PRIMARY, 4);
        report(3, FOURTH, ServerRole.STANDBY, 4);
        after(Duration.ofMinutes(5));

        assertThat(recorded).isEmpty();
    }

    @Test
    void withAnEmptyEtcdTheJournalsPrimaryNeedsEveryMemberOrConsent() {
        oldJournal();
        state = state.evolve(
                new SwitchoverStarted(new OperationId("open"), new Epoch(2), instance(1), instance(3), List.of(), now));
        etcd(EMPTY_ETCD);
        stopped(1, 1, "0/3000000", remembers(1, 1));
        stopped(3, 1, "0/3000000", remembers(1, 1));
        after(Duration.ofHours(1));

        assertThat(recorded).isEmpty();
        assertThat(JournalGap.doubtsLeader(state, observed, now)).isTrue();
        assertThat(JournalRecovery.obstacle(state, observed, now).orElseThrow())
                .contains("etcd has lost its data", "waiting for a report from pg-test-2", "--force");

        var forced = (Decision.Accepted) decide(new ClusterCommand.Failover(Optional.empty(), true));
        forced.events().forEach(event -> state = state.evolve(event));

        assertThat(JournalGap.exists(state, observed)).isFalse();
        assertThat(JournalGap.doubtsLeader(state, observed, now)).isFalse();
    }

    @Test
    void consentDuringAChangeOfPrimaryKeepsTheMostWal() {
        oldJournal();
        state = state.evolve(
                new SwitchoverStarted(new OperationId("open"), new Epoch(2), instance(1), instance(3), List.of(), now));
        etcd(EMPTY_ETCD);
        stopped(1, 1, "0/3000000", remembers(1, 1));
        stopped(3, 1, "0/4000000", remembers(1, 1));
        after(Duration.ofHours(1));

        var forced = (Decision.Accepted) decide(new ClusterCommand.Failover(Optional.empty(), true));

        assertThat(forced.events())
                .filteredOn(ClusterAdopted.class::isInstance)
                .extracting(event -> ((ClusterAdopted) event).leader())
                .containsExactly(instance(3));
    }

    @Test
    void aNewerConfigurationStopsEverythingUntilApply() {
        oldJournal();
        hostsHave(1, 2, 3);
        secondLeads();
        after(Duration.ofHours(1));

        assertThat(recorded).singleElement().isInstanceOf(JournalOutdated.class);
        assertThat(Assignments.of(state, instance(1))).isEmpty();
        assertThat(InstanceRows.of(state, observed))
                .map(row -> row.role() + " " + row.state())
                .containsExactly("replica unmanaged", "leader unmanaged", "replica unmanaged");
        assertThat(List.of(
                        new ClusterCommand.Reinit(instance(2)),
                        new ClusterCommand.RemoveCluster(false),
                        new ClusterCommand.Failover(Optional.empty(), true)))
                .allSatisfy(command -> assertThat(
                                ((Decision.Refused) decide(command)).refusal().sentence())
                        .contains("matriarch apply"));

        apply(Scene.declaration());

        assertThat(state.isOutdated()).isFalse();
        assertThat(state.isLedBy(instance(2))).isTrue();
        assertThat(recorded).filteredOn(JournalOutdated.class::isInstance).hasSize(1);
    }

    @Test
    void anApplyBeforeTheFirstReportCounts() {
        oldJournal();
        apply(Scene.declaration());
        hostsHave(1, 2, 3);
        secondLeads();

        assertThat(state.isLedBy(instance(2))).isTrue();
    }

    @Test
    void unfinishedTasksOfTheOldJournalAreNotResumed() {
        oldJournal();
        var removal = new OperationId("removal");
        state = state.evolve(new InstanceTaskStarted(removal, instance(2), TaskKind.REMOVE_WITH_DATA, now));
        secondLeads();

        assertThat(adoption().abandoned()).containsExactly(removal);
        assertThat(state.instance(instance(2)).orElseThrow().task()).isEmpty();
    }

    @Test
    void schedulesAndARollingRestartOfTheOldJournalAreDropped() {
        oldJournal();
        var restart = new OperationId("restart");
        var schedule = new OperationId("schedule");
        var plan = new RestartPlan(
                RestartScope.ALL, List.of(instance(2)), Optional.empty(), false, Optional.empty(), List.of());
        state = state.evolve(new RolloutStarted(restart, List.of(), Optional.of(plan), now))
                .evolve(new ScheduleCreated(schedule, Maintenance.Restart.of(instance(2), false), now, now));
        secondLeads();

        assertThat(adoption().abandoned()).containsExactly(restart, schedule);
        assertThat(recorded).noneMatch(InstanceTaskStarted.class::isInstance);
        assertThat(state.scheduled()).isEmpty();
        assertThat(state.rollout()).isEmpty();
    }

    @Test
    void anInstanceThatOnlyTheHostsKnowIsKeptAndOneThatOnlyTheJournalKnowsIsDropped() {
        oldJournal();
        hostsHave(1, 2, 4);
        var declared = Scene.declaration();
        apply(new ClusterSpec(
                declared.name(), declared.settings(), declared.instances().subList(0, 2)));
        secondLeads();
        report(4, FOURTH, ServerRole.STANDBY, 4);

        assertThat(state.instances()).containsOnlyKeys(instance(1), instance(2), instance(4));
        assertThat(recorded).contains(new InstanceRemoved(instance(3), false, now));
        assertThat(adoption().replicas()).containsExactly(instance(1), instance(4));
    }

    @Test
    void aPauseOnTheHostsStaysInForce() {
        onHosts = Optional.of(new NewerConfiguration(instance(2), START, members(1, 2, 3), true, true, List.of()));
        apply(Scene.declaration());
        secondLeads();

        assertThat(state.paused()).isTrue();
        assertThat(state.handsOff()).isPresent();
    }

    @Test
    void theSynchronousStandbysAreThoseInEtcd() {
        var declared = Scene.declaration();
        var standbys = StandbySet.of(List.of(instance(1), instance(3)));
        apply(new ClusterSpec(
                declared.name(),
                declared.settings().withRtoAndRpo(declared.settings().rto(), 0),
                declared.instances()));
        etcd(new LeaderKey.Held(
                "pg-test-2", FOURTH, 9, Optional.of(new StoredStandbys(StandbyRecord.settled(FOURTH, standbys), 8))));
        reportsOfEpochFour();

        assertThat(state.standbys()).isEqualTo(standbys);
    }

    @Test
    void aPrimaryThatAnOldJournalDoesNotKnowIsReplacedByTheUsualFailover() {
        oldJournal();
        etcd(released(2));
        for (var second = 0; second < 40 && state.change().isEmpty(); second++) {
            report(1, FOURTH, ServerRole.STANDBY, 4);
            report(3, FOURTH, ServerRole.STANDBY, 4);
            after(Duration.ofSeconds(1));
        }

        assertThat(adoption().leader()).isEqualTo(instance(2));
        assertThat(adoption().evidence()).anyMatch(Evidence.AgentUnreachable.class::isInstance);
        assertThat(state.change().orElseThrow().epoch()).isEqualTo(new Epoch(5));
        assertThat(TimelineNumbers.reserved(state)).contains(new Timeline(5));
    }

    @Test
    void anEmptyJournalWaitsForTheLastPrimaryUntilAnOperatorConsents() {
        apply(Scene.declaration());
        etcd(released(2));
        stopped(1, 1, "0/9000000", remembers(1, 1));
        stopped(3, 4, "0/5000000", remembers(2, 4));
        after(Duration.ofMinutes(5));
        stopped(3, 4, "0/5000000", remembers(2, 4));

        assertThat(recorded).isEmpty();
        assertThat(note(1))
                .contains(
                        "pg-test-2, which may have a later history",
                        "matriarch failover pg-test --force",
                        "without any commit");
        assertThat(decide(new ClusterCommand.Failover(Optional.empty(), false))).isInstanceOf(Decision.Refused.class);

        accept(new ClusterCommand.Failover(Optional.empty(), true));

        assertThat(adoption().leader()).isEqualTo(instance(3));
        assertThat(adoption().evidence()).anyMatch(Evidence.OrderedByOperator.class::isInstance);
        assertThat(state.givenUp().orElseThrow().from(new Timeline(1))).isPresent();
        assertThat(state.givenUp().orElseThrow().from(new Timeline(4)))
                .as("the absent primary's timeline")
                .isEmpty();
    }

    @Test
    void aConsentToAStaleMemberGivesUpNoneOfTheLaterHistory() {
        apply(Scene.declaration());
        etcd(released(2));
        stopped(1, 1, "0/9000000", remembers(1, 1));
        stopped(3, 4, "0/5000000", remembers(2, 4));
        after(Duration.ofMinutes(5));

        accept(new ClusterCommand.Failover(Optional.of(instance(1)), true));

        assertThat(adoption().leader()).isEqualTo(instance(1));
        assertThat(state.givenUp()).isEmpty();
        assertThat(state.spentTimeline().orElseThrow()).isGreaterThan(new Timeline(4));
    }

    @Test
    void aClusterThatWasRemovedWithItsDataIsAdoptedAndNotBootstrapped() {
        oldJournal();
        state = state.evolve(new ClusterRemovalStarted(new OperationId("remove"), false, now))
                .evolve(new ClusterRemoved(new OperationId("remove"), false, now));
        apply(Scene.declaration());
        etcd(EMPTY_ETCD);
        stopped(1, 1, "0/9000000", remembers(1, 1));
        after(Duration.ofMinutes(5));
        assertThat(recorded).as("with an empty etcd, any member may be ahead").isEmpty();

        stopped(3, 4, "0/5000000", remembers(2, 4));
        stopped(2, 4, "0/5000000", remembers(2, 4));

        assertThat(recorded).noneMatch(BootstrapStarted.class::isInstance);
        assertThat(adoption().leader()).isEqualTo(instance(2));
    }

    @Test
    void aStalePrimaryThatHoldsTheKeyOfAnEmptiedEtcdIsNotAdopted() {
        apply(Scene.declaration());
        etcd(held(1, new Epoch(1)));
        report(1, new Epoch(1), ServerRole.PRIMARY, 1);
        stopped(2, 4, "0/5000000", remembers(2, 4));
        stopped(3, 4, "0/5000000", remembers(2, 4));

        assertThat(adoption().leader()).isEqualTo(instance(2));
    }

    @Test
    void dataOfAnEarlierReleaseAreComparedByTimelineAndPosition() {
        apply(Scene.declaration());
        etcd(held(1, new Epoch(1)));
        report(1, new Epoch(1), ServerRole.PRIMARY, 1);
        stopped(2, 4, "0/4000000", Optional.empty());
        stopped(3, 4, "0/5000000", Optional.empty());
        after(Duration.ofSeconds(10));

        assertThat(adoption().leader()).isEqualTo(instance(3));
        assertThat(adoption().epoch()).isEqualTo(new Epoch(5));
    }

    @Test
    void anInventoryWithoutTheLastPrimaryIsNotAdopted() {
        apply(Scene.declaration());
        etcd(EMPTY_ETCD);
        stopped(1, 1, "0/9000000", remembers(1, 1));
        stopped(2, 4, "0/5000000", remembers(7, 4));
        stopped(3, 4, "0/5000000", remembers(7, 4));
        after(Duration.ofMinutes(5));

        assertThat(recorded).isEmpty();
        assertThat(note(1)).contains("pg-test-7, which is not in the inventory");
    }

    @Test
    void aLastPrimaryWhoseVolumeIsMissingIsWaitedFor() {
        apply(Scene.declaration());
        etcd(released(2));
        empty(2);
        stopped(1, 4, "0/4000000", remembers(2, 4));
        stopped(3, 4, "0/4000000", remembers(2, 4));

        assertThat(recorded).isEmpty();
        assertThat(note(1)).contains("pg-test-2 has no readable data directory");
    }

    @Test
    void anEpochThatAStalePrimaryWroteIntoAnEmptyEtcdRulesOutNoLaterOne() {
        apply(Scene.declaration());
        etcd(held(1, new Epoch(1)));
        stopped(1, 1, "0/9000000", remembers(1, 1).map(last -> last.unconfirmed(Lsn.parse("0/8000000"))));
        after(Duration.ofMinutes(5));

        assertThat(recorded).isEmpty();
    }

    @Test
    void aNewClusterIsBootstrappedWithoutAMemberOnlyOnConsent() {
        apply(Scene.declaration());
        etcd(EMPTY_ETCD);
        for (var second = 0; second < 60; second++) {
            report(1, Epoch.NONE, PostgresReport.of(ServerState.ABSENT));
            report(2, Epoch.NONE, PostgresReport.of(ServerState.ABSENT));
            after(Duration.ofSeconds(1));
        }
        assertThat(recorded).isEmpty();
        assertThat(note(1)).contains("pg-test-3, which may have data of this cluster", "--force");

        accept(new ClusterCommand.Failover(Optional.empty(), true));

        assertThat(recorded).singleElement().isInstanceOf(BootstrapStarted.class);
    }

    @Test
    void epochsAndTimelinesOfAnUnfinishedFailoverAreNotUsedAgain() {
        oldJournal();
        etcd(held(2, FOURTH));
        report(1, new Epoch(6), ServerRole.STANDBY, 4);
        report(2, FOURTH, ServerRole.PRIMARY, 4);
        report(3, FOURTH, ServerRole.STANDBY, 4);

        assertThat(adoption().highestEpoch()).isEqualTo(new Epoch(6));
        assertThat(state.change().orElseThrow().subject()).isEqualTo(instance(2));
        assertThat(state.epoch()).isEqualTo(new Epoch(7));
        assertThat(TimelineNumbers.reserved(state)).contains(new Timeline(7));
    }

    @Test
    void aReplicaOnAnEarlierTimelineHasToJoinAgain() {
        oldJournal();
        etcd(held(2, FOURTH));
        report(1, new Epoch(1), ServerRole.STANDBY, 1);
        report(2, FOURTH, ServerRole.PRIMARY, 4);
        report(3, FOURTH, ServerRole.STANDBY, 4);

        assertThat(state.instance(instance(1)).orElseThrow().membership()).isEqualTo(Membership.EXPECTED);
    }

    @Test
    void aRemovalInTheOldJournalEndsWithoutDeletingData() {
        oldJournal();
        var removal = new OperationId("removal");
        state = state.evolve(new ClusterRemovalStarted(removal, true, now));
        hostsHave(1, 2, 3);
        secondLeads();

        assertThat(recorded).containsExactly(new ClusterRemoved(removal, false, now));
    }
}
