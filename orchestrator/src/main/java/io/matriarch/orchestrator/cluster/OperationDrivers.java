package io.matriarch.orchestrator.cluster;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Reaction;
import io.matriarch.core.etcd.EtcdMoveDriver;
import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.site.SiteMessenger;
import io.matriarch.protocol.event.ClusterEvent;
import java.util.Optional;
import java.util.function.Consumer;

/** The operations of one cluster whose steps need a call outside: to its hosts, its other site or etcd. */
final class OperationDrivers {

    private final HandoverDriver handovers;
    private final EtcdMoveDriver etcdMoves;
    private final SiteMessenger courier;

    /** @param inActor runs a step on the actor's thread */
    OperationDrivers(ClusterDependencies dependencies, SiteMessenger.Clusters others, Consumer<Runnable> inActor) {
        handovers = new HandoverDriver(dependencies.handovers(), inActor);
        etcdMoves = new EtcdMoveDriver(inActor);
        courier = new SiteMessenger(others, inActor);
    }

    /** Present if it replaces all other reactions. */
    Optional<Reaction> react(DecisionContext decision) {
        return courier.react(decision)
                .or(() -> handovers.react(decision.state(), decision.observed(), decision.now(), decision.ids()));
    }

    Optional<ClusterEvent> advanceEtcdMove(DecisionContext decision, LeaderWatch.Subscription etcd) {
        return etcdMoves.react(decision, etcd);
    }

    boolean isIdle() {
        return courier.isIdle();
    }
}
