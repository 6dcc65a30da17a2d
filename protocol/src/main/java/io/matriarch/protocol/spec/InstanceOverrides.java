package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings that one instance overrides. An absent component is the cluster's.
 *
 * @param parameters all of its declared PostgreSQL parameters except {@link #SHARED} ({@code pg_parameters})
 * @param access the access rules of its server ({@code pg_hba_rules})
 * @param accessToPooler the access rules of its pooler ({@code pgb_hba_rules})
 * @param named all declared values of {@link NamedSetting}s that are not cluster-wide, by key
 */
public record InstanceOverrides(
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<String, String>> parameters,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<AccessSpec> access,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<AccessSpec> accessToPooler,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<String, String>> named) {

    /**
     * Parameters that no instance may override: a standby does not start with a lower value than its primary, and any
     * member may become either.
     *
     * @see <a href="https://www.postgresql.org/docs/15/hot-standby.html#HOT-STANDBY-ADMIN">Administrator's overview</a>
     */
    public static final List<String> SHARED = List.of(
            "max_connections",
            "max_locks_per_transaction",
            "max_prepared_transactions",
            "max_wal_senders",
            "max_worker_processes");

    private static final List<String> CLUSTER_WIDE = NamedSetting.all().stream()
            .filter(NamedSetting::isClusterWide)
            .map(NamedSetting::key)
            .toList();

    /** No override. */
    public static final InstanceOverrides NONE =
            new InstanceOverrides(Optional.empty(), Optional.empty(), Optional.empty());

    public InstanceOverrides {
        parameters = parameters.map(all -> Collections.unmodifiableSortedMap(new TreeMap<>(all)));
        named = named.map(all -> Collections.unmodifiableSortedMap(new TreeMap<>(all)));
    }

    /** With the named settings of its cluster. */
    public InstanceOverrides(
            Optional<SortedMap<String, String>> parameters,
            Optional<AccessSpec> access,
            Optional<AccessSpec> accessToPooler) {
        this(parameters, access, accessToPooler, Optional.empty());
    }

    /** The overridable settings in which an instance differs from its cluster. */
    public static InstanceOverrides of(ClusterSettings instance, ClusterSettings cluster) {
        return new InstanceOverrides(
                Optional.of(without(SHARED, instance.parameters()))
                        .filter(mine -> !mine.equals(without(SHARED, cluster.parameters()))),
                Optional.of(access(instance)).filter(mine -> !mine.equals(access(cluster))),
                // The cluster decides whether there is a pooler, and its rules apply to an instance that declares none.
                instance.sidecars()
                        .pooler()
                        .map(_ -> accessToPooler(instance))
                        .filter(mine -> !mine.equals(accessToPooler(cluster))),
                Optional.of(without(CLUSTER_WIDE, named(instance)))
                        .filter(mine -> !mine.equals(without(CLUSTER_WIDE, named(cluster)))));
    }

    private static SortedMap<String, String> named(ClusterSettings settings) {
        return settings.named().orElseGet(TreeMap::new);
    }

    private static SortedMap<String, String> without(List<String> names, SortedMap<String, String> parameters) {
        var rest = new TreeMap<>(parameters);
        rest.keySet().removeAll(names);
        return rest;
    }

    private static AccessSpec access(ClusterSettings settings) {
        return settings.databaseSettings().access().orElse(AccessSpec.NONE);
    }

    private static AccessSpec accessToPooler(ClusterSettings settings) {
        return settings.sidecars().pooler().flatMap(PoolerSpec::access).orElse(AccessSpec.NONE);
    }

    /** The settings of {@code cluster} as they are on the instance that these belong to. */
    public ClusterSettings over(ClusterSettings cluster) {
        var settings = cluster;
        if (named.isPresent()) {
            var mine = new TreeMap<>(named(cluster));
            mine.keySet().retainAll(CLUSTER_WIDE);
            mine.putAll(named.get());
            settings = settings.withNamed(mine);
        }
        if (parameters.isPresent()) {
            var mine = new TreeMap<>(cluster.parameters());
            mine.keySet().retainAll(SHARED);
            mine.putAll(parameters.get());
            settings = settings.withParameters(mine);
        }
        if (access.isPresent()) {
            settings = settings.withInterior(settings.databaseSettings().with(access.get()));
        }
        return accessToPooler.isPresent()
                ? settings.withPeriphery(settings.sidecars().withAccessToPooler(accessToPooler.get()))
                : settings;
    }

    /** The same with one more access rule, if the instance has rules of its own. */
    public InstanceOverrides and(AccessRule rule) {
        return new InstanceOverrides(parameters, access.map(rules -> rules.and(rule)), accessToPooler, named);
    }

    /** The variables of an inventory that they come from. */
    public List<String> names() {
        var names = new ArrayList<String>();
        parameters.ifPresent(_ -> names.add("pg_parameters"));
        access.ifPresent(_ -> names.add("pg_hba_rules"));
        accessToPooler.ifPresent(_ -> names.add("pgb_hba_rules"));
        named.ifPresent(all -> names.addAll(all.keySet()));
        return names;
    }
}
