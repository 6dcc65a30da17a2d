package io.matriarch.orchestrator.variable;

import io.matriarch.protocol.etcd.EtcdUrls;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.sidecar.DnsSpec;
import io.matriarch.protocol.sidecar.HostLine;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import java.net.InetAddress;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the host names of one reading into addresses. It looks nothing up: it notes the names that it lacks an answer for, and the parser reads the
 * inventory again when it has resolved them all at once.
 */
public final class HostAddresses {

    private final Findings findings;
    private final Map<String, List<String>> answers;
    private final SortedSet<String> unresolved = new TreeSet<>();
    private final Map<String, String> ansibleHosts = new TreeMap<>();
    private final Map<ClusterName, ClusterState> current = new TreeMap<>();
    private final Map<String, List<NodeAddress>> recorded = new TreeMap<>();
    private final Map<String, NodeAddress> spellings = new TreeMap<>();
    private final Map<String, List<NodeAddress>> used = new TreeMap<>();
    private final Map<String, SortedSet<String>> namesByAddress = new TreeMap<>();

    /** @param answers of the resolver so far, by name in lower case */
    public HostAddresses(Findings findings, Map<String, List<String>> answers) {
        this.findings = findings;
        this.answers = answers;
    }

    /** Only the records of this inventory's clusters count: another inventory may use an alias for another host. */
    public void learn(List<HostVariables> hosts, List<ClusterState> clusters) {
        var declared = new TreeSet<String>();
        for (var host : hosts) {
            host.get("pg_cluster").flatMap(Value::text).ifPresent(declared::add);
            host.get(NamedSetting.SSH_HOST.key())
                    .flatMap(Value::text)
                    .filter(target -> HostLine.isName(target) || literal(target).isPresent())
                    .ifPresent(target -> ansibleHosts.put(lower(host.host()), lower(target)));
        }
        for (var state : clusters) {
            if (Declarations.exists(state) && declared.contains(state.name().value())) {
                current.put(state.name(), state);
                recorded.putAll(HostNames.of(state.settings()).addresses());
                state.instances().values().stream()
                        .map(instance -> instance.spec().address())
                        .forEach(address -> spellings.put(
                                InetAddress.ofLiteral(address.value()).getHostAddress(), address));
            }
        }
    }

    public SortedSet<String> unresolved() {
        return unresolved;
    }

    /** The address of a name. Any other text is returned unchanged, and so is a name without one address, after an error. */
    public String resolved(Value at, String text, String rule) {
        if (!HostLine.isName(text)) {
            return text;
        }
        var address = find(text);
        address.ifPresentOrElse(
                one -> use(at, text, List.of(one)), () -> findings.error(at, rule + "; " + problem(text)));
        return address.map(NodeAddress::value).orElse(text);
    }

    /** The address that a text stands for, without any finding. Of several, the recorded one stays. */
    public Optional<NodeAddress> find(String text) {
        if (!HostLine.isName(text)) {
            return literal(text);
        }
        var all = candidates(text);
        return HostLookup.single(all.stream().filter(recordOf(text)::contains).toList())
                .or(() -> HostLookup.single(all));
    }

    /** For an access rule: the network that the text is, or one for each address of a name. Empty if there is none. */
    public List<String> networks(Value at, String text) {
        if (!HostLine.isName(text)) {
            return AccessLine.network(text).stream().toList();
        }
        var all = used.getOrDefault(lower(text), candidates(text));
        if (!all.isEmpty()) {
            use(at, text, all);
        }
        // A host of the inventory is recorded with one address, and may connect from its others.
        return Stream.concat(all.stream(), candidates(text).stream())
                .distinct()
                .flatMap(address -> AccessLine.network(address.value()).stream())
                .toList();
    }

    /** Why a name has no address, or not just one. */
    public String problem(String name) {
        var target = target(name);
        if (candidates(name).size() > 1) {
            return "%s has several addresses, %s: give one, for a host in ansible_host"
                    .formatted(target, candidates(name));
        }
        var local = answers.getOrDefault(target, List.of());
        return local.isEmpty()
                ? target + " " + HostLookup.UNRESOLVED
                : "%s resolves only to %s, which other hosts cannot use: correct /etc/hosts, or set ansible_host"
                        .formatted(target, local.getFirst());
    }

    private List<NodeAddress> candidates(String name) {
        var answered = answered(name);
        // The record is of no use once ansible_host names another host.
        return answered.isEmpty() ? recordOf(target(name)) : answered;
    }

    private List<NodeAddress> answered(String name) {
        var target = target(name);
        if (!HostLine.isName(target)) {
            return literal(target).stream().toList();
        }
        if (!answers.containsKey(target)) {
            unresolved.add(target);
        }
        return HostLookup.usable(target, answers.getOrDefault(target, List.of())).stream()
                .map(address -> spellings.getOrDefault(address.value(), address))
                .toList();
    }

    private void use(Value at, String name, List<NodeAddress> addresses) {
        var before = recordOf(name);
        if (!used.containsKey(lower(name))) {
            if (answered(name).isEmpty()) {
                findings.adjusted(at, "%s; using the recorded address %s".formatted(problem(name), shown(addresses)));
            } else if (!before.isEmpty() && !before.equals(addresses)) {
                findings.adjusted(
                        at,
                        "the address of %s has changed from %s to %s".formatted(name, shown(before), shown(addresses)));
            }
        }
        Stream.of(lower(name), target(name)).filter(HostLine::isName).forEach(each -> {
            used.put(each, addresses);
            addresses.forEach(address -> namesByAddress
                    .computeIfAbsent(address.value(), _ -> new TreeSet<>())
                    .add(each));
        });
    }

    /** The cluster with a record of the names of all addresses that it uses. */
    public DeclaredCluster recordedIn(DeclaredCluster cluster) {
        if (used.isEmpty()) {
            return cluster;
        }
        var spec = cluster.spec();
        var names = new TreeMap<String, List<NodeAddress>>();
        Stream.concat(
                        addressesIn(spec.settings()),
                        spec.instances().stream()
                                .flatMap(instance -> Stream.concat(
                                        Stream.of(instance.address().value()),
                                        addressesIn(instance.settingsIn(spec.settings())))))
                .flatMap(address -> namesByAddress.getOrDefault(address, Collections.emptySortedSet()).stream())
                .forEach(name -> names.put(name, used.getOrDefault(name, List.of())));
        return Declarations.with(cluster, new HostNames(names).declaredIn(spec.settings()));
    }

    private static Stream<String> addressesIn(ClusterSettings settings) {
        var sidecars = settings.sidecars();
        var single = Stream.of(
                        settings.databaseSettings().upstream().map(UpstreamSpec::address),
                        sidecars.virtualAddress().map(VirtualIpSpec::address),
                        sidecars.dns().flatMap(DnsSpec::fixed))
                .flatMap(Optional::stream)
                .map(NodeAddress::value);
        var rules = Stream.of(
                        settings.databaseSettings().access(), sidecars.pooler().flatMap(PoolerSpec::access))
                .flatMap(Optional::stream)
                .flatMap(access -> access.rules().stream())
                .flatMap(rule -> rule.lines().stream())
                .flatMap(line -> line.address().stream())
                .map(network -> network.replaceFirst("/.*", ""));
        var etcd = settings.etcdEndpoints().stream()
                .map(url -> URI.create(url).getHost().replaceAll("[\\[\\]]", ""));
        return Stream.of(
                        single,
                        rules,
                        settings.value(NamedSetting.SITE_HOSTS).orElse(List.of()).stream(),
                        etcd,
                        sidecars.services().stream().flatMap(service -> service.address().stream()),
                        sidecars.listen().stream().flatMap(listen -> listen.addresses().stream()))
                .flatMap(some -> some);
    }

    /** A running cluster keeps the URL of each member: the certificate may lack another name, and every agent would lose etcd at its next start. */
    public List<String> etcdOf(ClusterName cluster, List<String> declared) {
        var present = Optional.ofNullable(current.get(cluster))
                .filter(state -> state.system().isPresent())
                .map(state -> state.settings().etcdEndpoints())
                .orElse(List.of());
        return declared.stream()
                .map(url -> present.stream()
                        .filter(known -> EtcdUrls.withoutName(known).equals(EtcdUrls.withoutName(url)))
                        .findFirst()
                        .orElse(url))
                .toList();
    }

    private List<NodeAddress> recordOf(String name) {
        return recorded.getOrDefault(lower(name), List.of());
    }

    /** As in Ansible, the name of a host with {@code ansible_host} is an alias. */
    private String target(String name) {
        return ansibleHosts.getOrDefault(lower(name), lower(name));
    }

    private static String lower(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private static String shown(List<NodeAddress> addresses) {
        return addresses.stream().map(NodeAddress::value).collect(Collectors.joining(", "));
    }

    /** Empty unless the text is an IP address. */
    public static Optional<NodeAddress> literal(String text) {
        try {
            return Optional.of(new NodeAddress(text));
        } catch (IllegalArgumentException noAddress) {
            return Optional.empty();
        }
    }
}
