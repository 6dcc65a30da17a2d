package io.matriarch.simulator.etcd;

import io.matriarch.etcd.client.EtcdCaller;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.simulator.network.NetworkHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** One process's {@link EtcdCaller} in virtual time. */
public final class VirtualCaller implements EtcdCaller {

    private final VirtualEtcd etcd;
    private final NetworkHost from;
    private final EtcdClient client;
    private final List<KeyWatch> watches = new ArrayList<>();

    VirtualCaller(VirtualEtcd etcd, NetworkHost from) {
        this.etcd = etcd;
        this.from = from;
        this.client = new EtcdClient(etcd, from);
    }

    @Override
    public <R> void call(EtcdStep<R> step, Duration timeout, Consumer<R> done) {
        client.run(step, etcd.time.nowNanos() + timeout.toNanos(), done);
    }

    @Override
    public Watch watch(List<String> keys, Runnable changed) {
        var watch = new KeyWatch(keys, changed);
        watches.add(watch);
        return watch;
    }

    /** The process has died, and sends and receives nothing more. */
    public void forget() {
        client.forget();
        List.copyOf(watches).forEach(KeyWatch::close);
    }

    /** Suspends or resumes the process and its calls. */
    public void freeze(boolean on) {
        client.freeze(on);
    }

    /** A stream that has fallen silent is replaced after as many polls as in production. */
    final class KeyWatch implements Watch {

        private final List<String> keys;
        private final Runnable changed;
        private Optional<NetworkHost> member = Optional.empty();
        private int unanswered;

        private KeyWatch(List<String> keys, Runnable changed) {
            this.keys = keys;
            this.changed = changed;
        }

        @Override
        public void keepOpen() {
            if (member.isEmpty() && unanswered-- <= 0) {
                member = Optional.of(client.preferred());
                etcd.keyWatches.add(this);
                notifyChange();
            }
        }

        void written(String key) {
            if (keys.contains(key)) {
                notifyChange();
            }
        }

        private void notifyChange() {
            member.filter(source -> etcd.network.passes(source, from))
                    .ifPresent(source -> etcd.time.afterNanos(etcd.network.drawNanos(source, from), changed));
        }

        void fallSilent() {
            etcd.keyWatches.remove(this);
            member = Optional.empty();
            unanswered = EtcdCaller.Watch.MOST_UNANSWERED;
        }

        @Override
        public void close() {
            etcd.keyWatches.remove(this);
            watches.remove(this);
        }
    }
}
