package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DetachedStandbysTest {

    private static final Instant AT = Instant.parse("2026-01-01T00:00:00Z");
    private static final StandbyRecord BOTH_NEEDED = record(2, 3);
    private static final StandbyRecord THREE_IS_ENOUGH = record(3);

    private final Scene scene = aQuorumCluster();

    @Test
    void theMostAdvancedLeads() {
        scene.detachedAt(2, "0/3000500").detachedAt(3, "0/3000600");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
    }

    @Test
    void ofTwoThatHaveTheSameTheFirstLeads() {
        scene.detachedAt(2, "0/3000500").detachedAt(3, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(2));
    }

    @Test
    void ofTwoThatHaveTheSameItIsNotWhoHasYetToApplyMuchOfIt() {
        scene.detachedAt(2, "1/3000500").applied(2, "0/3000500").detachedAt(3, "1/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
    }

    @Test
    void aLaterTimelineIsFurtherThanAnyPositionOnAnEarlierOne() {
        scene.detachedAt(2, "0/3000600").detachedAt(3, "0/3000500").onTimeline(3, 2);
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
    }

    @Test
    void aFormerPrimaryThatMayHaveBeenClonedDoesNotStandInForItsSuccessor() {
        var inherited = record(1).leftBy(instance(2), instance(1));
        var standbys = StandbyRecord.succeeding(Optional.of(inherited), new Epoch(1), THREE_IS_ENOUGH.current());
        scene.detachedAt(2, "0/3000500").detachedAt(3, "0/3000600");
        assertThat(best(standbys)).contains(instance(3));
        var leader = scene.recorded(standbys, 5).state().leader().orElseThrow();
        assertThat(FailoverPolicy.detachable(scene.state(), leader, scene.observed(), scene.now()))
                .isPresent();

        scene.happened(new InstanceLost(instance(2), "replaced as primary", AT));
        assertThat(best(standbys)).isEmpty();
        assertThat(FailoverPolicy.detachable(scene.state(), leader, scene.observed(), scene.now()))
                .isEmpty();
        assertThat(FailoverPolicy.quorumExplanation(scene.state(), leader, scene.observed(), scene.now()))
                .contains("pg-test-2 does not count (it may have been cloned");
    }

    @Test
    void nobodyLeadsWithOnePledgeTooFew() {
        scene.detachedAt(2, "0/3000500").cutOffStandbyAt(3, "0/3000600");
        assertThat(best(BOTH_NEEDED)).isEmpty();
    }

    @Test
    void theDataOfAnotherClusterSayNothingOfWhatWasAcknowledged() {
        scene.detachedAt(2, "0/3000600").detachedWithForeignDataAt(3, "0/3000500");
        assertThat(best(BOTH_NEEDED)).isEmpty();
        var leader = scene.recorded(BOTH_NEEDED, 5).state().leader().orElseThrow();
        assertThat(FailoverPolicy.detachable(scene.state(), leader, scene.observed(), scene.now()))
                .isEmpty();
    }

    @Test
    void nobodyLeadsByPledgesOfAnEarlierEpoch() {
        scene.detachedAt(2, "0/3000500").detachedAt(3, "0/3000600");
        assertThat(new DetachedStandbys(scene.state(), instance(1), scene.observed(), new Epoch(2)).best(BOTH_NEEDED))
                .isEmpty();
    }

    @Test
    void whoMayNotLeadCountsAsLongAsItIsNotAhead() {
        scene.happened(workOn(3)).detachedAt(2, "0/3000500").detachedAt(3, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(2));
    }

    @Test
    void whoMayNotLeadAndIsAheadBlocksAllOthers() {
        scene.happened(workOn(3)).detachedAt(2, "0/3000500").detachedAt(3, "0/3000501");
        assertThat(best(BOTH_NEEDED)).isEmpty();
    }

    @Test
    void aStoppedStandbyLeadsOnlyWhenNoRunningOneWillDo() {
        scene.detachedStoppedAt(2, "0/3000500").detachedAt(3, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));

        scene.detachedStoppedAt(2, "0/3000600");
        assertThat(best(BOTH_NEEDED)).contains(instance(2));
    }

    @Test
    void aStoppedStandbyThatIsNotNeededHoldsNobodyUp() {
        scene.detachedStoppedAt(2, "0/3000600").detachedAt(3, "0/3000500");
        assertThat(best(THREE_IS_ENOUGH)).contains(instance(3));
    }

    /** PostgreSQL ends when it is promoted there. */
    @Test
    void whoHasNoRoomOnItsDiskLeadsOnlyWhenNobodyElseWillDo() {
        scene.detachedAt(2, "0/3000500").withWalDisk(2, 0, Optional.empty()).detachedAt(3, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
        scene.detachedLeaderAt(1, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
        scene.detachedAt(3, "0/3000400");
        assertThat(best(BOTH_NEEDED)).as("the other lacks something").contains(instance(2));
    }

    /** It was primary once and has unacknowledged WAL. It is in no synchronous set. */
    @Test
    void whoIsAheadAndOfNoSetHoldsNobodyUp() {
        scene.happened(new InstanceAdded(
                        new InstanceSpec(instance(4), new NodeAddress("10.10.10.14"), DeclaredRole.REPLICA), AT))
                .happened(workOn(2))
                .happened(workOn(4));
        scene.detachedAt(2, "0/3000500").detachedAt(3, "0/3000500").detachedAt(4, "0/3000600");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
    }

    /** It may have followed one that was lost, and whose timeline has the same number. */
    @Test
    void whoWasNeitherCountedNorSeenStreamingFromTheLeaderDoesNotLead() {
        scene.detachedAt(2, "0/3000600").detachedAt(3, "0/3000500");
        assertThat(best(THREE_IS_ENOUGH)).contains(instance(3));
        scene.after(java.time.Duration.ofSeconds(1)).streamed(2);
        assertThat(best(THREE_IS_ENOUGH)).contains(instance(2));
    }

    @Test
    void whoHasAllOfALeadersWalLeadsWhenThatOneHasStoppedAndPledged() {
        scene.detachedAt(2, "0/3000500").cutOffStandbyAt(3, "0/3000500");
        assertThat(best(BOTH_NEEDED)).isEmpty();
        scene.detachedLeaderAt(1, "0/3000501");
        assertThat(best(BOTH_NEEDED)).as("it lacks a byte").isEmpty();
        scene.detachedLeaderAt(1, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(2));
        assertThat(best(THREE_IS_ENOUGH)).as("it was never counted").isEmpty();
        scene.onTimeline(1, 2);
        assertThat(best(BOTH_NEEDED)).as("nobody knows which WAL that is").isEmpty();
    }

    @Test
    void ofTwoThatHaveAllOfAStoppedLeaderItIsNotWhoHasYetToApplyMuchOfIt() {
        scene.detachedLeaderAt(1, "1/3000500");
        scene.detachedAt(2, "1/3000500").detachedAt(3, "1/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(2));
        scene.applied(2, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
    }

    @Test
    void ofTwoThatHaveAllOfAStoppedLeaderTheOneThatDidNotComeToLeadIsNotTriedAgain() {
        scene.happened(new LeaderSuspected(new Epoch(1), instance(1), AT, List.of(), AT))
                .happened(new FailoverStarted(
                        new OperationId("failover"),
                        new Epoch(2),
                        Optional.of(instance(1)),
                        instance(2),
                        "it has stopped",
                        AT,
                        AT,
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        AT))
                .happened(new FailoverAbandoned(
                        new OperationId("failover"), new Epoch(2), instance(2), "it did not lead", AT));
        scene.detachedLeaderAt(1, "0/3000500").detachedAt(2, "0/3000500").detachedAt(3, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
    }

    @Test
    void ofTwoThatHaveAllOfAStoppedLeaderThePreferredOneLeads() {
        scene.happened(
                tagged(3, new PatroniTags(false, false, false, false, Optional.empty()).withPriority(Optional.of(2))));
        scene.detachedLeaderAt(1, "0/3000500").detachedAt(2, "0/3000500").detachedAt(3, "0/3000500");
        assertThat(best(BOTH_NEEDED)).contains(instance(3));
    }

    /** A candidate acquired the key after its failover was aborted, and has acknowledged commits under its own set. */
    @Test
    void howTheOldLeaderEndedSaysNothingOfWhatALaterOneAcknowledged() {
        scene.detachedLeaderAt(1, "0/3000500")
                .detachedAt(2, "0/3000500")
                .cutOffStandbyAt(3, "0/3000900")
                .onTimeline(3, 2);
        assertThat(best(BOTH_NEEDED)).contains(instance(2));
        assertThat(best(StandbyRecord.settled(new Epoch(2), BOTH_NEEDED.current())))
                .isEmpty();
    }

    @Test
    void whatTheNextHasIsSharedOnlyIfItWasSeenStreamingFromTheOldLeader() {
        scene.detachedAt(2, "0/3000500");
        assertThat(pledged().sharedBy(instance(2))).isEmpty();
        scene.after(java.time.Duration.ofSeconds(1)).streamed(2);
        assertThat(pledged().sharedBy(instance(2)))
                .contains(new SharedWal(new Epoch(1), new Timeline(1), Lsn.parse("0/3000500")));
        scene.onTimeline(2, 2);
        assertThat(pledged().sharedBy(instance(2))).isEmpty();
    }

    @Test
    void whoElseHasAllOfThatIsKnownByItsPledgeAndByItsStream() {
        scene.after(java.time.Duration.ofSeconds(1)).streamed(2).streamed(3);
        scene.detachedAt(2, "0/3000500").detachedAt(3, "0/3000500").detachedAt(4, "0/3000500");
        assertThat(shared().complete()).as("4 never streamed").contains(List.of(instance(3)));
        assertThat(shared().heldBy(StandbySet.of(List.of(instance(3), instance(4)))))
                .contains(new Epoch(1));
        assertThat(shared().heldBy(StandbySet.of(List.of(instance(1), instance(3), instance(4)))))
                .as("one of the two that acknowledge")
                .isEmpty();
        assertThat(shared().heldBy(StandbySet.NONE)).isEmpty();

        scene.detachedAt(3, "0/3000400");
        assertThat(shared().complete()).isEmpty();
        scene.detachedLeaderAt(1, "0/3000500");
        assertThat(shared().complete()).contains(List.of(instance(1)));
        scene.detachedLeaderAt(1, "0/3000700");
        assertThat(shared().complete()).as("the old leader has more").isEmpty();
    }

    private SharedWal shared() {
        return pledged().sharedBy(instance(2)).orElseThrow();
    }

    @Test
    void theOldLeadersOwnPledgeIsNoStandbys() {
        scene.detachedAt(1, "0/3000900").detachedAt(2, "0/3000500");
        assertThat(pledged().instances()).containsExactly(instance(2));
    }

    @Test
    void theOtherPledgedAreTheStandbysOfTheNextOrAllOthersWhereThereAreNone() {
        scene.detachedAt(2, "0/3000500").detachedAt(3, "0/3000600");
        assertThat(pledged().standbysOf(instance(3))).isEqualTo(StandbySet.of(List.of(instance(2))));

        var alone = aQuorumCluster().detachedAt(3, "0/3000600");
        assertThat(new DetachedStandbys(alone.state(), instance(1), alone.observed(), new Epoch(1))
                        .standbysOf(instance(3)))
                .isEqualTo(StandbySet.of(List.of(instance(1), instance(2))));
    }

    @Test
    void noWriteWaitsForOneThatIsTaggedOtherwise() {
        scene.happened(tagged(3, new PatroniTags(false, false, true, false, Optional.empty())));
        scene.detachedAt(2, "0/3000500").detachedAt(3, "0/3000500");
        assertThat(pledged().standbysOf(instance(2))).isEqualTo(StandbySet.of(List.of(instance(1))));
    }

    private static InstanceRedeclared tagged(int seq, PatroniTags tags) {
        return new InstanceRedeclared(
                new InstanceSpec(instance(seq), new NodeAddress("10.10.10.1" + seq), DeclaredRole.REPLICA)
                        .withTags(Optional.of(new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT, Optional.of(tags)))),
                AT);
    }

    private Optional<InstanceId> best(StandbyRecord standbys) {
        return pledged().best(standbys);
    }

    private DetachedStandbys pledged() {
        return new DetachedStandbys(scene.state(), instance(1), scene.observed(), new Epoch(1));
    }

    private static InstanceTaskStarted workOn(int seq) {
        return new InstanceTaskStarted(new OperationId("work"), instance(seq), TaskKind.RESTART, AT);
    }

    private static StandbyRecord record(int... seqs) {
        return StandbyRecord.settled(
                new Epoch(1),
                StandbySet.of(
                        java.util.Arrays.stream(seqs).mapToObj(Scene::instance).toList()));
    }
}
