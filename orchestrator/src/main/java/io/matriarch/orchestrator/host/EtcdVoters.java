package io.matriarch.orchestrator.host;

import io.matriarch.core.host.EtcdHosts;
import io.matriarch.protocol.state.ClusterState;
import java.io.IOException;
import java.util.List;

/** The members of the clusters' etcds. Calls block for a limited time. */
public interface EtcdVoters {

    List<EtcdHosts> of(List<ClusterState> clusters);

    /** Asks the leader of that cluster's etcd to hand over to the member on that host. */
    void moveLeadership(ClusterState cluster, String to) throws IOException;
}
