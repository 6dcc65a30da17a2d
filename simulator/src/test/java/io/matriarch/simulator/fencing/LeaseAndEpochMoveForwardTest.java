package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class LeaseAndEpochMoveForwardTest {

    private static final Invariant RULE = Invariant.LEASE_AND_EPOCH_MOVE_FORWARD;

    @Test
    void noticesAKeyTakenFromWhoHoldsIt() {
        HistoryBuilder.ofAWholeCluster().takesKey(B, 2).violates(RULE, "while pg-test-1 was primary");
    }

    @Test
    void noticesAnEpochUsedTwice() {
        HistoryBuilder.ofAWholeCluster().losesKey(A).takesKey(B, 1).violates(RULE, "epoch 1");
    }

    @Test
    void noticesAnEpochBelowTheRecord() {
        HistoryBuilder.ofAWholeCluster()
                .losesKey(A)
                .happens(new TraceEvent.EpochRecorded(new Epoch(5), "pg-test-3", 20))
                .takesKey(B, 4)
                .violates(RULE, "is already recorded");
    }

    @Test
    void noticesAChangeInAnEpochThatIsOnRecordAlready() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.EpochRecorded(new Epoch(5), "pg-test-3", 20))
                .decides(5, A, B)
                .violates(RULE, "is assigned in epoch 5, but epoch 5 is already recorded");
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.EpochRecorded(new Epoch(5), "pg-test-3", 20))
                .decides(6, A, B)
                .keeps(RULE);
    }

    @Test
    void noticesTwoChangesInOneEpoch() {
        HistoryBuilder.ofAWholeCluster()
                .decides(2, A, B)
                .decides(2, A, HistoryBuilder.C)
                .violates(RULE, "the journal is at epoch 2");
    }

    @Test
    void noticesWhoWouldOverlookAChange() {
        HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.ChangeOverlooked("/pg/pg-test/leader", "/pg/pg-test/history"))
                .violates(RULE, "leader would succeed even if /pg/pg-test/history had changed");
    }

    @Test
    void letsTheHolderTakeItAgainAndOthersInALaterEpoch() {
        HistoryBuilder.ofAWholeCluster()
                .losesKey(A)
                .takesKey(A, 1)
                .losesKey(A)
                .takesKey(B, 2)
                .keeps(RULE);
    }
}
