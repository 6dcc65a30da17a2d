package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.variable.Findings;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;

/** Checks that no virtual IP is also the address of a host, or the virtual IP of another cluster. */
final class VirtualIps {

    private final Findings findings;
    private final SortedSet<String> nodes;
    private final Map<NodeAddress, ClusterName> owners = new TreeMap<>();

    /**
     * @param nodes the addresses of all hosts
     */
    VirtualIps(Findings findings, SortedSet<String> nodes) {
        this.findings = findings;
        this.nodes = nodes;
    }

    void add(ClusterName cluster, HostVariables host, VirtualIpSpec declared) {
        var at = host.get("pg_vip_address").orElse(host.where());
        var address = declared.address();
        if (nodes.contains(address.value())) {
            findings.error(
                    at,
                    "the virtual IP must not be the address of a host; %s is a host in this inventory"
                            .formatted(address));
        }
        var before = owners.putIfAbsent(address, cluster);
        if (before != null && !before.equals(cluster)) {
            findings.error(
                    at, "a virtual IP must be unique; %s and %s both use %s".formatted(before, cluster, address));
        }
    }
}
