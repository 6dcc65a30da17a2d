package io.matriarch.simulator.client;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.VirtualTime;
import java.util.random.RandomGenerator;

/**
 * One client, with one write in flight at a time. To keep the event queue short, the next write's send time is fixed
 * when the previous write ends, a healthy server takes the fast path ({@link FastPathWrite}), and one timer serves all
 * timeouts.
 */
final class Writer {

    /** Whether a client closes a working connection. */
    enum Stickiness {
        /** Never. */
        STICKY,
        /** Every few writes, to reconnect to a random member. */
        RECONNECTING,
        /** Never; and it runs on the host of the server it writes to, so no partition separates the two. */
        LOCAL
    }

    private static final long MILLI = 1_000_000;

    private static final long RETRY_NANOS = 10 * MILLI;

    /**
     * The retry delay after {@link #PERSISTENT_NANOS} without a success. More refusals would only slow the trial down.
     */
    private static final long LATE_RETRY_NANOS = 40 * MILLI;

    private static final long PERSISTENT_NANOS = 1_000 * MILLI;

    private static final long TIMEOUT_NANOS = 1_000 * MILLI;

    /** After a timeout a member is avoided for the sum of its timeouts since its last answer, up to this limit. */
    private static final long MOST_AVOID_NANOS = 3_000 * MILLI;

    private static final int RECONNECT_AFTER_WRITES = 5;

    private final Clients clients;
    private final VirtualTime time;
    private final Network network;
    private final RandomGenerator random;
    private final Stickiness stickiness;
    private final WritePace pace;
    private final long[] avoidUntilNanos;
    private final int[] timeouts;
    private int target;
    private boolean connected;
    private int writesSinceReconnect;
    private long lastSuccessNanos;

    /** The number of the write in flight; 0 if there is none. */
    private long write;

    private long sentNanos;

    Writer(Clients clients, RandomGenerator random, Stickiness stickiness, WritePace pace) {
        this.pace = pace;
        this.clients = clients;
        this.time = clients.time();
        this.network = clients.network();
        this.random = random;
        this.stickiness = stickiness;
        this.avoidUntilNanos = new long[clients.servers().size()];
        this.timeouts = new int[avoidUntilNanos.length];
    }

    /** The client's host while it writes to {@code server}. */
    private NetworkHost place(WriteTarget server) {
        return stickiness == Stickiness.LOCAL ? server.place() : NetworkHost.CLIENTS;
    }

    void begin() {
        target = random.nextInt(avoidUntilNanos.length);
        lastSuccessNanos = time.nowNanos();
        sendIn(random.nextLong(pace.everyNanos()));
        time.at(sentNanos + TIMEOUT_NANOS, this::watch);
    }

    private void sendIn(long delayNanos) {
        write = clients.nextWrite();
        sentNanos = time.nowNanos() + delayNanos;
        var mine = write;
        var sent = sentNanos;
        var bytes = pace.drawBytes(random);
        var server = clients.servers().get(target);
        // A new connection needs a round trip before the write can be sent.
        var ways = connected ? 1 : 3;
        var way = network.route(place(server), server.place());
        var arrives = sent + way.drawNanos() * ways;
        var inbox = new Inbox(this, server, mine, sent);
        if (!FastPathWrite.send(inbox, bytes, arrives, way, network.route(server.place(), place(server)))) {
            time.at(arrives, () -> arrive(inbox, bytes));
        }
    }

    /** A write reaches its server. */
    void arrive(Inbox inbox, int bytes) {
        if (clients.isRunning()
                && network.passes(place(inbox.server()), inbox.server().place())) {
            inbox.server().write(inbox.write(), bytes, inbox.sentNanos(), inbox);
        }
    }

    VirtualTime time() {
        return time;
    }

    /** Carries the answer to one write to its client. */
    record Inbox(Writer writer, WriteTarget server, long write, long sentNanos) implements WriteTarget.Answers {

        @Override
        public void committed(Timeline timeline, Lsn end) {
            carry(() -> writer.onCommitted(this, timeline, end));
        }

        /** The commit's acknowledgement has reached the client. */
        void arrived(Timeline timeline, Lsn end) {
            if (isWaitedFor()) {
                writer.onCommitted(this, timeline, end);
            }
        }

        @Override
        public void refused(String why) {
            carry(() -> writer.onRefused(this, why));
        }

        @Override
        public void broken(String why) {
            carry(() -> writer.onBroken(this, why));
        }

        private void carry(Runnable arrival) {
            // A connection carries one write at a time, so no order has to be kept.
            writer.network.send(server.place(), writer.place(server), () -> {
                if (isWaitedFor()) {
                    arrival.run();
                }
            });
        }

        /** False after a timeout, when the client has closed the connection. */
        private boolean isWaitedFor() {
            return writer.write == write && writer.clients.isRunning();
        }
    }

    private void onCommitted(Inbox inbox, Timeline timeline, Lsn end) {
        var instance = inbox.server().instance();
        connected = true;
        timeouts[target] = 0;
        lastSuccessNanos = time.nowNanos();
        var local = stickiness == Stickiness.LOCAL;
        if (!local) {
            clients.reached(instance);
        }
        clients.note(
                new TraceEvent.WriteAcknowledged(inbox.write(), instance, timeline, end, inbox.sentNanos(), local));
        if (stickiness == Stickiness.RECONNECTING && ++writesSinceReconnect == RECONNECT_AFTER_WRITES) {
            writesSinceReconnect = 0;
            connected = false;
            target = random.nextInt(avoidUntilNanos.length) - 1;
            moveOn();
        }
        // Paced from the send time, so that a slow server gets the same rate as long as it keeps up.
        var every = pace.everyNanos();
        var due = sentNanos + every - every / 5 + random.nextLong(2 * every / 5);
        sendIn(Math.max(0, due - time.nowNanos()));
    }

    private void onRefused(Inbox inbox, String why) {
        clients.note(new TraceEvent.WriteFailed(inbox.write(), why, inbox.sentNanos()));
        goElsewhere();
    }

    private void onBroken(Inbox inbox, String why) {
        clients.note(new TraceEvent.WriteUnknown(inbox.write(), why, inbox.sentNanos()));
        goElsewhere();
    }

    private void goElsewhere() {
        if (connected && stickiness != Stickiness.LOCAL) {
            clients.lost(clients.servers().get(target).instance());
        }
        connected = false;
        moveOn();
        var pause = time.nowNanos() - lastSuccessNanos < PERSISTENT_NANOS ? RETRY_NANOS : LATE_RETRY_NANOS;
        sendIn(pause + random.nextLong(RETRY_NANOS));
    }

    /** Picks the next member that is not avoided, or simply the next if all are. */
    private void moveOn() {
        var all = avoidUntilNanos.length;
        for (var step = 1; step <= all; step++) {
            var next = (target + step) % all;
            if (avoidUntilNanos[next] <= time.nowNanos()) {
                target = next;
                return;
            }
        }
        target = (target + 1) % all;
    }

    /** Runs at the timeout of some write. Usually that has been answered, and the timer is set for the current one. */
    private void watch() {
        if (!clients.isRunning()) {
            return;
        }
        if (sentNanos + TIMEOUT_NANOS <= time.nowNanos()) {
            clients.note(new TraceEvent.WriteUnknown(write, "timed out", sentNanos));
            timeouts[target]++;
            avoidUntilNanos[target] = time.nowNanos() + Math.min(MOST_AVOID_NANOS, timeouts[target] * TIMEOUT_NANOS);
            goElsewhere();
        }
        time.at(sentNanos + TIMEOUT_NANOS, this::watch);
    }
}
