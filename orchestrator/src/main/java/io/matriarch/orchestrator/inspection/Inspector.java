package io.matriarch.orchestrator.inspection;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.inspection.Inspection;
import java.util.concurrent.CompletionStage;

/** Asks members' hosts. No actor takes part, and no connection that a failover needs. */
public interface Inspector {

    /** Does not block, and completes within 15 s. */
    <A> CompletionStage<Inspected<A>> ask(ClusterView cluster, InstanceId member, Inspection<A> inspection);
}
