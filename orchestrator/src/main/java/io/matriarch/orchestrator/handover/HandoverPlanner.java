package io.matriarch.orchestrator.handover;

import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Examines hosts before a handover, and changes nothing. Calls block, and throw a {@link HandoverFailure} with all that stands in the way. */
public interface HandoverPlanner {

    /** @param name for the cluster; by default Patroni's scope */
    record Servers(List<NodeAddress> addresses, int port, Optional<ClusterName> name) {}

    /** @param notes what does not carry over, and what would keep the cluster from being adopted now */
    record Description(ClusterName cluster, String inventory, List<String> notes) {}

    /**
     * @param members a line for each
     * @param notes what does not carry over
     * @param passwords of the superuser, the replication role and the monitoring role, by their names in the secret store, as far as they are known
     */
    record Adoption(
            boolean fromPatroni,
            List<String> members,
            List<String> notes,
            SortedMap<String, Secret> passwords,
            List<String> droppedSlots) {}

    /** An inventory for running servers. */
    Description describe(Servers servers);

    Adoption adoption(ClusterSpec spec, SortedMap<String, Secret> declaredPasswords);

    /** Returns what an operator should know of the release. */
    List<String> release(ClusterState state, boolean toPatroni);

    /** Fails unless the external etcd of {@code spec} lets {@code access} read its leader key. */
    void checkEtcd(ClusterSpec spec, EtcdAccess access);
}
