package io.matriarch.simulator.node;

import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * One direction of a TCP connection with a node: messages arrive once and in order. The kernel retransmits lost ones at
 * growing intervals, even after the sender has closed the connection or died.
 */
final class TcpStream {

    private static final Duration FIRST_RETRANSMISSION = Duration.ofMillis(200);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(60);

    private final VirtualTime time;
    private final Network.Route way;
    private final Node node;
    private final long boot;
    private final ArrayDeque<Runnable> underWay = new ArrayDeque<>();
    private long lastArrivalNanos;
    private boolean stuck;
    private boolean ended;
    /** Increases when the stream gets stuck, which invalidates the arrivals already scheduled. */
    private long attempt;

    /** @param node one of the two ends; the connection ends when it reboots */
    TcpStream(VirtualTime time, Network network, NetworkHost from, NetworkHost to, Node node) {
        this.time = time;
        way = network.route(from, to);
        this.node = node;
        boot = node.boots();
    }

    /** Sends a message; {@code arrival} runs at the other end. */
    void send(Runnable arrival) {
        if (ended) {
            return;
        }
        underWay.add(arrival);
        if (stuck) {
            return;
        }
        if (passes()) {
            transmit();
        } else {
            getStuck();
        }
    }

    /** Whether a message sent now would take longer than {@code limitNanos}, behind those that await retransmission. */
    boolean isHeldUpFor(long limitNanos) {
        return stuck || lastArrivalNanos - time.nowNanos() > limitNanos;
    }

    /** The receiver has closed its end. */
    void end() {
        ended = true;
        underWay.clear();
    }

    private boolean passes() {
        return way.passes() && node.answers(boot);
    }

    private void transmit() {
        lastArrivalNanos = Math.max(lastArrivalNanos, time.nowNanos() + way.drawNanos());
        var mine = attempt;
        time.at(lastArrivalNanos, () -> arrive(mine));
    }

    private void arrive(long ofAttempt) {
        if (ended || ofAttempt != attempt) {
            return;
        }
        if (passes()) {
            underWay.remove().run();
        } else {
            getStuck();
        }
    }

    private void getStuck() {
        stuck = true;
        attempt++;
        retryAfter(FIRST_RETRANSMISSION);
    }

    private void retryAfter(Duration pause) {
        time.after(pause, () -> {
            if (ended) {
                return;
            }
            if (node.boots() != boot) {
                end();
            } else if (passes()) {
                stuck = false;
                for (var left = underWay.size(); left > 0; left--) {
                    transmit();
                }
            } else {
                var longer = pause.multipliedBy(2);
                retryAfter(longer.compareTo(LONGEST_PAUSE) < 0 ? longer : LONGEST_PAUSE);
            }
        });
    }
}
