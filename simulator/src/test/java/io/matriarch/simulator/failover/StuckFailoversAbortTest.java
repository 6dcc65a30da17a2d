package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import org.junit.jupiter.api.Test;

class StuckFailoversAbortTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    private static HistoryBuilder decided() {
        return HistoryBuilder.ofAWholeCluster()
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .at(20)
                .suspects(A)
                .losesKey(A)
                .decides(2, A, B);
    }

    @Test
    void noticesACandidateThatIsWaitedForWithoutEnd() {
        decided().at(46).streams(B, A).violates(RULE, "candidate pg-test-2 has not acquired the leader key");
    }

    @Test
    void letsACandidateBeGivenUp() {
        var story = decided().at(30);
        story.persists(new FailoverAbandoned(story.operation(), new Epoch(2), B, "it did not lead", story.now()))
                .at(60)
                .streams(B, A)
                .keeps(RULE);
    }

    @Test
    void theRemovalOfTheClusterEndsAFailover() {
        removedAt(30).keeps(RULE);
    }

    @Test
    void noticesAFailoverThatWasOverdueBeforeTheRemoval() {
        removedAt(46).violates(RULE, "candidate pg-test-2 has not acquired the leader key");
    }

    private static HistoryBuilder removedAt(double seconds) {
        var story = decided().at(seconds);
        return story.persists(new ClusterRemovalStarted(story.operation(), true, story.now()))
                .at(60)
                .heals();
    }

    @Test
    void letsACandidateThatHoldsTheKeyTakeItsTime() {
        decided().at(25).takesKey(B, 2).at(60).streams(B, A).keeps(RULE);
    }

    @Test
    void noticesALeaderThatIsBackAndReplacedAllTheSame() {
        crashed()
                .hearsPrimary(A, 1, 100)
                .at(25)
                .hearsPrimary(A, 1, 100)
                .violates(RULE, "pg-test-1 has reported that it accepts writes again");
        crashed().hearsPrimary(A, 1, 100).at(25).hearsCrashed(A, 100).keeps(RULE);
    }

    /** It holds the leader key. */
    private static HistoryBuilder crashed() {
        return HistoryBuilder.ofAWholeCluster()
                .at(20)
                .suspects(A)
                .decides(2, A, B)
                .at(21);
    }

    @Test
    void doesNotAskWhileEtcdIsGone() {
        decided().begins(new Fault.EtcdFrozen()).at(60).streams(B, A).keeps(RULE);
    }
}
