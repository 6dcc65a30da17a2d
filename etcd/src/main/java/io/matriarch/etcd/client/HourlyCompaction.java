package io.matriarch.etcd.client;

import java.time.Duration;
import java.util.Optional;

/** Up to which revision etcd's history may be compacted so that an hour of it is left, as is advised for etcd itself. For one thread. */
public final class HourlyCompaction {

    private static final Duration HISTORY = Duration.ofHours(1);

    private long past;
    private long pastNanos;

    /** Takes note of etcd's revision now; returns one that is an hour old, at most once an hour. */
    public Optional<Long> due(long revision, long nowNanos) {
        // A revision that goes back is that of another etcd.
        var known = past > 0 && past <= revision;
        if (known && nowNanos - pastNanos < HISTORY.toNanos()) {
            return Optional.empty();
        }
        var old = Optional.of(past).filter(_ -> known);
        past = revision;
        pastNanos = nowNanos;
        return old;
    }
}
