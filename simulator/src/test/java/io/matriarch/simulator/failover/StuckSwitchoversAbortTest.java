package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StuckSwitchoversAbortTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;
    private static final OperationId SWITCHOVER = new OperationId("op-3");

    /** B is to lead next, and A writes its checkpoint. */
    private static HistoryBuilder ordered() {
        return HistoryBuilder.ofAWholeCluster().at(12).switchesOver(2, A, B);
    }

    private static HistoryBuilder prepared(HistoryBuilder story) {
        return story.persists(new SwitchoverPrepared(SWITCHOVER, A, story.now()));
    }

    @Test
    void noticesACheckpointThatIsAwaitedOfADeadLeader() {
        ordered()
                .ceases(A)
                .at(30)
                .pledges(B, 1)
                .violates(RULE, "pg-test-1 can no longer complete the switchover to pg-test-2");
        ordered().at(30).pledges(B, 1).keeps(RULE);
    }

    @Test
    void noticesALeaderThatStopsForOneWhoIsGone() {
        var gone = ordered().happens(new TraceEvent.StreamingEnded(B, "the host crashed"));
        prepared(gone.at(20)).violates(RULE, "is demoted for a switchover to pg-test-2, which is not streaming");
        prepared(ordered().at(20)).keeps(RULE);
    }

    @Test
    void noticesALeaderThatIsWaitedForThoughItsLeaseIsOver() {
        prepared(ordered().at(13)).losesKey(A).at(19).pledges(B, 1).violates(RULE, "but it was not aborted");
        prepared(ordered().at(13)).at(19).pledges(B, 1).keeps(RULE);
    }

    @Test
    void noticesALeaderThatDoesNotStopAndIsWaitedFor() {
        prepared(ordered().at(13)).at(40).pledges(B, 1).violates(RULE, "but it was not aborted");
    }

    @Test
    void noticesALeaderThatHasStoppedAndIsNotBelieved() {
        var stopped = HistoryBuilder.server(ServerState.STOPPED, Optional.empty(), 100);
        var waits = prepared(ordered().at(13)).hears(A, 2, stopped);
        waits.at(16).pledges(B, 1).violates(RULE, "has reported that it stopped for pg-test-2");
        var believed = prepared(ordered().at(13)).hears(A, 2, stopped);
        believed.persists(new SwitchoverLeaderStopped(SWITCHOVER, A, new Lsn(100), believed.now()))
                .at(16)
                .pledges(B, 1)
                .keeps(RULE);
    }

    @Test
    void isContentOnceItIsGivenUp() {
        var story = prepared(ordered().at(13));
        story.persists(new SwitchoverAbandoned(SWITCHOVER, new Epoch(2), "the leader did not stop", story.now()))
                .at(60)
                .pledges(B, 1)
                .keeps(RULE);
    }

    @Test
    void isNotAskedWhereNobodyCouldWriteItDown() {
        prepared(ordered().begins(new Fault.JournalDown()).at(13))
                .at(40)
                .pledges(B, 1)
                .keeps(RULE);
        prepared(ordered().begins(new Fault.HostCrashed(Target.STANDBY), B).at(13))
                .at(40)
                .pledges(B, 1)
                .violates(RULE, "but it was not aborted");
    }
}
