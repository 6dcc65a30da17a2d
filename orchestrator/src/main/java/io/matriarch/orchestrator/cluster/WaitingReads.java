package io.matriarch.orchestrator.cluster;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.TypedActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.matriarch.orchestrator.cluster.ClusterActor.Message;

/**
 * Limits the reads that wait for the journal; further ones time out. Akka 2.8 unstashes recursively, so about 1,100
 * waiting messages overflow the stack and end the JVM. A smaller stash would also drop messages from agents and etcd,
 * which are not repeated.
 */
final class WaitingReads extends BehaviorInterceptor<Message, Message> {

    static final int LIMIT = 256;

    private int waiting;

    WaitingReads() {
        super(Message.class);
    }

    @Override
    public Behavior<Message> aroundReceive(
            TypedActorContext<Message> context, Message message, ReceiveTarget<Message> target) {
        if (message instanceof ClusterActor.GetView) {
            if (waiting == LIMIT) {
                return Behaviors.same();
            }
            waiting++;
        }
        return target.apply(context, message);
    }

    void answered() {
        waiting = Math.max(0, waiting - 1);
    }

    /** A restart may have discarded the stash. */
    void reset() {
        waiting = 0;
    }
}
