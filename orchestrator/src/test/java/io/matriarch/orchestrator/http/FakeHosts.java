package io.matriarch.orchestrator.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.host.EtcdHosts;
import io.matriarch.core.host.FleetHost;
import io.matriarch.orchestrator.host.EtcdVoters;
import io.matriarch.orchestrator.host.HostPrograms;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;

/** Etcds and maintenance programs as a test lays them down. The API may only look at them. */
public final class FakeHosts implements HostPrograms, EtcdVoters {

    public volatile List<EtcdHosts> etcds = List.of();
    public volatile HostPrograms.Result check = new HostPrograms.Result.Done();

    @Override
    public HostPrograms.Result run(FleetHost host, OperationId operation, HostPrograms.Action action) {
        assertThat(action).isEqualTo(HostPrograms.Action.CHECK);
        return check;
    }

    @Override
    public Optional<List<String>> addresses(FleetHost host) {
        return Optional.empty();
    }

    @Override
    public List<EtcdHosts> of(List<ClusterState> clusters) {
        return etcds;
    }

    @Override
    public void moveLeadership(ClusterState cluster, String to) {
        throw new AssertionError("only the coordinator moves etcd's leadership");
    }
}
