/**
 * One persistent actor for each PostgreSQL cluster: it stores what the core decides and passes the result to the node
 * supervisors. It knows neither SSH nor HTTP. Start with ClusterActor, then Reconciler.
 */
@NullMarked
package io.matriarch.orchestrator.cluster;

import org.jspecify.annotations.NullMarked;
