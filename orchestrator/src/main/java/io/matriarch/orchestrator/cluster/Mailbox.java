package io.matriarch.orchestrator.cluster;

import akka.actor.typed.ActorRef;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;

/**
 * Turns callbacks from other threads into messages to a {@link ClusterActor}. Each message names the incarnation of the
 * actor, so that the actor can drop those that were sent before its last recovery.
 */
record Mailbox(ActorRef<ClusterActor.Message> actor, long incarnation) {

    /** Supervisors send straight to the actor, because a message adapter would add a step to each message. */
    IdleWatch idleWatch(ClusterDependencies dependencies) {
        return new IdleWatch(
                (nodeEvent, number) -> actor.tell(new ClusterActor.FromNode(
                        nodeEvent, number, incarnation, dependencies.ticker().nanos())),
                () -> actor.tell(ClusterActor.Tick.TICK));
    }

    void keySeen(LeaderKey key) {
        actor.tell(new ClusterActor.KeySeen(key, incarnation));
    }

    void journalAnswered(JournalCheck.Head head) {
        actor.tell(new ClusterActor.JournalAnswered(head, incarnation));
    }

    /** Has the actor run {@code step} and then react. */
    void run(Runnable step) {
        actor.tell(new ClusterActor.CallCompleted(step, incarnation));
    }
}
