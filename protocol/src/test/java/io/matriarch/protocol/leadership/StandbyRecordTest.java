package io.matriarch.protocol.leadership;

import static io.matriarch.protocol.upgrade.RandomEvents.CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StandbyRecordTest {

    private static final Epoch FIRST = new Epoch(1);
    private static final Epoch SECOND = new Epoch(2);

    private static final InstanceId LEADER = CLUSTER.instance(1);
    private static final StandbySet TWO_AND_THREE = set(2, 3);
    private static final StandbySet THREE_AND_FOUR = set(3, 4);
    private static final StandbySet ANY_OF_THREE = new StandbySet(1, new TreeSet<>(ids(2, 3, 4)));

    @Test
    void onItsWayBothSetsMayBeInForceAndWhatAProcessThatKnowsOneMakesOfTheOther() {
        var record = StandbyRecord.settled(FIRST, TWO_AND_THREE).towards(THREE_AND_FOUR, LEADER);

        assertThat(record.inForce()).containsExactly(TWO_AND_THREE, ANY_OF_THREE, THREE_AND_FOUR);
        assertThat(record.isSettled()).isFalse();
        assertThat(record.completed()).isEqualTo(StandbyRecord.settled(FIRST, THREE_AND_FOUR));
    }

    @Test
    void theOldPrimaryStandsInForASuccessorThatIsLost() {
        var successor = CLUSTER.instance(2);
        var left = StandbyRecord.settled(FIRST, set(2)).leftBy(LEADER, successor);
        var record = StandbyRecord.succeeding(Optional.of(left), SECOND, set(3));

        assertThat(record.isFencedBy(ids(3))).isFalse();
        assertThat(record.isFencedBy(ids(1))).isFalse();
        assertThat(record.isFencedBy(ids(1, 3))).isTrue();
        assertThat(record.towards(THREE_AND_FOUR, successor).inForce())
                .as("the successor's PostgreSQL never counts the old primary")
                .containsExactly(left.current(), set(3), THREE_AND_FOUR);
    }

    @Test
    void whoTurnsBackHalfWayHasBothSetsInForceStill() {
        var back = StandbyRecord.settled(FIRST, TWO_AND_THREE)
                .towards(THREE_AND_FOUR, LEADER)
                .towards(TWO_AND_THREE, LEADER);

        assertThat(back.inForce()).containsExactly(ANY_OF_THREE, THREE_AND_FOUR, TWO_AND_THREE);
        assertThat(back.towards(TWO_AND_THREE, LEADER)).isEqualTo(back);
    }

    /** Two of three shall acknowledge, and a process that knows only that one is enough counts the third. */
    @Test
    void whoComesMayBeCountedByWhoKnowsOnlyTheLesserNumber() {
        var record = StandbyRecord.settled(FIRST, TWO_AND_THREE).towards(set(2, 3, 4), LEADER);

        assertThat(record.isFencedBy(ids(2, 3))).isFalse();
        assertThat(record.isFencedBy(ids(2, 3, 4))).isTrue();
    }

    @Test
    void aLeaderIsNoneOfItsOwnStandbysThoughItsPredecessorCountedIt() {
        var before = StandbyRecord.settled(FIRST, set(1, 2, 3));
        var record =
                StandbyRecord.succeeding(Optional.of(before), SECOND, set(2)).towards(TWO_AND_THREE, LEADER);

        assertThat(record.inForce()).containsExactly(set(1, 2, 3), set(2), TWO_AND_THREE);
    }

    @Test
    void aRevocationHasToSatisfyEverySetInForce() {
        var record = StandbyRecord.settled(FIRST, TWO_AND_THREE).towards(THREE_AND_FOUR, LEADER);

        assertThat(record.isFencedBy(ids(2, 3))).isFalse();
        assertThat(record.isFencedBy(ids(3, 4))).isFalse();
        assertThat(record.isFencedBy(ids(2, 3, 4))).isTrue();
        assertThat(record.completed().isFencedBy(ids(3, 4))).isTrue();
    }

    @Test
    void nobodyTakesOverWhileTheLeaderMayStillWaitForNobody() {
        var record = StandbyRecord.settled(FIRST, StandbySet.NONE).towards(TWO_AND_THREE, LEADER);

        assertThat(record.isFencedBy(ids(2, 3))).isFalse();
        assertThat(record.describeDetachments(ids(2, 3))).contains("has run without a synchronous standby");
    }

    @Test
    void theSetsOfTheLeadershipBeforeStayInForceUnderTheNext() {
        var before = StandbyRecord.settled(FIRST, TWO_AND_THREE).towards(THREE_AND_FOUR, LEADER);
        var after = StandbyRecord.succeeding(Optional.of(before), SECOND, set(1, 4));

        assertThat(after.epoch()).isEqualTo(SECOND);
        assertThat(after.inForce()).containsExactly(TWO_AND_THREE, ANY_OF_THREE, THREE_AND_FOUR, set(1, 4));
    }

    @Test
    void afterALeadershipWithoutStandbysNobodyIsKnownToHaveEverything() {
        var after = StandbyRecord.succeeding(Optional.empty(), SECOND, TWO_AND_THREE);

        assertThat(after.inForce()).containsExactly(StandbySet.NONE, TWO_AND_THREE);
        assertThat(after.isFencedBy(ids(2, 3))).isFalse();
    }

    @Test
    void saysHowManyPledgesAreNeededAndHowManyThereAre() {
        assertThat(StandbyRecord.settled(FIRST, set(2, 3, 4)).describeDetachments(ids(3)))
                .isEqualTo(
                        "of 3 synchronous standbys (herd-2, herd-3, herd-4), 2 must acknowledge each commit, so n-k+1 = 2 must detach; 1 can");
    }

    private static StandbySet set(int... seqs) {
        return StandbySet.of(ids(seqs));
    }

    private static List<InstanceId> ids(int... seqs) {
        return Arrays.stream(seqs).mapToObj(CLUSTER::instance).toList();
    }
}
