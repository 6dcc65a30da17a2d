package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent.StandbysRecorded;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import org.junit.jupiter.api.Test;

class EligibleStandbyIsPromotedTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    /** Two faults, so that no other bound applies; then nothing new for as long as {@code pg_rto}. */
    private static HistoryBuilder twoFaults(Fault first, Fault second) {
        return HistoryBuilder.ofAWholeCluster()
                .at(11)
                .acknowledges(A, 1, 100)
                .begins(first, A)
                .begins(second, A);
    }

    private static HistoryBuilder ofTheLeader() {
        return twoFaults(new Fault.ConnectionsExhausted(Target.LEADER), new Fault.CutFromPeers(Target.LEADER));
    }

    @Test
    void noticesThatNobodyLeadsAlthoughAStandbyCould() {
        ofTheLeader()
                .hearsStandby(B, 100)
                .at(42)
                .hearsStandby(C, 100)
                .violates(RULE, "pg-test-2 is eligible for promotion");
    }

    @Test
    void waitsAsLongAsAnOutageMayLast() {
        ofTheLeader().hearsStandby(B, 100).at(40).hearsStandby(C, 100).keeps(RULE);
    }

    @Test
    void isContentWithWritesWhoeverTakesThem() {
        ofTheLeader()
                .hearsStandby(B, 100)
                .at(39)
                .acknowledges(B, 2, 100)
                .at(42)
                .hearsStandby(C, 100)
                .keeps(RULE);
    }

    @Test
    void countsFromWhatWentWrongLast() {
        ofTheLeader()
                .hearsStandby(B, 100)
                .at(20)
                .begins(new Fault.DeadmanKilled(Target.LEADER), A)
                .at(42)
                .hearsStandby(C, 100)
                .keeps(RULE);
    }

    @Test
    void asksNobodyToLeadWhoLacksTooMuch() {
        ofTheLeader()
                .hearsPrimary(A, 1, 5_000_000)
                .hearsStandby(B, 100)
                .at(30)
                .hearsPrimary(A, 1, 5_000_000)
                .at(42)
                .hearsStandby(C, 100)
                .keeps(RULE);
    }

    @Test
    void asksNobodyToLeadWhileEtcdIsAway() {
        twoFaults(new Fault.ConnectionsExhausted(Target.LEADER), new Fault.EtcdFrozen())
                .hearsStandby(B, 100)
                .at(42)
                .hearsStandby(C, 100)
                .keeps(RULE);
    }

    @Test
    void noticesThatTheOldLeaderCouldLeadAgain() {
        HistoryBuilder.ofAWholeCluster()
                .at(11)
                .acknowledges(A, 1, 100)
                .begins(new Fault.CutFromEtcd(Target.CANDIDATE), B)
                .begins(new Fault.ReplicationBroken(Target.STANDBY), C)
                .at(42)
                .hearsStandby(C, 100)
                .violates(RULE, "pg-test-1 is eligible for promotion");
    }

    @Test
    void noticesThatOneThatWaitsForItsDiskKeepsTheKey() {
        twoFaults(new Fault.CutFromPeers(Target.LEADER), new Fault.FsyncStalled(Target.LEADER))
                .hearsStandby(B, 100)
                .at(42)
                .hearsStandby(C, 100)
                .violates(RULE, "is eligible for promotion");
    }

    @Test
    void asksNobodyToLeadAfterOneThatMayHaveWaitedForNobody() {
        afterOneThatWaitedFor(StandbySet.of(List.of(B, C))).violates(RULE, "is eligible for promotion");
        afterOneThatWaitedFor(StandbySet.NONE).keeps(RULE);
    }

    private static HistoryBuilder afterOneThatWaitedFor(StandbySet standbys) {
        return HistoryBuilder.inQuorumMode()
                .happens(new StandbysRecorded(StandbyRecord.settled(new Epoch(1), standbys), 7))
                .at(11)
                .acknowledges(A, 1, 100)
                .begins(new Fault.ConnectionsExhausted(Target.LEADER), A)
                .begins(new Fault.CutFromPeers(Target.LEADER), A)
                .hearsStandby(B, 100)
                .hearsStandby(C, 100)
                .at(42)
                .hearsStandby(C, 100);
    }
}
