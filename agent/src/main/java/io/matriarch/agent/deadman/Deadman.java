package io.matriarch.agent.deadman;

import io.matriarch.agent.deadman.internal.StoppedProcesses;
import io.matriarch.agent.deadman.internal.WatchdogRule;
import io.matriarch.agent.postgres.Processes;
import io.matriarch.runtime.Ticker;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Freezes, thaws and kills the server by the {@link WatchdogRule}. It exits when it has nothing to guard and no agent
 * is connected, so that no host keeps a useless one.
 */
final class Deadman {

    /** A signal takes a shell, which a stalled disk can hold up. A server that cannot be frozen in this time is killed. */
    private static final Duration SIGNAL_TIMEOUT = Duration.ofMillis(300);

    private static final Duration WHILE_FROZEN = Duration.ofMillis(50);

    private static final Duration BETWEEN_KILLS = Duration.ofMillis(2);

    /** A process that outlives SIGKILL for so long waits for a disk, and further busy polling would not help. */
    private static final Duration KILL_PATIENCE = Duration.ofSeconds(2);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);
    private static final Duration FIRST_CALL = Duration.ofSeconds(10);
    private static final Duration LONGEST_NAP = Duration.ofMinutes(1);

    private final Path data;
    private final Ticker ticker;
    private final Thread watcher;
    private final long callNotAfter;
    private volatile Path home;
    private volatile Vigil vigil;

    /** The end of an early freeze, which may have passed. */
    private volatile Optional<Long> frozenUntil = Optional.empty();

    /** The last SIGSTOP of an early freeze. No server is killed if that is late, so it may arrive after the SIGCONT. */
    private Future<?> earlyStop = CompletableFuture.completedFuture(0);

    /** How often the watchdog was disarmed. */
    private volatile long rests;

    /** How many scans in a row have found every process stopped. The first can miss a child that was just forked. */
    private int stoppedScans;

    // Guarded by this.
    private boolean mayBeFrozen;
    private int connected;
    private long calls;
    private long obeyed;

    /**
     * @param data the data directory, whether or not there is one yet
     * @param vigil what to enforce until an agent sends an order
     */
    Deadman(Path data, Vigil vigil, Ticker ticker) {
        this.data = data;
        this.vigil = vigil;
        this.ticker = ticker;
        watcher = Thread.currentThread();
        home = data;
        mayBeFrozen = vigil.isOver(ticker.nanos());
        callNotAfter = ticker.nanos() + FIRST_CALL.toNanos();
    }

    /** Listens, in threads of its own. */
    void listen(ServerSocketChannel socket) {
        var finder = Thread.ofPlatform().daemon().name("home").start(this::findHome);
        Thread.ofPlatform().daemon().name("listen").start(() -> {
            try {
                while (true) {
                    var channel = socket.accept();
                    var call = called();
                    Thread.ofPlatform().daemon().name("agent").start(() -> attend(call, channel, finder));
                }
            } catch (IOException closed) {
                // This process ends.
            }
        });
    }

    private void attend(long call, SocketChannel channel, Thread finder) {
        try (var wire = new Wire(channel)) {
            wire.greet(new Wire.Greeting(ProcessHandle.current().pid(), vigil));
            for (var order = wire.order(); order.isPresent(); order = wire.order()) {
                if (!obey(call, order.get())) {
                    return;
                }
                wire.say(new Wire.Order(order.get().number(), order.get().vigil(), Optional.empty()));
                LockSupport.unpark(finder);
            }
        } catch (IOException gone) {
            // The same as a disconnect.
        } finally {
            hungUp();
        }
    }

    private synchronized long called() {
        connected++;
        return ++calls;
    }

    private synchronized void hungUp() {
        connected--;
        LockSupport.unpark(watcher);
    }

    /** Once a later agent has sent an order, the earlier one is dead, and what is left in its socket is outdated. */
    private synchronized boolean obey(long call, Wire.Order order) {
        if (call < obeyed) {
            return false;
        }
        obeyed = call;
        mayBeFrozen |= vigil.isOver(ticker.nanos());
        vigil = order.vigil();
        // A watchdog before this one may have begun the freeze that this order ends.
        mayBeFrozen |= order.frozenUntil().isPresent() && !order.frozenUntil().equals(frozenUntil);
        frozenUntil = order.frozenUntil();
        if (vigil instanceof Vigil.Rest) {
            rests++;
        }
        LockSupport.unpark(watcher);
        return true;
    }

    /**
     * /proc shows a process's working directory without symbolic links, so the real path has to be known before the
     * disk stalls. It is resolved again after each order, because the directory may not exist at first.
     */
    private void findHome() {
        while (true) {
            try {
                home = data.toRealPath();
            } catch (IOException absent) {
                // The last known path stays.
            }
            LockSupport.park();
        }
    }

    /** Runs in the calling thread until the watchdog is no longer needed. */
    void watch() {
        while (true) {
            try {
                if (!isNeeded()) {
                    return;
                }
                look();
            } catch (RuntimeException broken) {
                // For example, no descriptor is left to read /proc with. No other process would retry.
                System.err.println("watchdog: " + broken);
                nap(BETWEEN_LOOKS.toNanos());
            }
        }
    }

    private void look() {
        // Read in this order, an early freeze that gives way to the deadline leaves no gap.
        var until = frozenUntil;
        var order = vigil;
        var now = ticker.nanos();
        var early = until.isPresent() && WatchdogRule.isFrozenEarly(now, until.get());
        if (early && !order.isOver(now)) {
            freezeEarly();
            nap(Math.min(
                    WHILE_FROZEN.toNanos(),
                    order instanceof Vigil.Guard guard ? guard.untilNanos() - ticker.nanos() : Long.MAX_VALUE));
            return;
        }
        var left = order.isOver(now) ? left() : List.<Processes.Stat>of();
        var continued = stoppedScans > 1
                && left.stream()
                        .anyMatch(stat -> stat.command().equals("postgres") && !StoppedProcesses.isStopped(stat));
        switch (WatchdogRule.at(now, order, continued)) {
            case LET_RUN -> {
                thaw();
                if (!isNeeded()) {
                    return;
                }
                nap(
                        order instanceof Vigil.Guard guard
                                ? guard.untilNanos() - ticker.nanos()
                                : wasCalled() ? LONGEST_NAP.toNanos() : FIRST_CALL.toNanos());
            }
            case FREEZE -> {
                freeze(left);
                nap(WHILE_FROZEN.toNanos());
            }
            case KILL -> {
                strike();
                nap(BETWEEN_LOOKS.toNanos());
            }
        }
    }

    private void freeze(List<Processes.Stat> left) {
        setMayBeFrozen(true);
        stoppedScans = left.stream().allMatch(StoppedProcesses::isStopped) ? Math.min(2, stoppedScans + 1) : 0;
        var running = left.stream().filter(StoppedProcesses::mayRun).toList();
        if (!running.isEmpty() && !signal("STOP", running)) {
            strike();
        }
    }

    private void freezeEarly() {
        setMayBeFrozen(true);
        stoppedScans = 0;
        var running = left().stream().filter(StoppedProcesses::mayRun).toList();
        if (!running.isEmpty() && earlyStop.isDone()) {
            earlyStop = send("STOP", running);
        }
    }

    private void thaw() {
        stoppedScans = 0;
        if (setMayBeFrozen(false) && !((earlyStop.isDone() || endsInTime(earlyStop)) && signal("CONT", left()))) {
            setMayBeFrozen(true);
            LockSupport.unpark(watcher);
        }
    }

    /** Returns the value before. */
    private synchronized boolean setMayBeFrozen(boolean frozen) {
        var before = mayBeFrozen;
        mayBeFrozen = frozen;
        return before;
    }

    private static void nap(long nanos) {
        LockSupport.parkNanos(Math.clamp(nanos, 1, LONGEST_NAP.toNanos()));
    }

    private synchronized boolean wasCalled() {
        return calls > 0;
    }

    private synchronized boolean isAttended() {
        return connected > 0 || (calls == 0 && ticker.nanos() - callNotAfter < 0);
    }

    private synchronized boolean isToBeThawed() {
        return mayBeFrozen && !vigil.isOver(ticker.nanos());
    }

    private boolean isNeeded() {
        return isAttended()
                || isToBeThawed()
                || (vigil instanceof Vigil.Guard && !(vigil.isOver(ticker.nanos()) && left().isEmpty()));
    }

    /**
     * Kills until no process is left, or an agent has disarmed the watchdog: what that agent starts next is another
     * server.
     */
    private void strike() {
        var rested = rests;
        var left = left();
        if (left.isEmpty()) {
            return;
        }
        var begun = ticker.nanos();
        while (!left.isEmpty() && rests == rested) {
            var since = ticker.nanos() - begun;
            // The postmaster last, because its death ends every wait for standbys.
            left.reversed().forEach(stat -> ProcessHandle.of(stat.pid()).ifPresent(ProcessHandle::destroyForcibly));
            nap((since < KILL_PATIENCE.toNanos() ? BETWEEN_KILLS : BETWEEN_LOOKS).toNanos());
            left = left();
        }
        // The log may be on the stalled disk, so it is written only after the kill.
        System.err.println("watchdog: killed PostgreSQL because the agent did not extend its write deadline");
    }

    /** All of the server's processes, the postmaster first: it would start others. */
    private List<Processes.Stat> left() {
        return Processes.in(home);
    }

    /** Java itself sends only SIGTERM and SIGKILL. Returns whether the shell has ended in time. */
    static boolean signal(String name, List<Processes.Stat> processes) {
        return endsInTime(send(name, processes));
    }

    private static Future<?> send(String name, List<Processes.Stat> processes) {
        var command = new ArrayList<>(List.of("/bin/sh", "-c", "kill -s \"$@\"", "sh", name));
        processes.forEach(process -> command.add(Long.toString(process.pid())));
        var sent = new FutureTask<>(() -> new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor());
        Thread.ofPlatform().daemon().name("signal").start(sent);
        return sent;
    }

    private static boolean endsInTime(Future<?> sent) {
        try {
            var _ = sent.get(SIGNAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException failed) {
            return false;
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
