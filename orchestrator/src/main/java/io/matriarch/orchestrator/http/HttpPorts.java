package io.matriarch.orchestrator.http;

import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.orchestrator.backup.RepositoryHosts;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.etcd.EtcdChanges;
import io.matriarch.orchestrator.handover.HandoverPlanner;
import io.matriarch.orchestrator.host.HostAccess;
import io.matriarch.orchestrator.inspection.Inspector;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.journal.IdempotencyKeys;
import io.matriarch.persistence.projection.EventFeed;
import io.matriarch.persistence.secret.SecretStore;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The API's dependencies.
 *
 * @param ready whether the journal can be reached and the clusters are recovered; asked on every request, must not
 *     block
 */
public record HttpPorts(
        ClusterGateway gateway,
        EventLog log,
        EventFeed feed,
        SecretStore secrets,
        EtcdChoice etcd,
        BooleanSupplier ready,
        InstantSource clock,
        IdempotencyKeys keys,
        AccessPorts access,
        ApiTls tls,
        HandoverPlanner handovers,
        Inspector inspector,
        Optional<RepositoryHosts> repositories,
        Optional<EtcdChanges> etcdChanges,
        Optional<HostAccess> hosts) {}
