package io.matriarch.server;

import io.matriarch.lease.EtcdCaller;
import io.matriarch.lease.EtcdChoice;
import io.matriarch.lease.EtcdLeaderWatch;
import io.matriarch.lease.LeaderWatch;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.agent.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.internal.member.EtcdSecrets;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.runtime.Ticker;
import io.matriarch.secret.internal.SecretRevisions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Leads each cluster to its etcd: over the server's shared connections, or over its own to an external one. */
final class ClusterEtcds implements LeaderWatch, EtcdCaller.Source {

    private final EtcdLeaderWatch shared;
    private final SecretStore secrets;
    private final Ticker ticker;
    private final Map<ClusterName, External> externals = new ConcurrentHashMap<>();

    ClusterEtcds(EtcdChoice choice, SecretStore secrets, Ticker ticker) {
        this.shared = new EtcdLeaderWatch(choice, ticker);
        this.secrets = secrets;
        this.ticker = ticker;
    }

    private final class External {
        private final ClusterName cluster;
        private final EtcdLeaderWatch etcd = EtcdLeaderWatch.external(this::access, ticker);
        private volatile ClusterSettings settings;
        private volatile EtcdAccess last = EtcdAccess.OPEN;

        External(ClusterName cluster, ClusterSettings settings) {
            this.cluster = cluster;
            this.settings = settings;
        }

        /** The plain names follow every apply. Only the first revision may not be activated yet. */
        private EtcdAccess access() {
            try {
                var revision = new SecretRevisions(secrets).view(cluster, settings);
                last = EtcdSecrets.access(
                        settings, name -> secrets.get(cluster, name).or(() -> revision.get(name)));
            } catch (JournalException unavailable) {
                // The last credentials are still good for releasing the decider key.
            }
            return last;
        }
    }

    private EtcdLeaderWatch etcd(ClusterName cluster, ClusterSettings settings) {
        if (!settings.usesExternalEtcd()) {
            return shared;
        }
        var external = externals.computeIfAbsent(cluster, _ -> new External(cluster, settings));
        external.settings = settings;
        return external.etcd;
    }

    @Override
    public Subscription watch(ClusterName cluster, ClusterSettings settings, Consumer<LeaderKey> listener) {
        return etcd(cluster, settings).watch(cluster, settings, listener);
    }

    @Override
    public Subscription watch(
            ClusterName cluster, String namespace, List<String> declaredEndpoints, Consumer<LeaderKey> listener) {
        return shared.watch(cluster, namespace, declaredEndpoints, listener);
    }

    @Override
    public EtcdCaller of(ClusterName cluster, ClusterSettings settings) {
        return etcd(cluster, settings).caller(settings.etcdEndpoints());
    }

    @Override
    public EtcdCaller of(List<String> declaredEndpoints) {
        return shared.caller(declaredEndpoints);
    }

    @Override
    public <T> T trying(List<String> endpoints, EtcdAccess access, Function<EtcdCaller, T> work) {
        try (var etcd = EtcdLeaderWatch.external(() -> access, ticker)) {
            return work.apply(etcd.caller(endpoints));
        }
    }

    @Override
    public void close() {
        shared.close();
        externals.values().forEach(external -> external.etcd.close());
    }
}
