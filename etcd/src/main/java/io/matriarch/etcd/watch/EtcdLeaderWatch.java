package io.matriarch.etcd.watch;

import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.client.EtcdAdmission;
import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdChannels;
import io.matriarch.etcd.client.GrpcEtcdCaller;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@link LeaderWatch} on a real etcd. Listeners of several clusters are called from one virtual thread, so they must
 * not block.
 */
public final class EtcdLeaderWatch implements LeaderWatch {

    private final EtcdChoice choice;
    private final Function<List<String>, EtcdAdmission> admissions;
    private final Ticker ticker;
    private final Map<List<String>, EtcdChannels> channels = new ConcurrentHashMap<>();
    private final Map<EtcdChannels, EtcdCaller> callers = new ConcurrentHashMap<>();
    private final Set<ClusterWatch> running = ConcurrentHashMap.newKeySet();

    /** The watch that was started last. Namespaces are kept apart, because etcd refuses a whole transaction for one forbidden key. */
    private final Map<Scope, ClusterWatch> newest = new HashMap<>();

    private record Scope(EtcdChannels etcd, String namespace) {}

    /** Connects to nothing yet. */
    public EtcdLeaderWatch(EtcdChoice choice, Ticker ticker) {
        this(choice, choice::admission, ticker);
    }

    /** For an external etcd. {@code access} is asked before each new connection, and may block. */
    public static EtcdLeaderWatch external(Supplier<EtcdAccess> access, Ticker ticker) {
        return new EtcdLeaderWatch(new EtcdChoice(List.of()), _ -> new EtcdAdmission(EtcdAccess.OPEN, access), ticker);
    }

    private EtcdLeaderWatch(EtcdChoice choice, Function<List<String>, EtcdAdmission> admissions, Ticker ticker) {
        this.choice = choice;
        this.admissions = admissions;
        this.ticker = ticker;
    }

    @Override
    public Subscription watch(
            ClusterName cluster, String namespace, List<String> declaredEndpoints, Consumer<LeaderKey> listener) {
        var way = channelsOf(declaredEndpoints);
        var watch = new ClusterWatch(way, LeaderKeys.of(namespace, cluster), ticker, listener, running::remove);
        running.add(watch);
        synchronized (newest) {
            var previous = newest.put(new Scope(way, namespace), watch);
            if (previous == null || !watch.startBeside(previous)) {
                watch.start();
            }
        }
        return watch;
    }

    /** Calls over the connections of the watches: an {@link EtcdCaller.Source}. */
    public EtcdCaller caller(List<String> declaredEndpoints) {
        return callers.computeIfAbsent(channelsOf(declaredEndpoints), way -> new GrpcEtcdCaller(way, ticker));
    }

    private EtcdChannels channelsOf(List<String> declaredEndpoints) {
        return channels.computeIfAbsent(
                choice.urls(declaredEndpoints), urls -> new EtcdChannels(urls, admissions.apply(declaredEndpoints)));
    }

    @Override
    public void close() {
        running.forEach(ClusterWatch::close);
        channels.values().forEach(EtcdChannels::close);
    }
}
