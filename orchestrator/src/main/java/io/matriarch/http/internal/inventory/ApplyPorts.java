package io.matriarch.http.internal.inventory;

import io.matriarch.cluster.ClusterGateway;
import io.matriarch.dcs.internal.EtcdChanges;
import io.matriarch.handover.HandoverPlanner;
import io.matriarch.lease.EtcdChoice;
import io.matriarch.repository.internal.RepositoryHosts;
import java.time.InstantSource;
import java.util.Optional;

/** The dependencies of {@code apply}, {@code adopt} and {@code release}. */
public record ApplyPorts(
        ClusterGateway gateway,
        EtcdChoice etcd,
        Optional<EtcdChanges> etcdChanges,
        HandoverPlanner handovers,
        Optional<RepositoryHosts> repositories,
        InstantSource clock) {}
