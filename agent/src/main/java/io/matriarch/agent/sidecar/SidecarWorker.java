package io.matriarch.agent.sidecar;

import io.matriarch.agent.sidecar.SidecarProcess.ProbeResult;
import io.matriarch.agent.sidecar.Upkeep.Move;
import io.matriarch.protocol.internal.condition.Condition;
import io.matriarch.runtime.Ticker;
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

/** Keeps one sidecar in its desired state, on a thread of its own, by the decisions of {@link Upkeep}. */
final class SidecarWorker implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(SidecarWorker.class);
    /** The pause before commands are sent again to a process that does not listen yet. */
    private static final Duration LISTENS = Duration.ofMillis(50);

    private static final Duration BETWEEN_PORT_CHECKS = Upkeep.BETWEEN_PROBES.multipliedBy(5);

    private final String name;
    private final SidecarProcess process;
    private final SidecarPorts ports;
    private final Routing routing;
    private final Ticker ticker;
    private final Troubles troubles;
    private final Runnable programReplaced;
    private final AtomicBoolean restartsIfReplaced = new AtomicBoolean();
    private final LinkedBlockingQueue<Optional<Sidecar>> wishes = new LinkedBlockingQueue<>();
    private final Semaphore wakeups = new Semaphore(0);
    private final AtomicReference<List<InetSocketAddress>> silentPeers = new AtomicReference<>(List.of());
    private Optional<Sidecar> wanted = Optional.empty();
    private volatile Upkeep upkeep;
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
            Troubles troubles,
            Runnable programReplaced) {
        this.programReplaced = programReplaced;
        this.name = name;
        this.process = process;
        this.ports = ports;
        this.routing = routing;
        this.portsCheckedNanos = ticker.nanos();
        this.probedNanos = Upkeep.probeTime(ticker.nanos());
        this.ticker = ticker;
        this.troubles = troubles;
        this.upkeep = Upkeep.begun(ticker.nanos());
    }

    /** Replaces the desired state; empty stops the sidecar. */
    void want(Optional<Sidecar> sidecar) {
        wishes.add(sidecar);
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
            wanted = newest(wishes.take());
            var found = process.adopt();
            exitIsWatched = process.watchExit(wakeups::release);
            wanted.filter(sidecar -> found.filter(sidecar.fingerprint()::equals).isPresent())
                    .ifPresent(sidecar -> upkeep = upkeep.running(sidecar.untold(), ticker.nanos()));
            while (true) {
                route();
                if (!suspended) {
                    step();
                }
                reportUpkeep();
                report(
                        "the configuration of ",
                        Condition.Code.SIDECAR_FAILING,
                        process.notApplied().filter(_ -> upkeep.taken().isPresent()));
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

    private void reportUpkeep() {
        var isMissing = upkeep.trouble().isPresent()
                && upkeep.taken().isEmpty()
                && wanted.filter(sidecar -> !SidecarProcess.isInstalled(sidecar))
                        .isPresent();
        report("", isMissing ? Condition.Code.SIDECAR_NOT_INSTALLED : Condition.Code.SIDECAR_FAILING, upkeep.trouble());
    }

    private void report(String aspect, Condition.Code code, Optional<String> message) {
        troubles.report(aspect + name, message.map(text -> Condition.about(code, name, text)));
    }

    private long pauseNanos() {
        if (isToBeTold()) {
            return LISTENS.toNanos();
        }
        if (routes() && upkeep.isSettled(wanted) && routing.wantsFastRounds()) {
            return Routing.FAST_ROUND.toNanos();
        }
        var now = ticker.nanos();
        var needsPolling = wanted.isPresent() && !exitIsWatched;
        return needsPolling || !upkeep.isSettled(wanted)
                ? Upkeep.RETRY.toNanos()
                : Upkeep.probeTime(now) + Upkeep.BETWEEN_PROBES.toNanos() - now;
    }

    /** The same for all sidecars, so that they share one reading of {@link RecentSockets}. */
    private static long portRound(long nanos) {
        return Math.floorDiv(nanos, BETWEEN_PORT_CHECKS.toNanos());
    }

    private void reportSharedPort() {
        if (wishes.isEmpty() && portRound(ticker.nanos()) != portRound(portsCheckedNanos)) {
            report(
                    "the port of ",
                    Condition.Code.SIDECAR_FAILING,
                    upkeep.taken().flatMap(ports::shared));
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

    private boolean isToBeTold() {
        return !suspended && upkeep.next(wanted, true, ticker.nanos()) == Move.TELL;
    }

    /** Whether the process has loaded {@code sidecar} and got its orders, or does not run. */
    boolean isAt(Sidecar sidecar) {
        var taken = upkeep.taken();
        return taken.isEmpty() || taken.get().equals(sidecar);
    }

    /** Empty if no process has taken over a configuration. */
    Optional<Sidecar> taken() {
        return upkeep.taken();
    }

    /** Whether no process is left and no update is pending. */
    boolean isStopped() {
        return wishes.isEmpty() && process.isGone();
    }

    private Optional<Sidecar> newest(Optional<Sidecar> first) {
        var newest = first;
        for (var next = wishes.poll(); next != null; next = wishes.poll()) {
            newest = next;
        }
        return newest;
    }

    private void step() {
        var alive = process.isAlive();
        if (!alive && upkeep.taken().isPresent()) {
            upkeep = upkeep.failed("%s exited: %s".formatted(name, process.lastWords()), ticker.nanos());
        }
        var move = upkeep.next(wanted, alive, ticker.nanos());
        if (restartsIfReplaced.getAndSet(false) && process.isProgramReplaced()) {
            upkeep = upkeep.troubled(name + " restarts with its new program");
            reportUpkeep();
            move = Move.STOP;
        }
        try {
            carryOut(move);
        } catch (SocketTimeoutException silence) {
            upkeep = upkeep.silent(wanted.orElseThrow(), ticker.nanos());
        } catch (IOException failure) {
            upkeep = upkeep.failed("%s: %s".formatted(name, failure.getMessage()), ticker.nanos());
        }
        if (move != Move.NOTHING) {
            // A new worker of HAProxy has no fallback yet.
            route();
        }
        var mayHaveFormerWorkers =
                upkeep.taken().filter(process::mayHaveFormerWorkers).isPresent();
        announcedNoFormerWorkers &= move == Move.NOTHING && !mayHaveFormerWorkers;
        if (move == Move.NOTHING && alive) {
            if (!mayHaveFormerWorkers && !announcedNoFormerWorkers && upkeep.silences() == 0) {
                announcedNoFormerWorkers =
                        upkeep.taken().filter(process::announceNoFormerWorkers).isPresent();
            }
            if (upkeep.isProbeDue(ticker.nanos() - probedNanos)) {
                probedNanos = Upkeep.probeTime(ticker.nanos());
                probe();
                upkeep.taken().filter(_ -> upkeep.silences() == 0).ifPresent(this::closeUnreachableServers);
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
            upkeep = upkeep.failed("%s: %s".formatted(name, failure.getMessage()), ticker.nanos());
        }
    }

    /** While it is suspended, no probe resets the count of silences. */
    private boolean routes() {
        return (suspended || upkeep.silences() == 0)
                && wanted.filter(sidecar -> sidecar.reload() instanceof Sidecar.Reload.Dialogue)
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
            case TELL -> {
                if (process.tell(wanted.orElseThrow())) {
                    upkeep = upkeep.following(wanted.orElseThrow());
                    process.closeStaleServers(wanted.orElseThrow());
                }
            }
            case RELOAD -> {
                var sidecar = wanted.orElseThrow();
                var taken = ports.beforeReload(
                        sidecar, upkeep.taken().map(Sidecar::endpoints).orElse(List.of()));
                if (taken.isPresent()) {
                    process.tell(sidecar);
                    upkeep = upkeep.staying(sidecar, taken.get(), ticker.nanos());
                } else if (isAccepted(sidecar)) {
                    LOG.info("reloading the configuration of {}", name);
                    upkeep = process.reload(sidecar)
                            .map(why -> upkeep.staying(sidecar, why, ticker.nanos()))
                            .orElseGet(() -> upkeep.following(sidecar));
                    process.closeStaleServers(sidecar);
                }
            }
            case STOP -> {
                LOG.info("stopping {}", name);
                process.stop();
                upkeep = upkeep.stopped(ticker.nanos());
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
            upkeep = upkeep.failed("%s is not installed (%s)".formatted(name, hint), ticker.nanos());
        } else if (hasFreePorts(sidecar) && isAccepted(sidecar)) {
            LOG.info("starting {}", name);
            exitIsWatched = false;
            process.start(sidecar);
            exitIsWatched = process.watchExit(wakeups::release);
            upkeep = upkeep.running(sidecar.untold(), ticker.nanos());
        }
    }

    private boolean hasFreePorts(Sidecar sidecar) {
        var taken = ports.beforeStart(sidecar);
        taken.ifPresent(why -> upkeep = upkeep.failed("%s is not started: %s".formatted(name, why), ticker.nanos()));
        return taken.isEmpty();
    }

    private boolean isAccepted(Sidecar sidecar) throws IOException {
        var complaint = process.prepare(sidecar);
        complaint.ifPresent(why -> upkeep = upkeep.refusing(sidecar, why, ticker.nanos()));
        return complaint.isEmpty();
    }

    private void probe() {
        var running = upkeep.taken();
        upkeep = switch (running.flatMap(Sidecar::probe).map(process::probe).orElse(ProbeResult.ANSWERED)) {
            case ANSWERED -> upkeep.well(wanted, ticker.nanos());
            case NOT_LISTENING -> upkeep.notListening(running.orElseThrow(), ticker.nanos());
            case SILENT -> upkeep.silent(running.orElseThrow(), ticker.nanos());
        };
    }
}
