package io.matriarch.orchestrator.apply;

import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.orchestrator.backup.RepositoryHosts;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.etcd.EtcdChanges;
import io.matriarch.orchestrator.handover.HandoverPlanner;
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
