package io.matriarch.simulator.world.postgres;

import io.matriarch.protocol.id.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Writes of clients to a primary with which nothing is wrong. Once one is sent, nothing about it is open but the moments at which it
 * arrives and is flushed: so neither is a thing in the queue. They are made up for, in their order and as of their moments, when
 * somebody looks at the server; and as soon as anything comes between, what is left of them takes the way of every write.
 */
final class Foresight {

    private static final long NEVER = Long.MAX_VALUE;

    private static final class Write {
        private final long arrivesNanos;
        private final long flushNanos;
        private final int bytes;
        private final ForeseenWrite client;
        private final Consumer<WriteAnswer> answer;
        private long end;

        Write(long arrivesNanos, long flushNanos, int bytes, ForeseenWrite client, Consumer<WriteAnswer> answer) {
            this.arrivesNanos = arrivesNanos;
            this.flushNanos = flushNanos;
            this.bytes = bytes;
            this.client = client;
            this.answer = answer;
        }
    }

    private final Server server;
    /** By when they arrive. */
    private final List<Write> coming = new ArrayList<>();
    /** They have arrived, and are being flushed or wait for the next flush. */
    private final List<Write> inserted = new ArrayList<>();

    private long flushedAtNanos = NEVER;
    private long flushedUpTo;
    /** When the next of all this happens. */
    private long dueNanos = NEVER;

    Foresight(Server server) {
        this.server = server;
    }

    /**
     * Takes a write that is on its way, when nothing speaks against that.
     *
     * @param answer for the answer, should something come between
     * @return when it will be committed if nothing does; negative when it has to be sent as usual
     */
    long foresee(long arrivesNanos, int bytes, ForeseenWrite client, Consumer<WriteAnswer> answer) {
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

    /** Makes up for what has happened by now. */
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

    private Data data() {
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

    /** A write should be committed by now. If it is not, more came at once than were foreseen. */
    void conclude(ForeseenWrite client) {
        settle();
        for (var i = 0; i < inserted.size(); i++) {
            if (inserted.get(i).client.equals(client)) {
                spoil();
                return;
            }
        }
    }

    /** Other WAL is about to be written: a flush under way is one of many from now on. */
    void makeWay() {
        settle();
        if (!inserted.isEmpty()) {
            spoil();
        }
    }

    /** Until then the disk is busy with something that was not foreseen. */
    void makeWayUntil(long nanos) {
        if (dueNanos <= nanos) {
            spoil();
        }
    }

    /** Something comes between, or may. */
    void spoil() {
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
        here.forEach(write -> write.client.spoiled(true));
        underWay.forEach(write -> write.client.spoiled(false));
    }
}
