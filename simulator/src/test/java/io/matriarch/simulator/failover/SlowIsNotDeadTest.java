package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.sla.Disruptions;
import org.junit.jupiter.api.Test;

class SlowIsNotDeadTest {

    private static final Invariant RULE = Invariant.NO_FAILOVER_WITHOUT_A_FAULT;

    private static HistoryBuilder stalled() {
        var story = HistoryBuilder.ofAWholeCluster();
        story.checkers().allowNoFailover();
        return story.becomesWritable(A, 1, 1, 0)
                .begins(new Fault.FsyncStalled(Target.LEADER), A)
                .at(14);
    }

    @Test
    void aSuspicionIsAJournalEventAndNoFailover() {
        var story = stalled().suspects(A).keeps(RULE);
        assertThat(story.checkers().disruptions()).contains(new Disruptions(0, 0, 1));
    }

    @Test
    void aChangeOfPrimaryIsAViolation() {
        var story = stalled().failsOver(A, B, 2, 100);
        story.violates(RULE, "needless failover", "%s replaced %s".formatted(B, A));
        assertThat(story.checkers().disruptions().orElseThrow().leaderChanges()).isOne();
    }

    @Test
    void everyKilledProcessIsCounted() {
        var story = stalled()
                .happens(new TraceEvent.AgentEnded(B, "replaced"))
                .happens(new TraceEvent.ServerEnded(B, "killed"))
                .happens(new TraceEvent.DeadmanKilled(B));
        story.violates(RULE, "needless failover", "the agent of " + B);
        assertThat(story.checkers().disruptions()).contains(new Disruptions(0, 3, 0));
    }

    @Test
    void aTrialWithAFailureIsNotCounted() {
        var story = HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .failsOver(A, B, 2, 100)
                .keeps(RULE);
        assertThat(story.checkers().disruptions()).isEmpty();
    }
}
