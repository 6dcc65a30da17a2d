package io.matriarch.simulator.durability;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class ClonesAreTheLastResortTest {

    private static final Invariant RULE = Invariant.NO_FLAPPING;
    private static final Upstream LEADER = new Upstream("pg-test-1", new NodeAddress("10.0.0.1"), 5432);
    private static final ServerWork COPY = new ServerWork.Clone(LEADER, LEADER);
    private static final ServerWork REWIND = new ServerWork.Rewind(LEADER);

    @Test
    void noticesACopyWhereARewindWasNotTried() {
        stopped().works(B, 1, COPY).violates(RULE, "pg-test-2 is cloned again");
    }

    @Test
    void letsTheFirstCopyBeMade() {
        HistoryBuilder.begin().works(B, 1, COPY).keeps(RULE);
    }

    @Test
    void letsACopyReplaceDataThatIsLost() {
        stopped()
                .begins(new Fault.DataLost(Target.STANDBY), B)
                .works(B, 1, COPY)
                .keeps(RULE);
    }

    @Test
    void letsACopyReplaceWhatARewindHasLeft() {
        stopped()
                .works(B, 1, REWIND)
                .happens(new TraceEvent.WorkEnded(B, REWIND, new WorkResult.Plain(new Outcome.Failed("no room"))))
                .works(B, 1, COPY)
                .keeps(RULE);
        stopped()
                .works(B, 1, REWIND)
                .happens(new TraceEvent.AgentEnded(B, "killed"))
                .works(B, 1, COPY)
                .keeps(RULE);
    }

    @Test
    void letsACopyBringWalThatTheLeaderHasRemoved() {
        stopped().happens(walIsGone()).works(B, 1, COPY).keeps(RULE);
    }

    @Test
    void whatWasWrongBeforeItStreamedAgainIsNoReason() {
        stopped()
                .happens(walIsGone())
                .streams(B, A)
                .at(20)
                .happens(new TraceEvent.StreamingEnded(B, "stopped"))
                .works(B, 1, COPY)
                .violates(RULE, "before a cheaper repair was tried");
    }

    @Test
    void letsAServerThatEndsAgainAndAgainBeCopied() {
        var story = stopped();
        for (var times = 0; times < 3; times++) {
            story.happens(new TraceEvent.ServerEnded(B, "panic"));
        }
        story.works(B, 1, COPY).keeps(RULE);
    }

    @Test
    void letsAnOperatorWantIt() {
        var story = stopped();
        story.persists(new InstanceTaskStarted(story.operation(), B, TaskKind.REINIT, story.now()))
                .works(B, 1, COPY)
                .keeps(RULE);
    }

    private static HistoryBuilder stopped() {
        return HistoryBuilder.ofAWholeCluster().happens(new TraceEvent.StreamingEnded(B, "stopped"));
    }

    private static TraceEvent walIsGone() {
        return new TraceEvent.WorkEnded(
                B, new ServerWork.CheckFit(LEADER), new WorkResult.Fitted(new Fit.WalRemoved("it is gone")));
    }
}
