package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.history.TraceEvent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the key may be taken from a leader that holds it. */
class StandbyDetachmentsTest {

    private static final Invariant RULE = Invariant.LEASE_AND_EPOCH_MOVE_FORWARD;
    private static final StandbySet BOTH = StandbySet.of(List.of(B, C));

    @Test
    void letsTheKeyBeTakenOnceEnoughStandbysHavePledgedAndStreamNoMore() {
        counting(StandbyRecord.settled(new Epoch(1), BOTH))
                .pledges(B, 2)
                .pledges(C, 2)
                .happens(ended(B))
                .happens(ended(C))
                .takesKey(B, 2)
                .keeps(RULE);
    }

    @Test
    void noticesAPledgeThatIsNotOnDisk() {
        counting(StandbyRecord.settled(new Epoch(1), BOTH))
                .pledges(B, 2)
                .happens(ended(B))
                .happens(ended(C))
                .takesKey(B, 2)
                .violates(RULE, "while pg-test-1 was primary", "of which only 1 are detached");
    }

    @Test
    void noticesAStandbyThatPledgedAndStillStreams() {
        detachedAndStreaming("pg-test-3@1").violates(RULE, "of which only 1 are detached");
    }

    @Test
    void whoStreamsUnderTheNameOfALaterEpochIsNotCounted() {
        detachedAndStreaming("pg-test-3@2").keeps(RULE);
    }

    private static HistoryBuilder detachedAndStreaming(String name) {
        return counting(StandbyRecord.settled(new Epoch(1), BOTH))
                .pledges(B, 2)
                .pledges(C, 2)
                .happens(ended(B))
                .happens(ended(C))
                .streams(C, A, name)
                .takesKey(B, 2);
    }

    @Test
    void asksForEverySetThatMayBeInForce() {
        counting(StandbyRecord.settled(new Epoch(1), BOTH).towards(StandbySet.of(List.of(B)), A))
                .pledges(B, 2)
                .happens(ended(B))
                .takesKey(B, 2)
                .violates(RULE, "any 1 of pg-test-2, pg-test-3");
    }

    @Test
    void noticesALeaderThatWaitsForNobody() {
        counting(StandbyRecord.settled(new Epoch(1), StandbySet.NONE))
                .pledges(B, 2)
                .pledges(C, 2)
                .happens(ended(B))
                .happens(ended(C))
                .takesKey(B, 2)
                .violates(RULE, "while pg-test-1 was primary");
    }

    /** The record is that of the leader before it, and nobody can be taken away from this one. */
    @Test
    void noticesALeaderThatHasRecordedNobody() {
        counting(StandbyRecord.settled(new Epoch(1), BOTH))
                .losesKey(A)
                .takesKey(A, 2)
                .pledges(B, 3)
                .pledges(C, 3)
                .happens(ended(B))
                .happens(ended(C))
                .takesKey(B, 3)
                .violates(RULE, "it has no synchronous standbys");
    }

    private static HistoryBuilder counting(StandbyRecord record) {
        return HistoryBuilder.ofAWholeCluster().happens(new TraceEvent.StandbysRecorded(record, 9));
    }

    private static TraceEvent ended(InstanceId standby) {
        return new TraceEvent.StreamingEnded(standby, "it was detached");
    }
}
