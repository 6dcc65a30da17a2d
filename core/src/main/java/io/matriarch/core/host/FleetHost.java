package io.matriarch.core.host;

import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The host of one instance. */
public record FleetHost(ClusterState cluster, InstanceState member) {

    /** In the order of maintenance: primaries last, so that each cluster switches over once. */
    public static List<FleetHost> of(List<ClusterState> clusters) {
        return clusters.stream()
                .filter(state -> state.lifecycle() == Lifecycle.MANAGED)
                .flatMap(state -> state.instances().values().stream().map(member -> new FleetHost(state, member)))
                .sorted(Comparator.comparing(FleetHost::leads)
                        .thenComparing(host -> host.member().spec().zone().orElse(""))
                        .thenComparing(FleetHost::id))
                .toList();
    }

    public InstanceId id() {
        return member.id();
    }

    public String address() {
        return member.spec().address().value();
    }

    public boolean leads() {
        return cluster.isLedBy(member.id());
    }

    public HostWork.Phase phase() {
        return member.hostOrNone().phase();
    }

    public Optional<HostWork> work() {
        return member.hostOrNone().work();
    }

    public boolean isBusy() {
        return work().filter(work -> !work.awaitsOperator()).isPresent();
    }

    /** The request that ends its present phase. */
    public HostRequest advance() {
        return new HostRequest.Advance(work().orElseThrow().order().operation(), phase());
    }
}
