package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.AccessLine;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.Identity;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Reads {@code pg_upstream} on the primary of a standby cluster, and adds the access rule that its upstream needs. */
public final class UpstreamReader {

    /** On a replica, the key means cascading replication. */
    static final String RULE = "pg_upstream must be an address outside the cluster on a primary, such as 10.10.10.11 or"
            + " 10.10.10.11:5436, and the address of another member on a replica";

    private static final Pattern WITH_PORT = Pattern.compile("([^:]+):([0-9]{1,5})");

    private final TypedReader reader;

    public UpstreamReader(TypedReader reader) {
        this.reader = reader;
    }

    /**
     * The upstream, if this is a standby cluster.
     *
     * @param defaultPort the port for an address that has none
     */
    public Optional<UpstreamSpec> read(Identity primary, List<Identity> members, int defaultPort) {
        var upstream = TagReader.upstreamOf(primary)
                .flatMap(value -> reader.named(value, RULE, text -> parse(value, text, defaultPort))
                        .filter(from -> isOutside(from, members))
                        .or(() -> reader.refuse(value, RULE)))
                .map(from -> new UpstreamSpec(
                        from.address(),
                        from.port(),
                        primary.host().get("pg_delay").flatMap(new TagReader(reader)::interval)));
        upstream.flatMap(_ -> primary.host().get("pg_pitr"))
                .filter(value -> !TypedReader.isNull(value))
                .ifPresent(value -> reader.refuse(value, "pg_pitr and pg_upstream cannot be used together"));
        return upstream;
    }

    private UpstreamSpec parse(Value at, String text, int defaultPort) {
        var parts = WITH_PORT.matcher(text);
        var host = reader.addresses().resolved(at, parts.matches() ? parts.group(1) : text, RULE);
        return new UpstreamSpec(
                new NodeAddress(host), parts.matches() ? Integer.parseInt(parts.group(2)) : defaultPort);
    }

    private static boolean isOutside(UpstreamSpec upstream, List<Identity> members) {
        return upstream.address().isOfOneMachine()
                && upstream.port() >= 1
                && upstream.port() <= 65_535
                && members.stream()
                        .noneMatch(member -> member.address()
                                .filter(upstream.address()::equals)
                                .isPresent());
    }

    /** Adds to each cluster the access rules for its declared standby clusters. */
    public static SortedMap<ClusterName, DeclaredCluster> admitted(SortedMap<ClusterName, DeclaredCluster> clusters) {
        var all = new TreeMap<>(clusters);
        clusters.values().stream()
                .map(DeclaredCluster::spec)
                .forEach(standby -> standby.settings()
                        .databaseSettings()
                        .upstream()
                        .flatMap(upstream -> owner(upstream, clusters))
                        .ifPresent(owner -> {
                            all.computeIfPresent(owner.name(), (_, cluster) -> admitting(cluster, standby));
                            all.computeIfPresent(standby.name(), (_, copy) -> streamingAs(owner, copy));
                        }));
        return all;
    }

    /** A standby cluster gets its roles from its upstream. */
    private static DeclaredCluster streamingAs(ClusterSpec owner, DeclaredCluster copy) {
        var role = owner.settings().databaseSettings().replicationRole();
        var settings = copy.spec().settings();
        return Declarations.with(
                copy, settings.withInterior(settings.databaseSettings().withReplicationRole(role)));
    }

    public static Optional<ClusterSpec> owner(UpstreamSpec upstream, SortedMap<ClusterName, DeclaredCluster> clusters) {
        return clusters.values().stream()
                .map(DeclaredCluster::spec)
                .filter(spec -> spec.instances().stream()
                        .anyMatch(instance -> instance.address().equals(upstream.address())))
                .findFirst();
    }

    private static DeclaredCluster admitting(DeclaredCluster cluster, ClusterSpec standby) {
        var inside = cluster.spec().settings().databaseSettings();
        var access = inside.access().orElse(AccessSpec.NONE);
        var rule = new AccessRule(
                "standby cluster " + standby.name(),
                AccessRule.Scope.EVERYWHERE,
                standby.instances().stream()
                        .map(InstanceSpec::address)
                        .flatMap(address -> AccessLine.network(address.value()).stream())
                        .map(network -> new AccessRule.Line(
                                "host",
                                "replication,all",
                                inside.replicationRole().value(),
                                Optional.of(network),
                                "scram-sha-256"))
                        .toList());
        var admitting =
                Declarations.with(cluster, cluster.spec().settings().withInterior(inside.with(access.and(rule))));
        return Declarations.with(
                admitting,
                cluster.spec().instances().stream()
                        .map(instance -> instance.with(instance.own().map(own -> own.and(rule))))
                        .toList());
    }
}
