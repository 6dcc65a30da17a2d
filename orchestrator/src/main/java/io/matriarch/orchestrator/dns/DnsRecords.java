package io.matriarch.orchestrator.dns;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.DnsSpec;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The DNS records of a cluster: each instance by its name, and the primary under the names of the cluster and its
 * services. Every node has all service ports open, so one address serves all services.
 *
 * @see <a href="https://thekelleys.org.uk/dnsmasq/docs/dnsmasq-man.html">--hostsdir</a>
 */
final class DnsRecords {

    private DnsRecords() {}

    /** The text of a hosts file. */
    static String of(ClusterState state) {
        var dns = state.settings().sidecars().dns().orElse(DnsSpec.DEFAULT);
        var instances = state.instances().values().stream()
                .map(instance -> line(instance.spec().address(), Stream.of(instance.id()), dns));
        var cluster = target(state, dns).map(address -> line(address, names(state), dns));
        return Stream.concat(instances, cluster.stream()).collect(Collectors.joining());
    }

    /**
     * The names of other hosts that the clusters' inventories declare. A cluster's own names take precedence over
     * these.
     */
    static String others(List<ClusterState> clusters) {
        var ours = clusters.stream()
                .flatMap(cluster -> of(cluster).lines())
                .flatMap(line -> Stream.of(line.split(" ")).skip(1))
                .map(DnsRecords::plain)
                .collect(Collectors.toCollection(TreeSet::new));
        return clusters.stream()
                .flatMap(cluster -> cluster.settings().sidecars().names().orElse(List.of()).stream())
                .flatMap(line -> line.names().stream()
                        .filter(name -> !ours.contains(plain(name)))
                        .map(name -> "%s %s%n".formatted(line.address(), plain(name))))
                .distinct()
                .collect(Collectors.joining());
    }

    /** DNS ignores case, and dnsmasq applies the stricter rules of IDNA to a name with a capital letter. */
    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static String line(NodeAddress address, Stream<?> names, DnsSpec dns) {
        return names.flatMap(name -> dns.suffix().isEmpty() ? Stream.of(name) : Stream.of(name + dns.suffix(), name))
                .map(name -> plain(name.toString()))
                .filter(DnsRecords::fitsDns)
                .collect(Collectors.joining(" ", address + " ", "\n"));
    }

    /** The lengths of RFC 1035, 2.3.4, which a cluster's name, a service's and a suffix may exceed together. */
    private static boolean fitsDns(String name) {
        return name.length() <= 253 && Stream.of(name.split("\\.")).allMatch(label -> label.length() <= 63);
    }

    /** Services have names only with HAProxy, which opens their ports. */
    private static Stream<String> names(ClusterState state) {
        var services = state.settings().sidecars().balancer().isPresent()
                ? state.settings().sidecars().services().stream()
                        .map(service -> "%s-%s".formatted(state.name(), service.suffix()))
                : Stream.<String>empty();
        return Stream.concat(Stream.of(state.name().value()), services);
    }

    private static Optional<NodeAddress> target(ClusterState state, DnsSpec dns) {
        return switch (dns.target()) {
            case AUTO ->
                state.settings()
                        .sidecars()
                        .virtualAddress()
                        .map(VirtualIpSpec::address)
                        .or(() -> leader(state));
            case LEADER -> leader(state);
            case FIXED -> dns.fixed();
            case NOWHERE -> Optional.empty();
        };
    }

    private static Optional<NodeAddress> leader(ClusterState state) {
        return state.leader()
                .flatMap(leadership -> state.instance(leadership.instance()))
                .map(instance -> instance.spec().address());
    }
}
