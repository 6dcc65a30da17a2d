package io.matriarch.simulator.durability;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EndOfWalMatchesDiskTest {

    private static final Invariant RULE = Invariant.LOSS_WITHIN_RPO;

    @Test
    void isContentWithWhatWasFound() {
        found(500).hearsCrashed(A, 500).keeps(RULE);
    }

    @Test
    void noticesThatLessIsSaid() {
        found(500).hearsCrashed(A, 400).violates(RULE, "differs from the WAL on its disk");
    }

    private static HistoryBuilder found(long end) {
        return HistoryBuilder.ofAWholeCluster()
                .happens(new TraceEvent.WorkEnded(
                        A, new ServerWork.FindEndOfWal(), new WorkResult.EndOfWal(Optional.of(new Lsn(end)))));
    }
}
