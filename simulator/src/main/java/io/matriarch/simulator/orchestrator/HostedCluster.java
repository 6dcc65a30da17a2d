package io.matriarch.simulator.orchestrator;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import io.matriarch.orchestrator.cluster.ClusterActor;

/** Stands in for a shard: starts the cluster's actor, forwards messages to it, and watches it. */
final class HostedCluster extends AbstractBehavior<ClusterActor.Message> {

    /** Learns of the actor's start and failure. */
    interface Host {
        void started(ActorRef<ClusterActor.Message> cluster);

        /** The actor has failed. */
        void failed(Throwable cause);
    }

    private final ActorRef<ClusterActor.Message> cluster;
    private final Host host;

    private HostedCluster(
            ActorContext<ClusterActor.Message> context, Behavior<ClusterActor.Message> behavior, Host host) {
        super(context);
        this.host = host;
        this.cluster = context.spawn(behavior, "cluster");
        context.watch(cluster);
        host.started(cluster);
    }

    static Behavior<ClusterActor.Message> create(Behavior<ClusterActor.Message> behavior, Host host) {
        return Behaviors.setup(context -> new HostedCluster(context, behavior, host));
    }

    @Override
    public Receive<ClusterActor.Message> createReceive() {
        return newReceiveBuilder()
                .onAnyMessage(message -> {
                    cluster.tell(message);
                    return this;
                })
                .onSignal(ChildFailed.class, failed -> {
                    host.failed(failed.cause());
                    return Behaviors.stopped();
                })
                .onSignal(Terminated.class, ended -> Behaviors.stopped())
                .build();
    }
}
