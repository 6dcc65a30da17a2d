package io.matriarch.agent.deadman;

import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.StoppedProcesses;
import io.matriarch.core.time.Ticker;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Freezes, thaws and kills the server by the {@link WatchdogRule}. It exits when it has nothing to guard and no agent
 * is connected, so that no host keeps a useless one.
 */
final class Watchdog {

    /** A signal takes a shell, which a stalled disk can hold up. A server that cannot be frozen in this time is killed. */
    private static final Duration SIGNAL_TIMEOUT = Duration.ofMillis(300);

    private static final Duration WHILE_FROZEN = Duration.ofMillis(50);

    private static final Duration BETWEEN_KILLS = Duration.ofMillis(2);

    /** A process that outlives SIGKILL for so long waits for a disk, and further busy polling would not help. */
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);
    private static final Duration FIRST_CONNECTION_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_SLEEP = Duration.ofMinutes(1);

    private final Path data;
    private final Ticker ticker;
    private final Thread watcher;

    /** The watcher's permit is not enough, because its wait for a signal's shell uses that up. */
    private final AtomicBoolean isWoken = new AtomicBoolean();

    private final long callNotAfter;
    private volatile Path home;
    private volatile WatchdogDeadline watchdogDeadline;

    /** The end of an early freeze, which may have passed. */
    private volatile Optional<Long> frozenUntil = Optional.empty();

    /** The last SIGSTOP of an early freeze. No server is killed if that is late, so it may arrive after the SIGCONT. */
    private Future<?> earlyStop = CompletableFuture.completedFuture(0);

    /** How often the watchdog was disarmed. */
    private volatile long disarms;

    /** How many scans in a row have found every process stopped. The first can miss a child that was just forked. */
    private int stoppedScans;

    // Guarded by this.
    private boolean mayBeFrozen;
    private int connected;
    private long calls;
    private long obeyed;

    /**
     * @param data the data directory, whether or not there is one yet
     * @param watchdogDeadline what to enforce until an agent sends an order
     */
    Watchdog(Path data, WatchdogDeadline watchdogDeadline, Ticker ticker) {
        this.data = data;
        this.watchdogDeadline = watchdogDeadline;
        this.ticker = ticker;
        watcher = Thread.currentThread();
        home = data;
        mayBeFrozen = watchdogDeadline.hasPassed(ticker.nanos());
        callNotAfter = ticker.nanos() + FIRST_CONNECTION_TIMEOUT.toNanos();
    }

    /** Listens, in threads of its own. */
    void listen(ServerSocketChannel socket) {
        var finder = Thread.ofPlatform().daemon().name("home").start(this::findHome);
        Thread.ofPlatform().daemon().name("listen").start(() -> {
            try {
                while (true) {
                    var channel = socket.accept();
                    var call = accepted();
                    Thread.ofPlatform().daemon().name("agent").start(() -> serve(call, channel, finder));
                }
            } catch (IOException closed) {
                // This process ends.
            }
        });
    }

    private void serve(long call, SocketChannel channel, Thread finder) {
        try (var wire = new WatchdogConnection(channel)) {
            wire.greet(new WatchdogConnection.Greeting(ProcessHandle.current().pid(), watchdogDeadline));
            for (var order = wire.order(); order.isPresent(); order = wire.order()) {
                if (!obey(call, order.get())) {
                    return;
                }
                wire.send(new WatchdogConnection.Order(
                        order.get().number(), order.get().deadline(), Optional.empty()));
                LockSupport.unpark(finder);
            }
        } catch (IOException gone) {
            // The same as a disconnect.
        } finally {
            disconnected();
        }
    }

    private synchronized long accepted() {
        connected++;
        return ++calls;
    }

    private synchronized void disconnected() {
        connected--;
        wake();
    }

    /** Once a later agent has sent an order, the earlier one is dead, and what is left in its socket is outdated. */
    private synchronized boolean obey(long call, WatchdogConnection.Order order) {
        if (call < obeyed) {
            return false;
        }
        obeyed = call;
        mayBeFrozen |= watchdogDeadline.hasPassed(ticker.nanos());
        watchdogDeadline = order.deadline();
        // A watchdog before this one may have begun the freeze that this order ends.
        mayBeFrozen |= order.frozenUntil().isPresent() && !order.frozenUntil().equals(frozenUntil);
        frozenUntil = order.frozenUntil();
        if (watchdogDeadline instanceof WatchdogDeadline.Disarmed) {
            disarms++;
        }
        wake();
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
                check();
            } catch (RuntimeException broken) {
                // For example, no descriptor is left to read /proc with. No other process would retry.
                System.err.println("watchdog: " + broken);
                sleep(CHECK_INTERVAL.toNanos());
            }
        }
    }

    private void check() {
        // Read in this order, an early freeze that gives way to the deadline leaves no gap.
        var until = frozenUntil;
        var order = watchdogDeadline;
        var now = ticker.nanos();
        var early = until.isPresent() && WatchdogRule.isFrozenEarly(now, until.get());
        if (early && !order.hasPassed(now)) {
            freezeEarly();
            sleep(Math.min(
                    WHILE_FROZEN.toNanos(),
                    order instanceof WatchdogDeadline.Armed guard
                            ? guard.untilNanos() - ticker.nanos()
                            : Long.MAX_VALUE));
            return;
        }
        var processes = order.hasPassed(now) ? processes() : List.<Processes.Stat>of();
        var continued = stoppedScans > 1
                && processes.stream()
                        .anyMatch(stat -> stat.command().equals("postgres") && !StoppedProcesses.isStopped(stat));
        switch (WatchdogRule.at(now, order, continued)) {
            case LET_RUN -> {
                thaw();
                if (!isNeeded()) {
                    return;
                }
                sleep(
                        order instanceof WatchdogDeadline.Armed guard
                                ? guard.untilNanos() - ticker.nanos()
                                : wasConnectedTo() ? MAX_SLEEP.toNanos() : FIRST_CONNECTION_TIMEOUT.toNanos());
            }
            case FREEZE -> {
                freeze(processes);
                sleep(WHILE_FROZEN.toNanos());
            }
            case KILL -> {
                kill();
                sleep(CHECK_INTERVAL.toNanos());
            }
        }
    }

    private void freeze(List<Processes.Stat> processes) {
        setMayBeFrozen(true);
        stoppedScans = processes.stream().allMatch(StoppedProcesses::isStopped) ? Math.min(2, stoppedScans + 1) : 0;
        var running = processes.stream().filter(StoppedProcesses::mayRun).toList();
        if (!running.isEmpty() && !signal("STOP", running)) {
            kill();
        }
    }

    private void freezeEarly() {
        setMayBeFrozen(true);
        stoppedScans = 0;
        var running = processes().stream().filter(StoppedProcesses::mayRun).toList();
        if (!running.isEmpty() && earlyStop.isDone()) {
            earlyStop = send("STOP", running);
        }
    }

    private void thaw() {
        stoppedScans = 0;
        if (setMayBeFrozen(false) && !((earlyStop.isDone() || endsInTime(earlyStop)) && signal("CONT", processes()))) {
            setMayBeFrozen(true);
            wake();
        }
    }

    /** Returns the value before. */
    private synchronized boolean setMayBeFrozen(boolean frozen) {
        var before = mayBeFrozen;
        mayBeFrozen = frozen;
        return before;
    }

    private void wake() {
        isWoken.set(true);
        LockSupport.unpark(watcher);
    }

    private void sleep(long nanos) {
        if (!isWoken.getAndSet(false)) {
            LockSupport.parkNanos(Math.clamp(nanos, 1, MAX_SLEEP.toNanos()));
        }
    }

    private synchronized boolean wasConnectedTo() {
        return calls > 0;
    }

    private synchronized boolean hasAgent() {
        return connected > 0 || (calls == 0 && ticker.nanos() - callNotAfter < 0);
    }

    private synchronized boolean isToBeThawed() {
        return mayBeFrozen && !watchdogDeadline.hasPassed(ticker.nanos());
    }

    private boolean isNeeded() {
        return hasAgent()
                || isToBeThawed()
                || (watchdogDeadline instanceof WatchdogDeadline.Armed
                        && !(watchdogDeadline.hasPassed(ticker.nanos())
                                && processes().isEmpty()));
    }

    /**
     * Kills until no process is left, or an agent has disarmed the watchdog: what that agent starts next is another
     * server.
     */
    private void kill() {
        var rested = disarms;
        var processes = processes();
        if (processes.isEmpty()) {
            return;
        }
        var begun = ticker.nanos();
        while (!processes.isEmpty() && disarms == rested) {
            var since = ticker.nanos() - begun;
            // The postmaster last, because its death ends every wait for standbys.
            processes
                    .reversed()
                    .forEach(stat -> ProcessHandle.of(stat.pid()).ifPresent(ProcessHandle::destroyForcibly));
            sleep((since < KILL_TIMEOUT.toNanos() ? BETWEEN_KILLS : CHECK_INTERVAL).toNanos());
            processes = processes();
        }
        // The log may be on the stalled disk, so it is written only after the kill.
        System.err.println("watchdog: killed PostgreSQL because the agent did not extend its write deadline");
    }

    /** All of the server's processes, the postmaster first: it would start others. */
    private List<Processes.Stat> processes() {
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
