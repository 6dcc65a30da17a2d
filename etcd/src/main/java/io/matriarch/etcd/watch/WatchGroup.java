package io.matriarch.etcd.watch;

import io.etcd.jetcd.api.WatchResponse;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.client.Budget;
import io.matriarch.etcd.client.EtcdCalls;
import io.matriarch.etcd.client.EtcdChannels;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.client.EtcdTransaction.Answer;
import io.matriarch.etcd.client.EtcdWire;
import io.matriarch.etcd.client.KeyStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watches of one etcd that share a thread, a transaction for each poll and a stream of changes. Listeners only get the
 * results of linearizable reads; the stream says which keys to read before the next poll. So an event that is lost,
 * late or compacted away costs a second at most. The group ends with its last watch.
 */
final class WatchGroup {

    /** Below etcd's default {@code --max-txn-ops} of 128. */
    static final int MOST_READS = 100;

    private final EtcdChannels channels;
    private final Ticker ticker;
    private final List<ClusterWatch> watches = new CopyOnWriteArrayList<>();
    private final Semaphore wakeups = new Semaphore(0);
    private final Thread thread = Thread.ofVirtual().name("leader-watch").unstarted(this::run);

    private @Nullable KeyStream stream;
    private List<ClusterWatch> streamed = List.of();
    private long questionedNanos;

    WatchGroup(EtcdChannels channels, Ticker ticker) {
        this.channels = channels;
        this.ticker = ticker;
    }

    void start(ClusterWatch first) {
        watches.add(first);
        thread.start();
    }

    /** False if the group is full or has ended. */
    synchronized boolean add(ClusterWatch watch) {
        if (watches.isEmpty() || (watches.size() + 1) * watch.reads().size() > MOST_READS) {
            return false;
        }
        watches.add(watch);
        wake();
        return true;
    }

    /** Without an interrupt: a cancelled call would close the connection that other groups use. */
    synchronized void remove(ClusterWatch watch) {
        watches.remove(watch);
        wake();
    }

    void wake() {
        wakeups.release();
    }

    private void run() {
        var pollNanos = ticker.nanos();
        try {
            while (!watches.isEmpty()) {
                var began = ticker.nanos();
                var polling = began - pollNanos >= 0;
                var present = List.copyOf(watches);
                var due = present.stream()
                        .filter(watch -> watch.takeDue() || polling)
                        .toList();
                var answered = !due.isEmpty() && read(due);
                if (answered) {
                    keepStream(present);
                }
                if (due.size() == present.size()) {
                    // No pause after a read that timed out, because the next one has to report that etcd is
                    // unreachable.
                    pollNanos = (answered ? ticker.nanos() : began) + WatchRule.POLL.toNanos();
                }
                if (wakeups.tryAcquire(pollNanos - ticker.nanos(), TimeUnit.NANOSECONDS)) {
                    wakeups.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (stream != null) {
                stream.cancel();
            }
        }
    }

    /** Returns whether etcd has answered. */
    private boolean read(List<ClusterWatch> due) {
        var reads = due.stream().flatMap(watch -> watch.reads().stream()).toList();
        var request = EtcdWire.request(new EtcdTransaction(List.of(), reads, List.of()));
        var reply = channels.ask(
                Budget.of(ticker, WatchRule.POLL_TIMEOUT), (channel, limit) -> EtcdCalls.txn(channel, request, limit));
        var now = ticker.nanos();
        var from = 0;
        for (var watch : due) {
            var to = from + watch.reads().size();
            watch.onReply(part(reply, from, to), now);
            from = to;
        }
        return reply instanceof EtcdReply.Answer;
    }

    private static EtcdReply<Answer> part(EtcdReply<Answer> reply, int from, int to) {
        return reply instanceof EtcdReply.Answer<Answer>(var all)
                ? new EtcdReply.Answer<>(new Answer(all.succeeded(), all.read().subList(from, to), all.revision()))
                : reply;
    }

    /** Opens a stream unless one lives that covers these watches. */
    private void keepStream(List<ClusterWatch> present) {
        if (stream != null) {
            if (streamed.containsAll(present) && lives(stream)) {
                return;
            }
            stream.cancel();
        }
        var byKey = new HashMap<String, List<ClusterWatch>>();
        present.forEach(watch -> watch.urgentKeys()
                .forEach(key ->
                        byKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(watch)));
        questionedNanos = ticker.nanos();
        streamed = present;
        stream = KeyStream.open(
                channels.preferred(), List.copyOf(byKey.keySet()), response -> onChange(response, present, byKey));
    }

    /** A key may have changed between the last read and the start of its watch, and etcd does not say which watch has started. */
    private static void onChange(
            WatchResponse response, List<ClusterWatch> all, Map<String, List<ClusterWatch>> byKey) {
        if (response.getCreated()) {
            all.forEach(ClusterWatch::refresh);
        }
        for (var event : response.getEventsList()) {
            byKey.getOrDefault(event.getKv().getKey().toStringUtf8(), List.of()).forEach(ClusterWatch::refresh);
        }
    }

    private boolean lives(KeyStream current) {
        if (current.hasEnded()) {
            return false;
        }
        if (ticker.nanos() - questionedNanos < WatchRule.POLL.toNanos()) {
            return true;
        }
        questionedNanos = ticker.nanos();
        return current.livesAfterPollOn(channels.preferred());
    }
}
