package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.defaults.ClusterDefaults;
import io.matriarch.orchestrator.inventory.InventoryReading.Accepted;
import io.matriarch.orchestrator.inventory.InventoryReading.Refused;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.Findings;
import io.matriarch.orchestrator.variable.GroupGraph;
import io.matriarch.orchestrator.variable.GroupReader;
import io.matriarch.orchestrator.variable.HostAddresses;
import io.matriarch.orchestrator.variable.HostLineReader;
import io.matriarch.orchestrator.variable.HostLookup;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.Identity;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.orchestrator.variable.KnownKeys;
import io.matriarch.orchestrator.variable.ReadingBudget;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.orchestrator.variable.Value;
import io.matriarch.orchestrator.yaml.SecretSource;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.orchestrator.yaml.YamlReader;
import io.matriarch.orchestrator.yaml.YamlReading;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.sidecar.HostLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Parses text into an {@link Inventory}, or reports all of its errors. */
public final class InventoryParser {

    private static final String ETCD = "etcd";
    private static final String INFRA = "infra";
    private static final int DEFAULT_ETCD_PORT = 2379;

    private InventoryParser() {}

    /**
     * Reads an inventory.
     *
     * @param file the file name for messages
     * @param files the contents of the files that the inventory refers to, by name
     */
    public static InventoryReading parse(String file, String text, Map<String, String> files) {
        return parse(file, text, files, SecretSource.of(new TreeMap<>()));
    }

    /** For an inventory that may refer to secrets. */
    public static InventoryReading parse(String file, String text, Map<String, String> files, SecretSource secrets) {
        return parse(file, text, files, secrets, HostLookup.NONE);
    }

    /** For an inventory that may have host names. Blocks while they are resolved. */
    public static InventoryReading parse(
            String file, String text, Map<String, String> files, SecretSource secrets, HostLookup lookup) {
        return switch (YamlReader.read(text)) {
            case YamlReading.Malformed malformed -> refused(file, malformed);
            case YamlReading.Document document -> read(file, document.root(), files, secrets, lookup);
        };
    }

    private static Refused refused(String file, YamlReading.Malformed malformed) {
        return new Refused(malformed.flaws().stream()
                .map(flaw -> new InventoryError(
                        file,
                        flaw.path(),
                        flaw.line(),
                        flaw.value(),
                        flaw.column() > 0 ? "%s (column %d)".formatted(flaw.problem(), flaw.column()) : flaw.problem()))
                .toList());
    }

    private static InventoryReading read(
            String file, YamlNode root, Map<String, String> files, SecretSource secrets, HostLookup lookup) {
        var answers = new TreeMap<String, List<String>>();
        try {
            // Some values are read only when no others have errors, so the second reading can find further names.
            while (true) {
                var findings = new Findings(file);
                var addresses = new HostAddresses(findings, answers);
                var reading = read(file, root, new TypedReader(findings, files, secrets, addresses), lookup);
                if (addresses.unresolved().isEmpty()) {
                    return reading;
                }
                var found = lookup.resolver().apply(addresses.unresolved());
                addresses.unresolved().forEach(name -> answers.put(name, found.getOrDefault(name, List.of())));
            }
        } catch (ReadingBudget.Exceeded exceeded) {
            return new Refused(List.of(new InventoryError(file, "", 0, "", String.valueOf(exceeded.getMessage()))));
        }
    }

    private static InventoryReading read(String file, YamlNode root, TypedReader reader, HostLookup lookup) {
        var findings = reader.findings();
        var graph = GroupGraph.of(GroupReader.read(root, reader), findings);
        if (graph.isEmpty()) {
            return new Refused(findings.errors());
        }
        reportKeys(graph.get(), findings);
        var hosts = ClusterDefaults.applied(HostVariables.all(graph.get(), findings), lookup, findings);
        reader.addresses().learn(hosts, lookup.current());
        var etcd = etcdEndpoints(graph.get(), hosts, reader);
        var clusters = new ClusterReader(
                        reader, List.copyOf(graph.get().hostsOf(INFRA).keySet()), lookup)
                .read(hosts, graph.get());

        var names = new HostLineReader(reader).read(hosts);
        return findings.anyErrors()
                ? new Refused(findings.errors())
                : new Accepted(
                        new Inventory(file, in(etcd, names, clusters, reader.addresses()), etcd, findings.notices()));
    }

    private static SortedMap<ClusterName, DeclaredCluster> in(
            List<String> etcd,
            Optional<List<HostLine>> names,
            SortedMap<ClusterName, DeclaredCluster> clusters,
            HostAddresses addresses) {
        var placed = new TreeMap<>(clusters);
        placed.replaceAll((name, cluster) -> Declarations.with(
                cluster,
                cluster.spec()
                        .settings()
                        .withEtcdEndpoints(addresses.etcdOf(name, etcd))
                        .withPeriphery(cluster.spec().settings().sidecars().withNames(names))));
        placed.replaceAll((_, cluster) -> addresses.recordedIn(cluster));
        return placed;
    }

    private static void reportKeys(GroupGraph graph, Findings findings) {
        for (var group : graph.groups()) {
            reportKeys(group.variables(), findings);
            group.hosts().values().forEach(membership -> reportKeys(membership.variables(), findings));
        }
    }

    private static void reportKeys(Map<String, Value> variables, Findings findings) {
        variables.forEach((key, value) -> KnownKeys.report(key, value, findings));
    }

    private static List<String> etcdEndpoints(GroupGraph graph, List<HostVariables> hosts, TypedReader reader) {
        var members = graph.hostsOf(ETCD);
        var endpoints = new ArrayList<String>();
        for (var host : hosts) {
            if (!members.containsKey(host.host())) {
                continue;
            }
            var port = host.get("etcd_port").flatMap(reader::port).orElse(DEFAULT_ETCD_PORT);
            var name = HostLine.isName(host.host()) ? "#" + host.host() : "";
            Identity.address(host.name(), reader, "a host in the group etcd must be an IP address or a host name")
                    .ifPresent(address -> endpoints.add("http://%s:%d%s".formatted(address.inUrl(), port, name)));
        }
        return endpoints;
    }
}
