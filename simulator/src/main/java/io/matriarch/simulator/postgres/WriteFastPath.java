package io.matriarch.simulator.postgres;

import io.matriarch.protocol.id.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The fast path for writes to a healthy primary in async mode. Their arrival and flush times are known when they are
 * sent, so they need no scheduled events. They are applied in order when the server's state is next read. Any
 * disturbance moves the remaining ones to the normal path.
 */
final class WriteFastPath {

    private static final long NEVER = Long.MAX_VALUE;

    private static final class Write {
        private final long arrivesNanos;
        private final long flushNanos;
        private final int bytes;
        private final FastPathClient client;
        private final Consumer<WriteAnswer> answer;
        private long end;

        Write(long arrivesNanos, long flushNanos, int bytes, FastPathClient client, Consumer<WriteAnswer> answer) {
            this.arrivesNanos = arrivesNanos;
            this.flushNanos = flushNanos;
            this.bytes = bytes;
            this.client = client;
            this.answer = answer;
        }
    }

    private final VirtualServer server;
    /** In the order of arrival. */
    private final List<Write> coming = new ArrayList<>();
    /** They have arrived, and are being flushed or wait for the next flush. */
    private final List<Write> inserted = new ArrayList<>();

    private long flushedAtNanos = NEVER;
    private long flushedUpTo;
    /** The time of the next arrival or flush. */
    private long dueNanos = NEVER;

    WriteFastPath(VirtualServer server) {
        this.server = server;
    }

    /**
     * Accepts a write in transit, if the server is undisturbed.
     *
     * @param answer receives the answer if the write falls back to the normal path
     * @return when it will be committed; negative if it has to take the normal path
     */
    long tryAccept(long arrivesNanos, int bytes, FastPathClient client, Consumer<WriteAnswer> answer) {
        if (!server.takesWritesUndisturbed()) {
            return -1;
        }
        var flushNanos = server.machine.draw(server.machine.calibration.walFlush());
        var place = coming.size();
        while (place > 0 && coming.get(place - 1).arrivesNanos > arrivesNanos) {
            place--;
        }
        coming.add(place, new Write(arrivesNanos, flushNanos, bytes, client, answer));
        dueNanos = Math.min(dueNanos, arrivesNanos);
        return arrivesNanos + flushNanos;
    }

    /** Applies the arrivals and flushes up to now. */
    void settle() {
        var now = server.machine.now();
        while (dueNanos <= now) {
            if (dueNanos == flushedAtNanos) {
                flushed();
            } else {
                arrived(coming.removeFirst());
            }
            dueNanos = Math.min(flushedAtNanos, coming.isEmpty() ? NEVER : coming.getFirst().arrivesNanos);
        }
    }

    private DataFiles data() {
        return Objects.requireNonNull(server.disk.data(), "a primary without data");
    }

    private void arrived(Write write) {
        write.end = Commits.insertCommit(data(), write.bytes);
        inserted.add(write);
        if (flushedAtNanos == NEVER) {
            flush(write.arrivesNanos, write.flushNanos);
        }
    }

    private void flush(long atNanos, long takesNanos) {
        var data = data();
        data.written = data.inserted;
        flushedUpTo = data.written;
        flushedAtNanos = atNanos + takesNanos;
    }

    private void flushed() {
        var atNanos = flushedAtNanos;
        var data = data();
        flushedAtNanos = NEVER;
        data.flushed = flushedUpTo;
        server.flushedAsOf(atNanos);
        while (!inserted.isEmpty() && inserted.getFirst().end <= flushedUpTo) {
            var write = inserted.removeFirst();
            write.client.committed(atNanos, data.branch.timeline, new Lsn(write.end));
        }
        if (!inserted.isEmpty()) {
            flush(atNanos, inserted.getFirst().flushNanos);
        }
    }

    /** A write should be committed by now. If concurrent writes have delayed it, all fall back to the normal path. */
    void conclude(FastPathClient client) {
        settle();
        for (var i = 0; i < inserted.size(); i++) {
            if (inserted.get(i).client.equals(client)) {
                fallBack();
                return;
            }
        }
    }

    /** Called before other WAL is written, which has to share a flush in progress. */
    void beforeOtherWal() {
        settle();
        if (!inserted.isEmpty()) {
            fallBack();
        }
    }

    /** Another flush keeps the disk busy until then. */
    void diskBusyUntil(long nanos) {
        if (dueNanos <= nanos) {
            fallBack();
        }
    }

    /** Moves all pending writes to the normal path. */
    void fallBack() {
        settle();
        if (dueNanos == NEVER) {
            return;
        }
        var here = List.copyOf(inserted);
        var underWay = List.copyOf(coming);
        inserted.clear();
        coming.clear();
        dueNanos = NEVER;
        if (!here.isEmpty()) {
            var leftNanos = flushedAtNanos - server.machine.now();
            flushedAtNanos = NEVER;
            here.forEach(write -> server.commits.resume(write.end, write.answer));
            server.commits.resumeFlush(flushedUpTo, leftNanos);
        }
        here.forEach(write -> write.client.fellBack(true));
        underWay.forEach(write -> write.client.fellBack(false));
    }
}
