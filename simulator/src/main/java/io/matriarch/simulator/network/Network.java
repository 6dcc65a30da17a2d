package io.matriarch.simulator.network;

import io.matriarch.simulator.calibration.Delay;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The routes between hosts, one for each direction. A message is lost if its route is cut when it is sent or when it would arrive. Messages can overtake each other. */
public final class Network {

    private static final double RETRANSMISSION_NANOS = 200e6;

    /** A power of two. */
    private static final int RECENT = 1024;

    private final VirtualTime time;
    private final RandomGenerator random;
    private final Delay delay;
    private final Map<NetworkHost, Map<NetworkHost, Route>> routes = new HashMap<>();

    /** A direct-mapped cache of routes, because every message looks one up. */
    private final @Nullable Route[] recent = new Route[RECENT];

    private final List<Runnable> watchers = new ArrayList<>();

    public Network(VirtualTime time, RandomGenerator random, Delay delay) {
        this.time = time;
        this.random = random;
        this.delay = delay;
    }

    /** One direction between two hosts. Frequent senders keep a reference to it. */
    public final class Route {
        private final NetworkHost from;
        private final NetworkHost to;
        private final boolean withinOneHost;
        private int cuts;
        private double loss;
        private double duplication;
        private double slowness = 1;
        private long distanceNanos;

        private Route(NetworkHost from, NetworkHost to) {
            this.from = from;
            this.to = to;
            this.withinOneHost = from.equals(to);
        }

        /** As {@link Network#passes(Place, Place)}. */
        public boolean passes() {
            return cuts == 0 || withinOneHost;
        }

        /** Whether each message gets through, once and at once. */
        public boolean isClear() {
            return passes() && loss == 0 && duplication == 0;
        }

        /** As {@link Network#drawNanos(Place, Place)}. */
        public long drawNanos() {
            var drawn = delay.drawNanos(random) * slowness;
            for (var backoff = RETRANSMISSION_NANOS; loss > 0 && random.nextDouble() < loss; backoff *= 2) {
                drawn += backoff;
            }
            return distanceNanos + Math.round(drawn);
        }
    }

    /** The route from one host to another; always the same object. */
    public Route route(NetworkHost from, NetworkHost to) {
        var place = (31 * from.hashCode() + to.hashCode()) & (RECENT - 1);
        var known = recent[place];
        if (known != null && known.from.equals(from) && known.to.equals(to)) {
            return known;
        }
        var found = routes.computeIfAbsent(from, _ -> new HashMap<>()).computeIfAbsent(to, _ -> new Route(from, to));
        recent[place] = found;
        return found;
    }

    /** Calls {@code watcher} after every change: for connections that live longer than one message. */
    public void watch(Runnable watcher) {
        watchers.add(watcher);
    }

    private void changed() {
        for (var i = 0; i < watchers.size(); i++) {
            watchers.get(i).run();
        }
    }

    /** Whether the route is not cut. Packet loss only delays a message. */
    public boolean passes(NetworkHost from, NetworkHost to) {
        return route(from, to).passes();
    }

    /** Whether both directions are open. */
    public boolean connects(NetworkHost one, NetworkHost other) {
        return passes(one, other) && passes(other, one);
    }

    /** Cuts one direction. Each cut has to be undone separately. */
    public void cut(NetworkHost from, NetworkHost to) {
        route(from, to).cuts++;
        changed();
    }

    /** Undoes one {@link #cut}. */
    public void restore(NetworkHost from, NetworkHost to) {
        var route = route(from, to);
        route.cuts = Math.max(0, route.cuts - 1);
        changed();
    }

    /**
     * How a direction behaves that is not cut.
     *
     * @param loss probability that a message has to be sent again, from 0 to below 1: over TCP a pause, without TCP the end of it
     * @param duplication probability that a message arrives twice, where the protocol lets it
     * @param slowness by which delays are multiplied
     */
    public void disturb(NetworkHost from, NetworkHost to, double loss, double duplication, double slowness) {
        var route = route(from, to);
        route.loss = loss;
        route.duplication = duplication;
        route.slowness = slowness;
        changed();
    }

    /** Every message in that direction takes so much longer, also after {@link #heal}. */
    public void distance(NetworkHost from, NetworkHost to, Duration delay) {
        route(from, to).distanceNanos = delay.toNanos();
    }

    /** Undoes all cuts and disturbances. */
    public void heal() {
        routes.values()
                .forEach(all -> all.values().forEach(route -> {
                    route.cuts = 0;
                    route.loss = 0;
                    route.duplication = 0;
                    route.slowness = 1;
                }));
        changed();
    }

    /** How long a message takes from here to there, now, retransmissions included; in nanoseconds. */
    public long drawNanos(NetworkHost from, NetworkHost to) {
        return route(from, to).drawNanos();
    }

    /** Sends one message of a protocol that retransmits; it may overtake others, and arrive twice where duplication is on. */
    public void send(NetworkHost from, NetworkHost to, Runnable arrival) {
        var route = route(from, to);
        if (!route.passes()) {
            return;
        }
        arrive(route, time.nowNanos() + route.drawNanos(), arrival);
        if (route.duplication > 0 && random.nextDouble() < route.duplication) {
            arrive(route, time.nowNanos() + route.drawNanos(), arrival);
        }
    }

    private void arrive(Route route, long atNanos, Runnable arrival) {
        time.at(atNanos, () -> {
            if (route.passes()) {
                arrival.run();
            }
        });
    }
}
