package io.matriarch.simulator.fault;

import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.PatroniTags;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * The settings of synchronous replication in a trial.
 *
 * @param preferred how many instances, the first ones, have {@code sync_priority} 2
 * @param failoverDelay {@code pg_failover_delay}, in whole seconds
 */
public record SyncLayout(SyncPolicy policy, int preferred, Duration failoverDelay) {

    /** Nothing is declared beside {@code pg_rpo}. */
    public static final SyncLayout DEFAULT = new SyncLayout(SyncPolicy.DEFAULT, 0, Duration.ZERO);

    /** What a cluster without {@code pg_rpo} gets. */
    public static SyncLayout withoutRpo(Duration rto) {
        return new SyncLayout(new SyncPolicy(false, Optional.empty()), 0, Duration.ofSeconds(rto.toSeconds() / 10));
    }

    /** Never the default. Two instances are never strict, and the node count can exceed the number of standbys. */
    public static SyncLayout draw(RandomGenerator random, int nodes) {
        var strict = nodes > 2 && random.nextInt(3) == 0;
        var count = strict || random.nextBoolean() ? Optional.of(1 + random.nextInt(nodes)) : Optional.<Integer>empty();
        return new SyncLayout(
                new SyncPolicy(strict, count),
                count.isPresent() && random.nextBoolean() ? random.nextInt(nodes) : 0,
                Duration.ZERO);
    }

    /** {@code settings} with these. */
    public ClusterSettings declaredIn(ClusterSettings settings) {
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        if (failoverDelay.isPositive()) {
            named.put(NamedSetting.FAILOVER_DELAY.key(), failoverDelay.toSeconds() + "s");
        }
        return policy.declaredIn(settings.withNamed(named));
    }

    /** {@code instance} with its priority. */
    public InstanceSpec tag(InstanceSpec instance) {
        if (instance.id().seq() > preferred) {
            return instance;
        }
        var old = instance.patroni();
        var tags = new PatroniTags(
                old.nofailover(),
                old.noloadbalance(),
                old.nosync(),
                old.clonefrom(),
                old.replicatefrom(),
                old.priority(),
                Optional.of(new TreeMap<>(Map.of("sync_priority", "2"))),
                Optional.empty());
        return new InstanceSpec(instance.id(), instance.address(), instance.role())
                .withTags(Optional.of(new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT, Optional.of(tags))));
    }
}
