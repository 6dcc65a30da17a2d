package io.matriarch.simulator.durability;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SynchronousSetsAreInheritedTest {

    private static final Invariant RULE = Invariant.LOSS_WITHIN_RPO;
    private static final StandbySet NEXT = StandbySet.of(List.of(A, C));
    private static final StandbyRecord OF_A = StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(B, C)));

    @Test
    void noticesALeaderThatOwesNothingThoughNobodySaidSo() {
        told(Optional.empty())
                .happens(recorded(StandbyRecord.settled(new Epoch(2), NEXT)))
                .violates(RULE, "which are not known to have every commit acknowledged in epoch 1");
    }

    @Test
    void whatIsSaidOfAnEarlierEpochIsNotEnough() {
        told(Optional.of(Epoch.NONE))
                .happens(recorded(StandbyRecord.settled(new Epoch(2), NEXT)))
                .violates(RULE, "not known to have every commit");
    }

    @Test
    void isContentWithFormerSetsOrWithTheWordThatNothingIsOwed() {
        told(Optional.empty())
                .happens(recorded(StandbyRecord.succeeding(Optional.of(OF_A), new Epoch(2), NEXT)))
                .keeps(RULE);
        told(Optional.of(new Epoch(1)))
                .happens(recorded(StandbyRecord.settled(new Epoch(2), NEXT)))
                .keeps(RULE);
    }

    /** A has counted others, and B is told to lead. */
    private static HistoryBuilder told(Optional<Epoch> held) {
        var quorum = new Assignment.Quorum(NEXT, Optional.empty(), held, Optional.empty());
        return HistoryBuilder.inQuorumMode()
                .happens(new TraceEvent.EpochRecorded(new Epoch(1), A.value(), 8))
                .happens(recorded(OF_A))
                .tells(
                        B,
                        new ToAgent.Assign(new Assignment.Lead(
                                new Epoch(2), false, Optional.empty(), Optional.empty(), Optional.of(quorum))))
                .happens(new TraceEvent.EpochRecorded(new Epoch(2), B.value(), 9));
    }

    private static TraceEvent recorded(StandbyRecord record) {
        return new TraceEvent.StandbysRecorded(record, 9);
    }
}
