/**
 * Distributes the cluster actors over the orchestrators and delivers requests to them. It decides nothing about a
 * cluster. Start with ShardedClusters.
 */
@NullMarked
package io.matriarch.orchestrator.sharding;

import org.jspecify.annotations.NullMarked;
