package io.matriarch.orchestrator.etcd;

import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.move.ClusterKeyspace;
import io.matriarch.etcd.move.EtcdFollower;
import io.matriarch.etcd.watch.EtcdLeaderWatch;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.etcd.EtcdMove;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects each cluster to the etcd that it uses, and follows when that changes. */
public final class ClusterEtcds implements LeaderWatch, EtcdCaller.Source {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterEtcds.class);

    /** For callers that name no cluster's settings. */
    private final EtcdLeaderWatch shared;

    private final EtcdPool pool;
    private final EtcdSettings etcds;
    private final EtcdChanges changes;
    private final Ticker ticker;
    private final Map<ClusterName, Watched> watched = new ConcurrentHashMap<>();

    public ClusterEtcds(EtcdChanges changes, Ticker ticker) {
        this.changes = changes;
        this.etcds = changes.settings();
        var server = etcds.server().get();
        this.shared = new EtcdLeaderWatch(server, ticker);
        this.pool = new EtcdPool(server, ticker);
        this.ticker = ticker;
    }

    /** The connection for an agent's configuration. The orchestrator switches to it too. Blocks. */
    public EtcdConnection declared(ClusterName cluster, ClusterSettings settings) {
        var declared = etcds.declared(cluster, settings);
        Optional.ofNullable(watched.get(cluster))
                .filter(one -> !declared.equals(one.lastDeclared))
                .ifPresent(one -> one.follower.wake());
        return declared;
    }

    private final class Watched implements Subscription, EtcdFollower.Owner {
        private final ClusterName cluster;
        private final Consumer<LeaderKey> listener;
        private final EtcdFollower follower = new EtcdFollower(this, ticker);
        private volatile ClusterSettings settings;
        private volatile @Nullable EtcdConnection lastDeclared;
        private volatile boolean closed;
        private Optional<EtcdPool.Use> client = Optional.empty();
        private Optional<Subscription> watch = Optional.empty();
        private Optional<String> reported = Optional.empty();

        Watched(ClusterName cluster, ClusterSettings settings, Consumer<LeaderKey> listener) {
            this.cluster = cluster;
            this.settings = settings;
            this.listener = listener;
        }

        @Override
        public void configure(ClusterSettings next) {
            var before = settings;
            settings = next;
            if (!before.etcdEndpoints().equals(next.etcdEndpoints())
                    || !before.named().equals(next.named())) {
                follower.wake();
            }
        }

        @Override
        public void attempt(EtcdMove move, ClusterSettings recorded, Consumer<EtcdMove.Outcome> done) {
            Thread.ofVirtual().name("etcd-move").start(() -> {
                var outcome = changes.attempt(cluster, recorded, move);
                if (!(outcome instanceof EtcdMove.Outcome.Waiting)) {
                    follower.wake();
                }
                done.accept(outcome);
            });
        }

        @Override
        public EtcdConnection declared() {
            etcds.recordSource(cluster, settings);
            var declared = etcds.declared(cluster, settings);
            lastDeclared = declared;
            return declared;
        }

        @Override
        public ClusterKeyspace keyspace() {
            return ClusterKeyspace.of(cluster, settings);
        }

        @Override
        public Optional<EtcdConnection> stored() {
            return etcds.stored(cluster);
        }

        @Override
        public void store(EtcdConnection inUse) {
            if (!closed) {
                etcds.store(cluster, inUse);
            }
        }

        @Override
        public Runnable connect(EtcdConnection next) {
            var own = etcds.asOrchestrator(next);
            return () -> use(own);
        }

        private synchronized void use(EtcdConnection next) {
            if (!closed) {
                var use = pool.open(next, settings.usesExternalEtcd());
                disconnect();
                client = Optional.of(use);
                watch = Optional.of(use.watch(cluster, settings.namespace(), listener));
            }
        }

        synchronized Optional<EtcdPool.Use> borrow() {
            return client.map(EtcdPool.Use::again);
        }

        @Override
        public Optional<InstanceId> instance() {
            return Optional.empty();
        }

        @Override
        public void report(Optional<String> obstacle) {
            if (!obstacle.equals(reported)) {
                obstacle.ifPresent(why -> LOG.warn("{}: {}", cluster, why));
            }
            reported = obstacle;
        }

        @Override
        public synchronized void refresh() {
            watch.ifPresent(Subscription::refresh);
        }

        @Override
        public void forget() {
            close();
            Thread.ofVirtual().name("etcd-forget").start(() -> etcds.forget(cluster));
        }

        @Override
        public synchronized void close() {
            closed = true;
            watched.remove(cluster, this);
            follower.close();
            disconnect();
        }

        private void disconnect() {
            watch.ifPresent(Subscription::close);
            client.ifPresent(EtcdPool.Use::close);
            client = Optional.empty();
        }
    }

    /** Each call goes to the etcd that is in use at that moment, and keeps its client open. */
    private final class ClusterCaller implements EtcdCaller {
        private final ClusterName cluster;
        private final ClusterSettings settings;

        ClusterCaller(ClusterName cluster, ClusterSettings settings) {
            this.cluster = cluster;
            this.settings = settings;
        }

        @Override
        public <R> void call(EtcdStep<R> step, Duration timeout, Consumer<R> done) {
            Consumer<EtcdPool.Use> call = use -> use.caller().call(step, timeout, result -> {
                use.close();
                done.accept(result);
            });
            Optional.ofNullable(watched.get(cluster))
                    .flatMap(Watched::borrow)
                    .ifPresentOrElse(
                            call,
                            () -> Thread.ofVirtual().name("etcd").start(() -> {
                                try {
                                    call.accept(open());
                                } catch (JournalException
                                        | UncheckedIOException
                                        | IllegalArgumentException unreadable) {
                                    done.accept(unanswered(
                                            step, "cannot read the etcd settings: " + unreadable.getMessage()));
                                }
                            }));
        }

        private EtcdPool.Use open() {
            return pool.open(etcds.asOrchestrator(etcds.inUse(cluster, settings)), settings.usesExternalEtcd());
        }

        @Override
        public Watch watch(List<String> keys, Runnable changed) {
            throw new UnsupportedOperationException("an orchestrator watches through LeaderWatch");
        }
    }

    private static <R> R unanswered(EtcdStep<R> step, String why) {
        return switch (step) {
            case EtcdStep.Done<R>(var result) -> result;
            case EtcdStep.Transact<R> next -> unanswered(next.then().apply(new EtcdReply.NoAnswer<>(why)), why);
            case EtcdStep.Grant<R> next -> unanswered(next.then().apply(new EtcdReply.NoAnswer<>(why)), why);
            case EtcdStep.KeepAlive<R> next -> unanswered(next.then().apply(new EtcdReply.NoAnswer<>(why)), why);
            case EtcdStep.Revoke<R> next -> unanswered(next.then().apply(new EtcdReply.NoAnswer<>(why)), why);
        };
    }

    @Override
    public Subscription watch(ClusterName cluster, ClusterSettings settings, Consumer<LeaderKey> listener) {
        var one = new Watched(cluster, settings, listener);
        watched.put(cluster, one);
        one.follower.start();
        return one;
    }

    @Override
    public Subscription watch(
            ClusterName cluster, String namespace, List<String> declaredEndpoints, Consumer<LeaderKey> listener) {
        return shared.watch(cluster, namespace, declaredEndpoints, listener);
    }

    @Override
    public EtcdCaller of(ClusterName cluster, ClusterSettings settings) {
        return new ClusterCaller(cluster, settings);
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
        watched.values().forEach(Watched::close);
        shared.close();
        pool.close();
    }
}
