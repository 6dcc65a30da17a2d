package io.matriarch.simulator.durability;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WalIsKeptTest {

    private static final Invariant RULE = Invariant.CONVERGES_AFTER_HEALING;

    private static HistoryBuilder promoted(InstanceId instance) {
        return HistoryBuilder.ofAWholeCluster()
                .ceases(A)
                .happens(new TraceEvent.BecameWritable(instance, new Timeline(2), new Timeline(1), new Lsn(100)));
    }

    private static TraceEvent keepsFor(String... slots) {
        return new TraceEvent.WalKept(B, List.of(slots));
    }

    @Test
    void noticesALeaderThatKeepsNoWalForOthers() {
        promoted(B).at(16).streams(A, B).violates(RULE, "pg-test-2 has accepted writes for 5 s");
    }

    @Test
    void noticesALeaderThatForgetsOne() {
        promoted(B).happens(keepsFor("pg_test_1")).at(16).streams(A, B).violates(RULE, "for every other member");
    }

    @Test
    void isContentWhenItDoesSoSoon() {
        promoted(B)
                .at(12)
                .happens(keepsFor("pg_test_1", "pg_test_3"))
                .at(16)
                .streams(A, B)
                .keeps(RULE);
    }

    @Test
    void saysNothingOfOneThatIsDisturbed() {
        promoted(B)
                .begins(new Fault.ConnectionsExhausted(Target.LEADER), B)
                .at(16)
                .streams(A, B)
                .keeps(RULE);
    }

    @Test
    void waitsForTheAgentOfOneThatHasNone() {
        var story = promoted(B).happens(new TraceEvent.AgentEnded(B, "killed"));
        story.at(16).streams(A, B).keeps(RULE);
        story.happens(new TraceEvent.AgentStarted(B)).at(22).streams(C, B).violates(RULE, "for every other member");
    }

    @Test
    void saysNothingOfOneThatAcceptsWritesNoMore() {
        promoted(B).at(12).ceases(B).at(16).streams(A, B).keeps(RULE);
    }

    @Test
    void asksAgainAfterARestartButNotAfterAThaw() {
        var frozen = new TraceEvent.CeasedToBeWritable(B, TraceEvent.CeasedToBeWritable.FROZEN);
        var writable = new TraceEvent.BecameWritable(B, new Timeline(2), new Timeline(1), new Lsn(100));
        var story = promoted(B).happens(keepsFor("pg_test_1", "pg_test_3"));

        story.happens(frozen).happens(writable).at(16).streams(A, B).keeps(RULE);
        story.happens(frozen)
                .happens(new TraceEvent.ServerEnded(B, "killed"))
                .happens(writable)
                .at(22)
                .streams(C, B)
                .violates(RULE, "for every other member");
    }

    @Test
    void waitsOnlyForTheEndOfAHandsOffPause() {
        var story = promoted(B);
        story.persists(new ClusterPaused(story.now(), Optional.of(true)))
                .at(16)
                .streams(A, B)
                .keeps(RULE);
        story.persists(new ClusterResumed(story.now())).at(22).streams(C, B).violates(RULE, "for every other member");
        promoted(B)
                .persists(new ClusterPaused(story.now()))
                .at(16)
                .streams(A, B)
                .violates(RULE, "for every other member");
    }
}
