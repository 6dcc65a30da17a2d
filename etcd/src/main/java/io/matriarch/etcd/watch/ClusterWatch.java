package io.matriarch.etcd.watch;

import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.EtcdChannels;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.etcd.lease.LeaderTransactions;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One cluster's keys, watched. A {@link WatchGroup} reads them, together with those of other clusters. */
final class ClusterWatch implements LeaderWatch.Subscription {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatch.class);

    private final EtcdChannels channels;
    private final LeaderKeys keys;
    private final List<EtcdTransaction.Operation> reads;
    private final Ticker ticker;
    private final Consumer<LeaderKey> listener;
    private final Consumer<ClusterWatch> onClose;
    private final AtomicBoolean due = new AtomicBoolean(true);

    private volatile @Nullable WatchGroup group;
    private volatile boolean closed;
    private long answeredNanos;

    ClusterWatch(
            EtcdChannels channels,
            LeaderKeys keys,
            Ticker ticker,
            Consumer<LeaderKey> listener,
            Consumer<ClusterWatch> onClose) {
        this.channels = channels;
        this.keys = keys;
        this.reads = new LeaderTransactions(keys).read().then();
        this.ticker = ticker;
        this.listener = listener;
        this.onClose = onClose;
        this.answeredNanos = ticker.nanos();
    }

    /** Starts in a new group, which others may join. */
    void start() {
        var own = new WatchGroup(channels, ticker);
        group = own;
        own.start(this);
    }

    /** Starts in the group of {@code other}; false if that is full or has ended. */
    boolean startBeside(ClusterWatch other) {
        var shared = other.group;
        group = shared;
        return shared != null && shared.add(this);
    }

    @Override
    public void refresh() {
        due.set(true);
        var current = group;
        if (current != null) {
            current.wake();
        }
    }

    @Override
    public void close() {
        closed = true;
        var current = group;
        if (current != null) {
            current.remove(this);
        }
        onClose.accept(this);
    }

    List<EtcdTransaction.Operation> reads() {
        return reads;
    }

    /** The keys whose changes are reported at once. A change of the others waits for the next poll. */
    List<String> urgentKeys() {
        return List.of(keys.leader(), keys.epoch());
    }

    /** Whether a read was asked for since the last call. */
    boolean takeDue() {
        return due.getAndSet(false);
    }

    /** Called by the group's thread with the reply to {@link #reads}. */
    void onReply(EtcdReply<EtcdTransaction.Answer> read, long nowNanos) {
        var reply = LeaderTransactions.unlessMoved(read);
        WatchRule.toReport(reply, nowNanos - answeredNanos).ifPresent(this::notifyListener);
        if (reply instanceof EtcdReply.Answer) {
            answeredNanos = nowNanos;
        }
    }

    // An exception from a listener must not end the watch.
    private void notifyListener(LeaderKey key) {
        if (closed) {
            return;
        }
        try {
            listener.accept(key);
        } catch (RuntimeException e) {
            LOG.error("the listener of {} failed on {}", keys.leader(), key, e);
        }
    }
}
