package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import org.junit.jupiter.api.Test;

class FullDiskCausesSwitchoverTest {

    /** The first leader leads since the first second. */
    private static final int COOLED_DOWN = 310;

    private static HistoryBuilder littleFreeSpaceAt(double seconds, InstanceId... on) {
        return HistoryBuilder.ofAWholeCluster().at(seconds).begins(new Fault.DiskRunsFull(Target.ALL), on);
    }

    @Test
    void aLeaderThatHasLedForLongHandsOver() {
        littleFreeSpaceAt(COOLED_DOWN, A)
                .at(COOLED_DOWN + 1)
                .switchesOver(2, A, B)
                .keeps(Invariant.NO_FLAPPING);
        littleFreeSpaceAt(COOLED_DOWN, A)
                .at(COOLED_DOWN + 20)
                .ends()
                .violates(Invariant.NO_OPERATION_STUCK, "pg-test-1 remains primary although its disk is almost full");
    }

    @Test
    void oneThatHasNotLedForLongLeadsOn() {
        littleFreeSpaceAt(100, A).at(200).ends().keeps(Invariant.NO_OPERATION_STUCK);
        littleFreeSpaceAt(100, A)
                .at(101)
                .switchesOver(2, A, B)
                .violates(Invariant.NO_FLAPPING, "after only 100 s as primary");
    }

    @Test
    void nobodyTakesOverWhoseDiskIsNoBetter() {
        littleFreeSpaceAt(COOLED_DOWN, A, B)
                .at(COOLED_DOWN + 11)
                .switchesOver(2, A, B)
                .violates(Invariant.THE_BEST_IS_PROMOTED, "to pg-test-2, which is also low on disk space");
    }
}
