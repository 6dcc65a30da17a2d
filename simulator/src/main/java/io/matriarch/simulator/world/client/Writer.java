package io.matriarch.simulator.world.client;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.time.VirtualTime;
import io.matriarch.simulator.world.Network;
import io.matriarch.simulator.world.Place;
import java.util.random.RandomGenerator;

/**
 * One client, with one write under way at a time. Sending is no event of its own: the moment of the next write is settled when the
 * last one ends; and where nothing is wrong nor is its arrival at the server ({@link Foreseen}). One timer, moved on only when it goes
 * off, watches over all time-outs.
 */
final class Writer {

    /** Whether a client gives up a connection that works. */
    enum Temper {
        /** Never. */
        FAITHFUL,
        /** Every few writes, to begin anew at any member. */
        RESTLESS,
        /** Never; and it runs on the host of the server it writes to, so no partition separates the two. */
        LOCAL
    }

    private static final long MILLI = 1_000_000;

    private static final long RETRY_NANOS = 10 * MILLI;

    /** Of whoever has had no success for {@link #PERSISTENT_NANOS}: thousands of refusals tell no more than some hundred do. */
    private static final long LATE_RETRY_NANOS = 40 * MILLI;

    private static final long PERSISTENT_NANOS = 1_000 * MILLI;

    private static final long TIMEOUT_NANOS = 1_000 * MILLI;

    /**
     * A member whose answer did not come is not tried again, while others can be, for as long as it was waited for: since it last
     * answered, and no longer than this.
     */
    private static final long MOST_AVOID_NANOS = 3_000 * MILLI;

    private static final int RESTLESS_AFTER = 5;

    private final Clients clients;
    private final VirtualTime time;
    private final Network network;
    private final RandomGenerator random;
    private final Temper temper;
    private final WritePace pace;
    private final long[] avoidUntilNanos;
    private final int[] silences;
    private int target;
    private boolean connected;
    private int sinceRestless;
    private long lastSuccessNanos;

    /** The number of the write under way; 0 when there is none. */
    private long write;

    private long sentNanos;

    Writer(Clients clients, RandomGenerator random, Temper temper, WritePace pace) {
        this.pace = pace;
        this.clients = clients;
        this.time = clients.time();
        this.network = clients.network();
        this.random = random;
        this.temper = temper;
        this.avoidUntilNanos = new long[clients.servers().size()];
        this.silences = new int[avoidUntilNanos.length];
    }

    /** Where it is while it writes to {@code server}. */
    private Place place(Server server) {
        return temper == Temper.LOCAL ? server.place() : Place.CLIENTS;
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
        // A new connection takes two ways there and back before anything can be sent on it.
        var ways = connected ? 1 : 3;
        var way = network.way(place(server), server.place());
        var arrives = sent + way.drawNanos() * ways;
        var inbox = new Inbox(this, server, mine, sent);
        if (!Foreseen.send(inbox, bytes, arrives, way, network.way(server.place(), place(server)))) {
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
    record Inbox(Writer writer, Server server, long write, long sentNanos) implements Server.Answers {

        @Override
        public void committed(Timeline timeline, Lsn end) {
            carry(() -> writer.onCommitted(this, timeline, end));
        }

        /** It has reached the client that it is committed. */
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
            // One write a connection at a time: there is no order to keep, least of all with a connection that was
            // given up.
            writer.network.send(server.place(), writer.place(server), () -> {
                if (isWaitedFor()) {
                    arrival.run();
                }
            });
        }

        /** Whoever has given up waiting has closed the connection. */
        private boolean isWaitedFor() {
            return writer.write == write && writer.clients.isRunning();
        }
    }

    private void onCommitted(Inbox inbox, Timeline timeline, Lsn end) {
        var instance = inbox.server().instance();
        connected = true;
        silences[target] = 0;
        lastSuccessNanos = time.nowNanos();
        var local = temper == Temper.LOCAL;
        if (!local) {
            clients.reached(instance);
        }
        clients.note(new Happening.WriteAcknowledged(inbox.write(), instance, timeline, end, inbox.sentNanos(), local));
        if (temper == Temper.RESTLESS && ++sinceRestless == RESTLESS_AFTER) {
            sinceRestless = 0;
            connected = false;
            target = random.nextInt(avoidUntilNanos.length) - 1;
            moveOn();
        }
        // By the clock and not by the answer: a slow server gets no fewer writes, as long as it keeps up.
        var every = pace.everyNanos();
        var due = sentNanos + every - every / 5 + random.nextLong(2 * every / 5);
        sendIn(Math.max(0, due - time.nowNanos()));
    }

    private void onRefused(Inbox inbox, String why) {
        clients.note(new Happening.WriteFailed(inbox.write(), why, inbox.sentNanos()));
        goElsewhere();
    }

    private void onBroken(Inbox inbox, String why) {
        clients.note(new Happening.WriteUnknown(inbox.write(), why, inbox.sentNanos()));
        goElsewhere();
    }

    private void goElsewhere() {
        if (connected && temper != Temper.LOCAL) {
            clients.lost(clients.servers().get(target).instance());
        }
        connected = false;
        moveOn();
        var pause = time.nowNanos() - lastSuccessNanos < PERSISTENT_NANOS ? RETRY_NANOS : LATE_RETRY_NANOS;
        sendIn(pause + random.nextLong(RETRY_NANOS));
    }

    /** To the next member that is not avoided; to the next at all when everyone is. */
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

    /** Goes off at the time-out of some write; by then it has mostly been answered, and the present one's is later. */
    private void watch() {
        if (!clients.isRunning()) {
            return;
        }
        if (sentNanos + TIMEOUT_NANOS <= time.nowNanos()) {
            clients.note(new Happening.WriteUnknown(write, "timed out", sentNanos));
            silences[target]++;
            avoidUntilNanos[target] = time.nowNanos() + Math.min(MOST_AVOID_NANOS, silences[target] * TIMEOUT_NANOS);
            goElsewhere();
        }
        time.at(sentNanos + TIMEOUT_NANOS, this::watch);
    }
}
