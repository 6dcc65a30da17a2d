package io.matriarch.orchestrator.sharding;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.cluster.sharding.ShardCoordinator;
import java.util.Comparator;
import java.util.HashMap;
import scala.collection.immutable.IndexedSeq;
import scala.collection.immutable.Map;
import scala.collection.immutable.Set;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Akka's allocation, which evens out the number of shards, with another choice of those that move. Names that differ in their digits hash to
 * neighboring shards, so a run of shards can hold most of a fleet, while every second one holds half of it. The hash itself has to stay:
 * shards remember their entities, and orchestrators of two versions run side by side. The interface is internal to Akka; no public one passes on the actor system.
 */
final class InterleavedShards implements ShardCoordinator.ActorSystemDependentAllocationStrategy {

    /** Even numbers first, of those the multiples of four, and so on. */
    static final Comparator<String> ORDER =
            Comparator.comparing(shard -> Integer.reverse(Integer.parseInt(shard)), Integer::compareUnsigned);

    /** Of 32, in one round of 10 s. */
    private static final int MOVED_AT_ONCE = 4;

    private final ShardCoordinator.ShardAllocationStrategy leastShards =
            ShardCoordinator.leastShardAllocationStrategy(MOVED_AT_ONCE, 1);

    @Override
    public void start(ActorSystem system) {
        ((ShardCoordinator.ActorSystemDependentAllocationStrategy) leastShards).start(system);
    }

    @Override
    public Future<ActorRef> allocateShard(
            ActorRef requester, String shard, Map<ActorRef, IndexedSeq<String>> allocated) {
        return leastShards.allocateShard(requester, shard, allocated);
    }

    /** Akka moves the first shards of a region. */
    @Override
    public Future<Set<String>> rebalance(Map<ActorRef, IndexedSeq<String>> allocated, Set<String> moving) {
        var ordered = new HashMap<ActorRef, IndexedSeq<String>>();
        CollectionConverters.asJava(allocated)
                .forEach((region, shards) -> ordered.put(
                        region,
                        CollectionConverters.asScala(CollectionConverters.asJava(shards).stream()
                                        .sorted(ORDER)
                                        .toList())
                                .toIndexedSeq()));
        return leastShards.rebalance(Map.from(CollectionConverters.asScala(ordered)), moving);
    }
}
