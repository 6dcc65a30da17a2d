package io.matriarch.orchestrator.etcd;

import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.admin.EtcdClientFiles;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.watch.EtcdLeaderWatch;
import io.matriarch.protocol.id.ClusterName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One client for all clusters with the same endpoints and credentials. It is closed when its last user is. No call blocks. */
public final class EtcdPool implements AutoCloseable {

    private record Key(EtcdConnection connection, boolean external) {}

    private record Entry(EtcdLeaderWatch client, Set<Use> uses) {}

    private final Optional<EtcdClientFiles> prepared;
    private final Ticker ticker;
    private final Map<Key, Entry> entries = new HashMap<>();

    public EtcdPool(EtcdChoice server, Ticker ticker) {
        this.prepared = server.prepared();
        this.ticker = ticker;
    }

    public final class Use implements AutoCloseable {
        private final Key key;
        private final Entry entry;

        private Use(Key key, Entry entry) {
            this.key = key;
            this.entry = entry;
        }

        Use again() {
            return open(key.connection(), key.external());
        }

        public EtcdCaller caller() {
            return entry.client().caller(key.connection().endpoints());
        }

        LeaderWatch.Subscription watch(
                ClusterName cluster, String namespace, Consumer<LeaderWatch.LeaderKey> listener) {
            return entry.client().watch(cluster, namespace, key.connection().endpoints(), listener);
        }

        @Override
        public void close() {
            synchronized (EtcdPool.this) {
                if (entry.uses().remove(this) && entry.uses().isEmpty()) {
                    entries.remove(key);
                    entry.client().close();
                }
            }
        }
    }

    public synchronized Use open(EtcdConnection connection, boolean external) {
        var key = new Key(connection, external);
        var entry = entries.computeIfAbsent(
                key,
                _ -> new Entry(
                        new EtcdLeaderWatch(
                                new EtcdChoice(List.of(), connection.access(), prepared.filter(_ -> !external)),
                                ticker),
                        new HashSet<>()));
        var use = new Use(key, entry);
        entry.uses().add(use);
        return use;
    }

    @Override
    public synchronized void close() {
        entries.values().forEach(entry -> entry.client().close());
    }
}
