package io.matriarch.http;

import io.matriarch.cluster.ClusterGateway;
import io.matriarch.dcs.internal.EtcdChanges;
import io.matriarch.fleet.internal.host.HostAccess;
import io.matriarch.handover.HandoverPlanner;
import io.matriarch.lease.EtcdChoice;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.journal.IdempotencyKeys;
import io.matriarch.persistence.journal.MemoryIdempotencyKeys;
import io.matriarch.persistence.projection.EventFeed;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.repository.internal.RepositoryHosts;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * What the API needs of the rest.
 *
 * @param ready whether the journal can be reached and the clusters are recovered; asked on every request, must not block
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

    /** Without the maintenance of hosts. */
    public HttpPorts(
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
            Optional<EtcdChanges> etcdChanges) {
        this(
                gateway,
                log,
                feed,
                secrets,
                etcd,
                ready,
                clock,
                keys,
                access,
                tls,
                handovers,
                repositories,
                etcdChanges,
                Optional.empty());
    }

    /** Without trying etcd. */
    public HttpPorts(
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
            Optional<RepositoryHosts> repositories) {
        this(
                gateway,
                log,
                feed,
                secrets,
                etcd,
                ready,
                clock,
                keys,
                access,
                tls,
                handovers,
                repositories,
                Optional.empty());
    }

    /** Without trying backup repositories. */
    public HttpPorts(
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
            HandoverPlanner handovers) {
        this(gateway, log, feed, secrets, etcd, ready, clock, keys, access, tls, handovers, Optional.empty());
    }

    /** Without adoption and release. */
    public HttpPorts(
            ClusterGateway gateway,
            EventLog log,
            EventFeed feed,
            SecretStore secrets,
            EtcdChoice etcd,
            BooleanSupplier ready,
            InstantSource clock,
            IdempotencyKeys keys,
            AccessPorts access,
            ApiTls tls) {
        this(gateway, log, feed, secrets, etcd, ready, clock, keys, access, tls, HandoverPlanner.NONE);
    }

    /** With named tokens in memory, no audit log and no CA. */
    public HttpPorts(
            ClusterGateway gateway,
            EventLog log,
            EventFeed feed,
            SecretStore secrets,
            EtcdChoice etcd,
            BooleanSupplier ready,
            InstantSource clock,
            IdempotencyKeys keys) {
        this(gateway, log, feed, secrets, etcd, ready, clock, keys, AccessPorts.inMemory(), ApiTls.NONE);
    }

    /** With idempotency keys in memory. */
    public HttpPorts(
            ClusterGateway gateway,
            EventLog log,
            EventFeed feed,
            SecretStore secrets,
            EtcdChoice etcd,
            BooleanSupplier ready,
            InstantSource clock) {
        this(gateway, log, feed, secrets, etcd, ready, clock, new MemoryIdempotencyKeys());
    }
}
