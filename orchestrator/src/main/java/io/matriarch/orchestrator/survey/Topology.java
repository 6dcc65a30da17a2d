package io.matriarch.orchestrator.survey;

import io.matriarch.orchestrator.inventory.DefaultBackups;
import io.matriarch.orchestrator.inventory.Inventory;
import io.matriarch.orchestrator.survey.HostSpec.Instance;
import io.matriarch.orchestrator.survey.HostSpec.SshOptions;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The hosts of an inventory, or of the clusters that a server manages.
 *
 * @param etcdGroups the declared client URLs of each etcd in use; an empty list stands for clusters that declare none
 */
public record Topology(List<HostSpec> hosts, List<List<String>> etcdGroups) {

    public Topology {
        hosts = List.copyOf(hosts);
        etcdGroups = List.copyOf(etcdGroups);
    }

    /** @param current the server's clusters, which decide whether backups are on where the inventory does not say */
    public static Topology of(InventorySource source, Map<ClusterName, ClusterState> current) {
        Inventory inventory = DefaultBackups.decided(source.inventory(), current);
        var hosts = new TreeMap<NodeAddress, HostSpec>();
        inventory
                .clusters()
                .values()
                .forEach(cluster -> cluster.spec()
                        .instances()
                        .forEach(instance -> add(hosts, instance, cluster.spec().settings())));
        // Only the server has the credentials for an external etcd.
        if (!hosts.isEmpty()
                && inventory.clusters().values().stream()
                        .allMatch(cluster -> cluster.spec().settings().usesExternalEtcd())) {
            return new Topology(List.copyOf(hosts.values()), List.of());
        }
        for (var member : EtcdGroupReader.read(source.text(), inventory.etcdEndpoints())) {
            hosts.merge(
                    member.address(),
                    member,
                    (host, _) -> new HostSpec(host.address(), host.ssh(), host.instances(), member.etcd()));
        }
        return new Topology(List.copyOf(hosts.values()), List.of(inventory.etcdEndpoints()));
    }

    public static Topology of(Map<ClusterName, ClusterState> clusters) {
        var hosts = new TreeMap<NodeAddress, HostSpec>();
        clusters.values()
                .forEach(cluster -> cluster.instances().values().stream()
                        .map(InstanceState::spec)
                        .forEach(instance -> add(hosts, instance, cluster.settings())));
        return new Topology(
                List.copyOf(hosts.values()),
                clusters.values().stream()
                        .filter(cluster -> !cluster.settings().usesExternalEtcd())
                        .map(cluster -> cluster.settings().etcdEndpoints())
                        .distinct()
                        .toList());
    }

    private static void add(Map<NodeAddress, HostSpec> hosts, InstanceSpec spec, ClusterSettings cluster) {
        var instance = new Instance(spec.id(), spec.settingsIn(cluster));
        var before = Optional.ofNullable(hosts.get(spec.address()));
        var instances = new ArrayList<>(before.map(HostSpec::instances).orElse(List.of()));
        instances.add(instance);
        var ssh = before.map(HostSpec::ssh).orElseGet(() -> SshOptions.of(instance.settings(), spec.address()));
        hosts.put(spec.address(), new HostSpec(spec.address(), ssh, instances, Optional.empty()));
    }

    /** For an orchestrator whose configuration names its etcd: it ignores the inventory's group. */
    public Topology withoutEtcdHosts() {
        return new Topology(
                hosts.stream()
                        .filter(HostSpec::runsPostgres)
                        .map(host -> new HostSpec(host.address(), host.ssh(), host.instances(), Optional.empty()))
                        .toList(),
                etcdGroups);
    }

    public List<HostSpec> etcdHosts() {
        return hosts.stream().filter(host -> host.etcd().isPresent()).toList();
    }

    public Stream<Instance> instances() {
        return hosts.stream().flatMap(host -> host.instances().stream());
    }
}
