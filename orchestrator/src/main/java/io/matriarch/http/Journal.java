package io.matriarch.http;

import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.audit.ReplayIndex;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The event log, whose calls block, on threads that may. */
final class Journal {

    private static final int PAGE = 1_000;

    private final EventLog log;
    private final ReplayIndex index;
    private final Executor blocking;

    Journal(EventLog log, Executor blocking) {
        this.log = log;
        this.index = new ReplayIndex(log);
        this.blocking = blocking;
    }

    CompletionStage<List<EventLog.Entry>> read(ClusterName cluster, long from, int limit) {
        return async(() -> log.read(cluster, from, limit));
    }

    CompletionStage<EventLog.StateAt> at(ClusterName cluster, long sequence) {
        return async(() -> index.at(cluster, sequence));
    }

    /** From the first event on, as it is in the database now. */
    CompletionStage<EventLog.StateAt> replayed(ClusterName cluster, long sequence) {
        return async(() -> log.at(cluster, sequence));
    }

    CompletionStage<EventLog.StateAt> at(ClusterName cluster, Instant time) {
        return async(() -> index.at(cluster, time));
    }

    /** The events from that number on, read a page at a time as they are asked for; blocks. */
    Iterator<EventLog.Entry> entries(ClusterName cluster, long from) {
        return Stream.iterate(
                        log.read(cluster, from, PAGE),
                        page -> !page.isEmpty(),
                        page -> log.read(cluster, page.getLast().sequence() + 1, PAGE))
                .flatMap(List::stream)
                .iterator();
    }

    /** What a cluster has become by its last event; blocks. */
    EventLog.StateAt last(ClusterName cluster) {
        return log.at(cluster, Long.MAX_VALUE);
    }

    /** Fails with a {@link Rejection} unless the cluster has, or had, events. */
    CompletionStage<Void> requireKnown(ClusterName cluster) {
        return read(cluster, 1, 1).thenAccept(entries -> {
            if (entries.isEmpty()) {
                throw noSuchCluster(cluster);
            }
        });
    }

    static Rejection noSuchCluster(ClusterName cluster) {
        var refusal = new Refusal.NoSuchCluster(cluster);
        return new Rejection(Fault.of(refusal), refusal.sentence());
    }

    <T> CompletionStage<T> async(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, blocking);
    }
}
