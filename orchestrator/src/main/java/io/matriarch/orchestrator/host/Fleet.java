package io.matriarch.orchestrator.host;

import io.matriarch.core.host.EtcdHosts;
import io.matriarch.core.host.FleetHost;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.operation.AffectedClusters;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Permissions;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.wire.HostsBody;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** All hosts and etcds at the time of one request, as far as its caller may see and change them. */
record Fleet(Caller caller, List<ClusterState> clusters, List<FleetHost> hosts, List<EtcdHosts> etcds) {

    List<FleetHost> visible() {
        return hosts.stream()
                .filter(host -> caller.mayAccess(host.cluster().name()))
                .toList();
    }

    FleetHost named(String name) {
        return visible().stream()
                .filter(host -> host.id().value().equals(name)
                        || HostAliases.canonical(host.address()).equals(HostAliases.canonical(name))
                        || HostNames.of(host.cluster().settings())
                                .namesOf(host.member().spec().address())
                                .contains(name))
                .findFirst()
                .orElseThrow(() -> new Rejection(
                        Fault.NO_SUCH_RESOURCE,
                        "no instance runs on the host '%s'; see `matriarch host list`".formatted(SafeText.of(name))));
    }

    /** Requires access to every cluster that depends on the host, for its etcd or as its upstream. */
    void requireScope(FleetHost host) {
        var dependent = Stream.concat(
                etcds.stream().filter(etcd -> etcd.isOn(host.address())).flatMap(etcd -> etcd.clusters().stream()),
                clusters.stream()
                        .filter(other ->
                                !caller.hasAllClusters() && AffectedClusters.streamsFrom(other, host.cluster()))
                        .map(ClusterState::name));
        if (!dependent.allMatch(caller::mayAccess)) {
            throw Permissions.outOfScope(caller, "another cluster depends on the host " + host.address());
        }
    }

    HostsBody body(
            Optional<OperationId> operation,
            List<FleetHost> some,
            List<String> warnings,
            Optional<List<PlanBody>> plans) {
        return new HostsBody(
                operation.map(OperationId::value),
                some.stream().map(host -> HostsBody.Entry.of(host, etcds)).toList(),
                warnings,
                plans);
    }
}
