package io.matriarch.etcd.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.etcd.client.EtcdTransaction.Stored;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.etcd.lease.LeadershipRule.Verdict;
import io.matriarch.protocol.id.Epoch;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeadershipRuleTest {

    private static final long AFFIRMED = 9;

    private static final LeaseHandle OURS = new LeaseHandle(77, new Epoch(5));

    @Test
    void theFirstEpochOfAllMayBeTaken() {
        assertThat(mayTake(nobodyLeads(), 1)).isEqualTo(new Verdict.MayTake());
    }

    @Test
    void aHigherEpochMayBeTakenWhenNobodyLeads() {
        assertThat(mayTake(nobodyLeadsAfter("5 pg-test-2"), 6)).isEqualTo(new Verdict.MayTake());
    }

    @Test
    void whatAnotherHoldsMayNotBeTakenForAnyEpoch() {
        assertThat(mayTake(ledBy("pg-test-2", 1, "5 pg-test-2"), 6))
                .isEqualTo(new Verdict.MayNot(new Acquisition.HeldBy("pg-test-2")));
    }

    @Test
    void aLowerEpochIsStaleWhoeverLeads() {
        var stale = new Verdict.MayNot(new Acquisition.StaleEpoch(new Epoch(5)));

        assertThat(mayTake(nobodyLeadsAfter("5 pg-test-1"), 4)).isEqualTo(stale);
        assertThat(mayTake(ledBy("pg-test-1", 1, "5 pg-test-1"), 4)).isEqualTo(stale);
        assertThat(mayTake(ledBy("pg-test-2", 1, "5 pg-test-2"), 4)).isEqualTo(stale);
    }

    @Test
    void theSameEpochMayBeTakenAgainOnlyByWhoTookIt() {
        assertThat(mayTake(nobodyLeadsAfter("5 pg-test-1"), 5)).isEqualTo(new Verdict.MayTake());
        assertThat(mayTake(nobodyLeadsAfter("5 pg-test-2"), 5))
                .isEqualTo(new Verdict.MayNot(new Acquisition.StaleEpoch(new Epoch(5))));
    }

    @Test
    void aKeyThatIsOursByAnEarlierLeaseMayBeTakenOver() {
        assertThat(mayTake(ledBy("pg-test-1", 1, "5 pg-test-1"), 5)).isEqualTo(new Verdict.MayTake());
        assertThat(mayTake(ledBy("pg-test-1", 1, "5 pg-test-1"), 6)).isEqualTo(new Verdict.MayTake());
    }

    @Test
    void aKeyWithoutALeaseIsTakenBackByWhoLedLastAndByNobodyElse() {
        assertThat(mayTake(ledBy("somebody", 0, "5 pg-test-1"), 5)).isEqualTo(new Verdict.MayTake());
        assertThat(mayTake(ledBy("somebody", 0, "5 pg-test-1"), 6)).isEqualTo(new Verdict.MayTake());
        assertThat(mayTake(ledBy("somebody", 0, "5 pg-test-2"), 6))
                .isEqualTo(new Verdict.MayNot(new Acquisition.HeldBy("somebody")));
        assertThat(mayTake(ledBy("pg-test-1", 0, "5 pg-test-2"), 6))
                .as("somebody has written our name there, and pg-test-2 may go on")
                .isEqualTo(new Verdict.MayNot(new Acquisition.HeldBy("pg-test-1")));
        assertThat(mayTake(ledBy("somebody", 1, "5 pg-test-1"), 6))
                .isEqualTo(new Verdict.MayNot(new Acquisition.HeldBy("somebody")));
    }

    @Test
    void afterARevocationTheKeyMayBeTakenFromTheOldLeaderWhileItsRecordIsTheOneThatWasCounted() {
        var seen = withStandbys(ledBy("pg-test-2", 1, "5 pg-test-2"), 11);

        assertThat(mayTake(seen, 6, Optional.of(11L))).isEqualTo(new Verdict.MayTake());
        assertThat(mayTake(seen, 6, Optional.of(9L))).isEqualTo(new Verdict.MayNot(new Acquisition.OtherStandbys()));
    }

    @Test
    void aRevocationIsOvertakenByOtherStandbysAlsoWhenNobodyLeads() {
        var seen = withStandbys(nobodyLeadsAfter("5 pg-test-2"), 11);

        assertThat(mayTake(seen, 6, Optional.of(11L))).isEqualTo(new Verdict.MayTake());
        assertThat(mayTake(seen, 6, Optional.of(9L))).isEqualTo(new Verdict.MayNot(new Acquisition.OtherStandbys()));
    }

    @Test
    void whoHasTheKeyHasChangedTheRecordItself() {
        var seen = withStandbys(ledBy("pg-test-1", 1, "5 pg-test-1"), 11);

        assertThat(mayTake(seen, 6, Optional.of(9L))).isEqualTo(new Verdict.MayTake());
    }

    @Test
    void aRevocationOpensNoEpochThatIsOver() {
        var seen = withStandbys(ledBy("pg-test-2", 1, "6 pg-test-2"), 11);

        assertThat(mayTake(seen, 6, Optional.of(11L)))
                .isEqualTo(new Verdict.MayNot(new Acquisition.StaleEpoch(new Epoch(6))));
    }

    @Test
    void whoTookTheEpochTakesItAgainThoughItsOwnRecordStandsThereNow() {
        var seen = withStandbys(nobodyLeadsAfter("6 pg-test-1"), 15);

        assertThat(mayTake(seen, 6, Optional.of(11L))).isEqualTo(new Verdict.MayTake());
    }

    @Test
    void anUnreadableEpochLetsNobodyIn() {
        assertThat(mayTake(nobodyLeadsAfter("five"), 6))
                .isEqualTo(new Verdict.MayNot(new Acquisition.Unknown("cannot parse the epoch key")));
    }

    @Test
    void aKeepaliveIsRenewalWhileTheKeyHangsOnOurLease() {
        assertThat(renewal(ledBy("pg-test-1", 77, "5 pg-test-1"), 10))
                .isEqualTo(new Renewal.Renewed(Duration.ofSeconds(10)));
    }

    @Test
    void authorityIsLostWithTheLeaseTheKeyOrTheEpoch() {
        assertThat(renewal(ledBy("pg-test-1", 77, "5 pg-test-1"), 0)).isInstanceOf(Renewal.Lost.class);
        assertThat(renewal(nobodyLeadsAfter("5 pg-test-1"), 10))
                .isEqualTo(new Renewal.Lost("the leader key no longer exists"));
        assertThat(renewal(ledBy("pg-test-2", 78, "6 pg-test-2"), 10))
                .isEqualTo(new Renewal.Lost("the leader key is held by pg-test-2"));
        assertThat(renewal(ledBy("pg-test-1", 78, "5 pg-test-1"), 10))
                .isEqualTo(new Renewal.Lost("the leader key is attached to another lease of this instance"));
        assertThat(renewal(ledBy("pg-test-1", 77, "6 pg-test-2"), 10))
                .isEqualTo(new Renewal.Lost("epoch 6 was acquired by pg-test-2"));
    }

    @Test
    void theWatchSaysWhoHoldsTheKeyForWhichEpoch() {
        assertThat(LeadershipRule.observed(ledBy("pg-test-1", 77, "5 pg-test-1")))
                .isEqualTo(
                        new LeaderKey.Held("pg-test-1", new Epoch(5), 12, Optional.empty()).withAffirmedAt(AFFIRMED));
        assertThat(LeadershipRule.observed(nobodyLeadsAfter("5 pg-test-1")))
                .isEqualTo(new LeaderKey.Absent(
                        new Epoch(5), 12, Optional.empty(), AFFIRMED, Optional.empty(), Optional.of("pg-test-1")));
        assertThat(LeadershipRule.observed(nobodyLeads())).isEqualTo(new LeaderKey.Absent(Epoch.NONE, 12));
        assertThat(LeadershipRule.observed(nobodyLeadsAfter("-1 x"))).isInstanceOf(LeaderKey.Unknown.class);
    }

    @Test
    void nobodyLeadsBecauseHisNameWasWrittenIntoTheKey() {
        assertThat(LeadershipRule.observed(ledBy("pg-test-2", 0, "5 pg-test-1")))
                .isEqualTo(
                        new LeaderKey.Held("pg-test-1", new Epoch(5), 12, Optional.empty()).withAffirmedAt(AFFIRMED));
    }

    @Test
    void aRevocationWithoutARecordIgnoresPatronisValueAndWaitsForItsLeaderKey() {
        assertThat(mayTake(withStandbys(nobodyLeads(), 11), 6, Optional.of(0L))).isInstanceOf(Verdict.MayTake.class);
        assertThat(mayTake(withStandbys(ledBy("node1", 1, "4 pg-test-2"), 11), 6, Optional.of(0L)))
                .isInstanceOf(Verdict.MayNot.class);
    }

    @Test
    void theKeyMayBeTakenFromAStandbyLeaderButNotAfterAnotherPromotionHasBegun() {
        var claim = claim(Optional.of(new Epoch(5)), Epoch.NONE);

        assertThat(LeadershipRule.mayTake(ledBy("pg-test-2", 1, "5 pg-test-2"), "pg-test-1", new Epoch(7), claim))
                .isEqualTo(new Verdict.MayTake());
        assertThat(LeadershipRule.mayTake(nobodyLeadsAfter("6 pg-test-2"), "pg-test-1", new Epoch(7), claim))
                .isEqualTo(new Verdict.MayNot(new Acquisition.HeldBy("pg-test-2")));
    }

    @Test
    void anEtcdThatHasLostAnEpochGrantsNothing() {
        var claim = claim(Optional.empty(), new Epoch(5));

        assertThat(LeadershipRule.mayTake(nobodyLeads(), "pg-test-1", new Epoch(5), claim))
                .isEqualTo(new Verdict.MayNot(new Acquisition.StaleEpoch(Epoch.NONE)));
        assertThat(LeadershipRule.mayTake(nobodyLeadsAfter("4 pg-test-2"), "pg-test-1", new Epoch(5), claim))
                .isEqualTo(new Verdict.MayNot(new Acquisition.StaleEpoch(new Epoch(4))));
        assertThat(LeadershipRule.mayTake(nobodyLeadsAfter("5 pg-test-1"), "pg-test-1", new Epoch(5), claim))
                .isEqualTo(new Verdict.MayTake());
    }

    private static LeaderLease.Claim claim(Optional<Epoch> standbyEpoch, Epoch leastRecorded) {
        return new LeaderLease.Claim(
                Optional.empty(), Optional.empty(), Optional.empty(), false, standbyEpoch, leastRecorded);
    }

    private static Verdict mayTake(LeaderSnapshot seen, long epoch) {
        return mayTake(seen, epoch, Optional.empty());
    }

    private static Verdict mayTake(LeaderSnapshot seen, long epoch, Optional<Long> revokedAt) {
        return LeadershipRule.mayTake(seen, "pg-test-1", new Epoch(epoch), revokedAt);
    }

    private static LeaderSnapshot withStandbys(LeaderSnapshot seen, long revision) {
        return new LeaderSnapshot(
                seen.leader(),
                seen.epoch(),
                Optional.of(new Stored("whatever", revision, 0)),
                seen.revision(),
                Optional.empty());
    }

    private static Renewal renewal(LeaderSnapshot seen, long remainingSeconds) {
        return LeadershipRule.renewal(seen, "pg-test-1", OURS, remainingSeconds);
    }

    private static LeaderSnapshot nobodyLeads() {
        return new LeaderSnapshot(Optional.empty(), Optional.empty(), Optional.empty(), 12, Optional.empty());
    }

    private static LeaderSnapshot nobodyLeadsAfter(String epoch) {
        return new LeaderSnapshot(
                Optional.empty(), Optional.of(new Stored(epoch, AFFIRMED, 0)), Optional.empty(), 12, Optional.empty());
    }

    private static LeaderSnapshot ledBy(String instance, long leaseId, String epoch) {
        return new LeaderSnapshot(
                Optional.of(new Stored(instance, 10, leaseId)),
                Optional.of(new Stored(epoch, AFFIRMED, 0)),
                Optional.empty(),
                12,
                Optional.empty());
    }
}
