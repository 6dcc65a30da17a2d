package io.matriarch.simulator.postgres;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.simulator.history.TraceEvent;
import java.util.Objects;

/** The faults of a disk that loses or damages WAL after it was flushed. */
record FaultyDisk(VirtualServer server) {
    /** A few seconds of the usual workload. */
    private static final long RECENT_BYTES = 100_000;

    void damage() {
        server.settle();
        var data = server.disk.data();
        if (data == null || data.flushed <= data.redo + 1 || data.faults.damagedAt != WalFaults.NOWHERE) {
            return;
        }
        var replayed =
                server.phase() == VirtualServer.Phase.RUNNING && !server.isPrimary() ? server.replayed() : data.flushed;
        var at = replayed < data.flushed ? server.machine.random.nextLong(replayed, data.flushed) : recent(data);
        data.faults.damagedAt = at;
        if (at >= replayed) {
            data.faults.replayEndsAt = at;
            data.faults.receivedSinceStart = true;
        }
        note(data, at, data.flushed, false);
        server.receiver.stopIfStuck();
    }

    /** Loses the end of the WAL, or all of it. The host has to be down. */
    void lose(boolean all) {
        var data = server.disk.data();
        if (data == null || data.flushed <= data.redo + 1) {
            return;
        }
        var had = data.flushed;
        data.truncate(all ? data.redo : recent(data));
        data.faults.empty |= all;
        note(data, data.flushed, had, !data.hasLostItsEnd());
    }

    /** The result restores the files, and needs the host to be down. */
    Runnable snapshot() {
        server.settle();
        var then = server.disk.data();
        if (then == null) {
            return () -> {};
        }
        var older = then.snapshot();
        var rule = server.disk.waitsFor();
        return () -> {
            var now = Objects.requireNonNullElse(server.disk.data(), then);
            older.faults.lostUpTo = now.flushed;
            server.disk.rewoundTo(older);
            server.disk.waitFor(rule);
            note(now, older.flushed, now.flushed, true);
        };
    }

    /** Loses the WAL that was written but not flushed, as a power loss does. */
    void loseUnsynced() {
        var data = server.disk.data();
        if (data != null && data.written > data.flushed) {
            server.machine.history.note(new TraceEvent.WalDiscarded(
                    server.machine.self, data.branch.timeline, new Lsn(data.flushed), new Lsn(data.written), false));
            data.endAt(data.flushed);
        }
    }

    private long recent(DataFiles data) {
        return server.machine.random.nextLong(Math.max(data.redo + 1, data.flushed - RECENT_BYTES), data.flushed);
    }

    private void note(DataFiles data, long from, long to, boolean traceless) {
        server.machine.history.note(new TraceEvent.WalLost(
                server.machine.self, data.branch.timeline, new Lsn(from), new Lsn(to), traceless));
    }
}
