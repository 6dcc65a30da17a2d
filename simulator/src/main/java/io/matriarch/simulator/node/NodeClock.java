package io.matriarch.simulator.node;

import io.matriarch.simulator.time.MovableEvent;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A host's monotonic clock and its timers. It can run fast or slow, restarts at each boot, and stops while the virtual
 * machine is paused, as CLOCK_MONOTONIC does. That is the dangerous case, because etcd's clock runs on.
 */
final class NodeClock {

    private final VirtualTime time;
    private final List<Timer> armed = new ArrayList<>();
    private long sinceNanos;
    private long nanosThen;
    private double rate = 1;
    private boolean stalled;

    /** @param nanos its initial value */
    NodeClock(VirtualTime time, long nanos) {
        this.time = time;
        sinceNanos = time.nowNanos();
        nanosThen = nanos;
    }

    long nanos() {
        return stalled ? nanosThen : at(time.nowNanos());
    }

    /** The wall clock, which is always correct. */
    Instant wall() {
        return time.instant();
    }

    boolean isStalled() {
        return stalled;
    }

    /** Pauses or resumes the host. */
    void stall(boolean on) {
        rebase();
        stalled = on;
        rearm();
    }

    /** @param ofRealTime 1 for a correct clock */
    void run(double ofRealTime) {
        rebase();
        rate = ofRealTime;
        rearm();
    }

    /** The host has gone down: drops all timers, and restarts the clock at {@code nanos}. */
    void restart(long nanos) {
        armed.forEach(Timer::forget);
        armed.clear();
        stalled = false;
        sinceNanos = time.nowNanos();
        nanosThen = nanos;
    }

    /** A timer that is not set. */
    Timer timer(Runnable what) {
        return new Timer(what);
    }

    /** Runs {@code what} after {@code workNanos} of real time in which the host is not paused. */
    void after(long workNanos, Runnable what) {
        timer(what).set(nanos() + scaled(workNanos));
    }

    private void rebase() {
        nanosThen = nanos();
        sinceNanos = time.nowNanos();
    }

    private void rearm() {
        for (var i = 0; i < armed.size(); i++) {
            armed.get(i).rearm();
        }
    }

    private long at(long worldNanos) {
        return nanosThen + scaled(worldNanos - sinceNanos);
    }

    private long scaled(long nanos) {
        return rate == 1 ? nanos : (long) Math.floor(nanos * rate);
    }

    /** The first virtual time, from now on, at which this clock shows at least {@code nanos}. */
    private long worldNanos(long nanos) {
        var left = nanos - nanosThen;
        var moment = sinceNanos + (rate == 1 ? left : (long) Math.ceil(left / rate));
        while (at(moment) < nanos) {
            moment++;
        }
        return Math.max(moment, time.nowNanos());
    }

    /** Fires once each time it is set. */
    final class Timer {
        private final Runnable what;
        private final Runnable alarm = this::goOff;
        private boolean set;
        private long dueNanos;
        private @Nullable MovableEvent ticket;

        private Timer(Runnable what) {
            this.what = what;
        }

        /** Sets it to fire when the clock shows {@code nanos}, replacing an earlier setting. */
        void set(long nanos) {
            dueNanos = nanos;
            if (!set) {
                set = true;
                armed.add(this);
            }
            rearm();
        }

        void unset() {
            if (set) {
                armed.remove(this);
                forget();
            }
        }

        private void forget() {
            set = false;
            disarm();
        }

        private void rearm() {
            if (stalled) {
                disarm();
                return;
            }
            var moment = worldNanos(dueNanos);
            if (ticket == null || !ticket.move(moment)) {
                ticket = time.at(moment, alarm);
            }
        }

        private void disarm() {
            if (ticket != null) {
                ticket.cancel();
                ticket = null;
            }
        }

        private void goOff() {
            ticket = null;
            set = false;
            armed.remove(this);
            what.run();
        }
    }
}
