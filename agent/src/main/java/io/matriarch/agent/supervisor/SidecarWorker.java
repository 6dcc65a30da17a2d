package io.matriarch.agent.supervisor;

import io.matriarch.agent.haproxy.Haproxy;
import io.matriarch.agent.haproxy.Routing;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.sidecar.SidecarState;
import io.matriarch.agent.sidecar.SidecarState.Move;
import io.matriarch.agent.supervisor.SidecarProcess.ProbeResult;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.report.Condition;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one sidecar in its desired state, on a thread of its own, by the decisions of {@link SidecarState}. */
final class SidecarWorker implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(SidecarWorker.class);
    /** The pause before commands are sent again to a process that does not listen yet. */
    private static final Duration UNTIL_LISTENING = Duration.ofMillis(50);

    private static final Duration BETWEEN_PORT_CHECKS = SidecarState.BETWEEN_PROBES.multipliedBy(5);

    private final String name;
    private final SidecarProcess process;
    private final SidecarPorts ports;
    private final Routing routing;
    private final Ticker ticker;
    private final Conditions conditions;
    private final Runnable programReplaced;
    private final AtomicBoolean restartsIfReplaced = new AtomicBoolean();
    private final LinkedBlockingQueue<Optional<Sidecar>> updates = new LinkedBlockingQueue<>();
    private final Semaphore wakeups = new Semaphore(0);
    private final AtomicReference<List<InetSocketAddress>> silentPeers = new AtomicReference<>(List.of());
    private Optional<Sidecar> wanted = Optional.empty();
    private volatile SidecarState state;
    private volatile boolean suspended;
    private long portsCheckedNanos;
    private long probedNanos;
    private boolean exitIsWatched;
    private boolean isReplaced;
    private boolean announcedNoFormerWorkers;

    SidecarWorker(
            String name,
            SidecarProcess process,
            SidecarPorts ports,
            Routing routing,
            Ticker ticker,
            Conditions conditions,
            Runnable programReplaced) {
        this.programReplaced = programReplaced;
        this.name = name;
        this.process = process;
        this.ports = ports;
        this.routing = routing;
        this.portsCheckedNanos = ticker.nanos();
        this.probedNanos = SidecarState.probeTime(ticker.nanos());
        this.ticker = ticker;
        this.conditions = conditions;
        this.state = SidecarState.begun(ticker.nanos());
    }

    /** Replaces the desired state; empty stops the sidecar. */
    void want(Optional<Sidecar> sidecar) {
        updates.add(sidecar);
        wakeups.release();
    }

    /** With its next probe, a pooler closes its connections to those of these addresses that answer no handshake. */
    void suspect(List<InetSocketAddress> peers) {
        silentPeers.set(peers);
    }

    /** With its next step it restarts a process whose program has been replaced. */
    void restartIfReplaced() {
        restartsIfReplaced.set(true);
    }

    /** While it is suspended it starts, stops and reloads nothing. */
    void suspend(boolean on) {
        suspended = on;
    }

    /** Works until its thread is interrupted; the process runs on. */
    @Override
    public void run() {
        try {
            wanted = newest(updates.take());
            var found = process.adopt();
            exitIsWatched = process.watchExit(wakeups::release);
            wanted.filter(sidecar -> found.filter(sidecar.fingerprint()::equals).isPresent())
                    .ifPresent(sidecar -> state = state.running(sidecar.withoutOrders(), ticker.nanos()));
            while (true) {
                route();
                if (!suspended) {
                    step();
                }
                reportState();
                report(
                        "the configuration of ",
                        Condition.Code.SIDECAR_FAILING,
                        process.notApplied().filter(_ -> state.taken().isPresent()));
                reportReplacedProgram();
                reportSharedPort();
                if (wakeups.tryAcquire(pauseNanos(), TimeUnit.NANOSECONDS)) {
                    wakeups.drainPermits();
                }
                wanted = newest(wanted);
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private void reportState() {
        var isMissing = state.problem().isPresent()
                && state.taken().isEmpty()
                && wanted.filter(sidecar -> !SidecarProcess.isInstalled(sidecar))
                        .isPresent();
        report("", isMissing ? Condition.Code.SIDECAR_NOT_INSTALLED : Condition.Code.SIDECAR_FAILING, state.problem());
    }

    private void report(String aspect, Condition.Code code, Optional<String> message) {
        conditions.report(aspect + name, message.map(text -> Condition.about(code, name, text)));
    }

    private long pauseNanos() {
        if (hasUnsentOrders()) {
            return UNTIL_LISTENING.toNanos();
        }
        if (routes() && state.isSettled(wanted) && routing.wantsFastRounds()) {
            return Routing.FAST_ROUND.toNanos();
        }
        var now = ticker.nanos();
        var needsPolling = wanted.isPresent() && !exitIsWatched;
        return needsPolling || !state.isSettled(wanted)
                ? SidecarState.RETRY.toNanos()
                : SidecarState.probeTime(now) + SidecarState.BETWEEN_PROBES.toNanos() - now;
    }

    /** The same for all sidecars, so that they share one reading of {@link RecentSockets}. */
    private static long portRound(long nanos) {
        return Math.floorDiv(nanos, BETWEEN_PORT_CHECKS.toNanos());
    }

    private void reportSharedPort() {
        if (updates.isEmpty() && portRound(ticker.nanos()) != portRound(portsCheckedNanos)) {
            report("the port of ", Condition.Code.SIDECAR_FAILING, state.taken().flatMap(ports::shared));
            portsCheckedNanos = ticker.nanos();
        }
    }

    private void reportReplacedProgram() {
        var wasReplaced = isReplaced;
        isReplaced = process.isProgramReplaced();
        report(
                "the program of ",
                Condition.Code.SIDECAR_OUTDATED,
                Optional.of(
                                "the running %s is no longer the installed one; `matriarch host maintain` restarts it, with --reboot if no other member can lead"
                                        .formatted(name))
                        .filter(_ -> isReplaced));
        if (isReplaced && !wasReplaced) {
            programReplaced.run();
        }
    }

    private boolean hasUnsentOrders() {
        return !suspended && state.next(wanted, true, ticker.nanos()) == Move.SEND_ORDERS;
    }

    /** Whether the process has loaded {@code sidecar} and got its orders, or does not run. */
    boolean isAt(Sidecar sidecar) {
        var taken = state.taken();
        return taken.isEmpty() || taken.get().equals(sidecar);
    }

    /** Empty if no process has taken over a configuration. */
    Optional<Sidecar> taken() {
        return state.taken();
    }

    /** Whether no process is left and no update is pending. */
    boolean isStopped() {
        return updates.isEmpty() && process.isGone();
    }

    private Optional<Sidecar> newest(Optional<Sidecar> first) {
        var newest = first;
        for (var next = updates.poll(); next != null; next = updates.poll()) {
            newest = next;
        }
        return newest;
    }

    private void step() {
        var alive = process.isAlive();
        if (!alive && state.taken().isPresent()) {
            state = state.failed("%s exited: %s".formatted(name, process.lastLogLine()), ticker.nanos());
        }
        var move = state.next(wanted, alive, ticker.nanos());
        if (restartsIfReplaced.getAndSet(false) && process.isProgramReplaced()) {
            state = state.reporting(name + " restarts with its new program");
            reportState();
            move = Move.STOP;
        }
        try {
            carryOut(move);
        } catch (SocketTimeoutException silence) {
            state = state.silent(wanted.orElseThrow(), ticker.nanos());
        } catch (IOException failure) {
            state = state.failed("%s: %s".formatted(name, failure.getMessage()), ticker.nanos());
        }
        if (move != Move.NOTHING) {
            // A new worker of HAProxy has no fallback yet.
            route();
        }
        var mayHaveFormerWorkers =
                state.taken().filter(process::mayHaveFormerWorkers).isPresent();
        announcedNoFormerWorkers &= move == Move.NOTHING && !mayHaveFormerWorkers;
        if (move == Move.NOTHING && alive) {
            if (!mayHaveFormerWorkers && !announcedNoFormerWorkers && state.silences() == 0) {
                announcedNoFormerWorkers =
                        state.taken().filter(process::announceNoFormerWorkers).isPresent();
            }
            if (state.isProbeDue(ticker.nanos() - probedNanos)) {
                probedNanos = SidecarState.probeTime(ticker.nanos());
                probe();
                state.taken().filter(_ -> state.silences() == 0).ifPresent(this::closeUnreachableServers);
            }
        }
    }

    /** A failure leads to a reload, which restores the settings. */
    private void closeUnreachableServers(Sidecar running) {
        try {
            var silent = silentPeers.getAndSet(List.of());
            if (!silent.isEmpty()) {
                process.closeUnreachableServers(running, silent);
            }
        } catch (IOException failure) {
            state = state.failed("%s: %s".formatted(name, failure.getMessage()), ticker.nanos());
        }
    }

    /** While it is suspended, no probe resets the count of silences. */
    private boolean routes() {
        return (suspended || state.silences() == 0)
                && wanted.filter(sidecar -> sidecar.reload() instanceof Sidecar.Reload.MasterWorker)
                        .isPresent();
    }

    private void route() {
        try {
            if (routes()) {
                routing.round();
                return;
            }
        } catch (IOException reportedByTheProbe) {
            LOG.debug("cannot check the sessions of {}: {}", name, reportedByTheProbe.getMessage());
        }
        if (name.equals(Haproxy.NAME)) {
            routing.forgetTargets();
        }
    }

    private void carryOut(Move move) throws IOException {
        switch (move) {
            case NOTHING -> {}
            case START -> start(wanted.orElseThrow());
            case SEND_ORDERS -> {
                if (process.sendOrders(wanted.orElseThrow())) {
                    state = state.reloaded(wanted.orElseThrow());
                    process.closeStaleServers(wanted.orElseThrow());
                }
            }
            case RELOAD -> {
                var sidecar = wanted.orElseThrow();
                var taken = ports.beforeReload(
                        sidecar, state.taken().map(Sidecar::endpoints).orElse(List.of()));
                if (taken.isPresent()) {
                    process.sendOrders(sidecar);
                    state = state.notReloaded(sidecar, taken.get(), ticker.nanos());
                } else if (isAccepted(sidecar)) {
                    LOG.info("reloading the configuration of {}", name);
                    state = process.reload(sidecar)
                            .map(why -> state.notReloaded(sidecar, why, ticker.nanos()))
                            .orElseGet(() -> state.reloaded(sidecar));
                    process.closeStaleServers(sidecar);
                }
            }
            case STOP -> {
                LOG.info("stopping {}", name);
                process.stop();
                state = state.stopped(ticker.nanos());
                if (wanted.isPresent()) {
                    wakeups.release();
                }
            }
        }
    }

    private void start(Sidecar sidecar) throws IOException {
        if (!SidecarProcess.isInstalled(sidecar)) {
            var hint = sidecar.debianPackage().isEmpty()
                    ? sidecar.command().getFirst() + " is missing or not executable"
                    : "Debian: apt-get install " + sidecar.debianPackage();
            state = state.failed("%s is not installed (%s)".formatted(name, hint), ticker.nanos());
        } else if (hasFreePorts(sidecar) && isAccepted(sidecar)) {
            LOG.info("starting {}", name);
            exitIsWatched = false;
            process.start(sidecar);
            exitIsWatched = process.watchExit(wakeups::release);
            state = state.running(sidecar.withoutOrders(), ticker.nanos());
        }
    }

    private boolean hasFreePorts(Sidecar sidecar) {
        var taken = ports.beforeStart(sidecar);
        taken.ifPresent(why -> state = state.failed("%s is not started: %s".formatted(name, why), ticker.nanos()));
        return taken.isEmpty();
    }

    private boolean isAccepted(Sidecar sidecar) throws IOException {
        var complaint = process.prepare(sidecar);
        complaint.ifPresent(why -> state = state.refusing(sidecar, why, ticker.nanos()));
        return complaint.isEmpty();
    }

    private void probe() {
        var running = state.taken();
        state = switch (running.flatMap(Sidecar::probe).map(process::probe).orElse(ProbeResult.ANSWERED)) {
            case ANSWERED -> state.healthy(wanted, ticker.nanos());
            case NOT_LISTENING -> state.notListening(running.orElseThrow(), ticker.nanos());
            case SILENT -> state.silent(running.orElseThrow(), ticker.nanos());
        };
    }
}
