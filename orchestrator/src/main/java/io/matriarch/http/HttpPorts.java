package io.matriarch.http;

import io.matriarch.cluster.ClusterGateway;
import io.matriarch.dcs.internal.EtcdChanges;
import io.matriarch.fleet.internal.host.HostAccess;
import io.matriarch.handover.HandoverPlanner;
import io.matriarch.lease.EtcdChoice;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.journal.IdempotencyKeys;
import io.matriarch.persistence.projection.EventFeed;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.repository.internal.RepositoryHosts;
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
        Optional<RepositoryHosts> repositories,
        Optional<EtcdChanges> etcdChanges,
        Optional<HostAccess> hosts) {
}
