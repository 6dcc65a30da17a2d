/**
 * The two orchestrators of a trial, which run the production cluster actor through crashes, takeovers and split brain.
 * Cluster sharding is modelled, not run. Open Orchestrators first.
 */
@NullMarked
package io.matriarch.simulator.orchestrator;

import org.jspecify.annotations.NullMarked;
