package io.matriarch.simulator.journal;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class EtcdEvidenceIsCurrentTest {

    private static final Invariant RULE = Invariant.NO_FAILOVER_WITHOUT_A_FAULT;
    private static final Evidence HELD = new Evidence.LeaderKeyHeld("pg-test-1", 7, VirtualTime.START);

    @Test
    void noticesAWordThatEtcdCannotHaveGiven() {
        withoutEtcd()
                .at(25)
                .decides(2, A, B, HELD)
                .violates(RULE, "etcd has not answered for 8 s, but the evidence cites it");
    }

    @Test
    void whatItSaidBeforeItWasMissedIsQuoted() {
        withoutEtcd().at(15).decides(2, A, B, HELD).keeps(RULE);
        withoutEtcd().at(25).ends().at(26).decides(2, A, B, HELD).keeps(RULE);
    }

    @Test
    void thatItSaysNothingMayBeSaid() {
        var unknown = new Evidence.LeaderKeyUnknown(Duration.ofSeconds(10), VirtualTime.START);
        withoutEtcd().at(25).decides(2, A, B, unknown).keeps(RULE);
    }

    @Test
    void noticesThatItIsSaidToBeSilentWhileItAnswers() {
        var unknown = new Evidence.LeaderKeyUnknown(Duration.ZERO, VirtualTime.START);
        HistoryBuilder.ofAWholeCluster()
                .at(12)
                .begins(new Fault.PostmasterKilled(Target.LEADER), A)
                .decides(2, A, B, unknown)
                .violates(Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO, "etcd is reachable, but the evidence says otherwise");
        withoutEtcd().at(20).ends().at(21).decides(2, A, B, unknown).keeps(Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO);
    }

    private static HistoryBuilder withoutEtcd() {
        return HistoryBuilder.ofAWholeCluster().at(12).begins(new Fault.EtcdFrozen());
    }
}
