package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.DiscardedWalParameter;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.time.ScheduledEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The processes of one server, primary or standby: their state, checkpoints and exit. {@link StartupProcess} recovers
 * and promotes it, and {@link FastShutdown} stops it.
 */
final class VirtualServer {

    /** The state of the postmaster. */
    enum Phase {
        /** No process runs. */
        DOWN,
        /** It recovers, and accepts no connections. */
        STARTING,
        RUNNING,
        /** It shuts down, and accepts no connections any more. */
        STOPPING
    }

    static final long CHECKPOINT_BYTES = 120;

    /** How often a process that waits for the disk tries again. */
    static final long DISK_POLL_NANOS = 50_000_000L;

    private static final long SNAPSHOT_NANOS = 15_000_000_000L;
    private static final long SNAPSHOT_BYTES = 56;
    private static final long CHECKPOINT_NANOS = 300_000_000_000L;

    final Machine machine;
    final DataVolume disk;
    final Peers peers;
    final Commits commits;
    final WriteFastPath fastPath;
    final WalSenders senders;
    final WalReceiver receiver;
    final StartupProcess startup;
    final FastShutdown shutdown;
    final Replay replay = new Replay();
    final FlushLog log = new FlushLog();

    private final ArrayDeque<Runnable> heldBack = new ArrayDeque<>();
    private final List<Runnable> exitWatchers = new ArrayList<>();
    private Parameters parameters = Parameters.DEFAULTS;
    private Parameters startedWith = Parameters.DEFAULTS;
    private ParameterReport parameterReport = Parameters.DEFAULTS.seenWith(Parameters.DEFAULTS);
    private Phase phase = Phase.DOWN;
    private boolean primary;
    private boolean hung;
    private boolean frozen;
    private boolean exhausted;
    private boolean lingers;
    private int incarnation;

    /** The value of {@link DiscardedWalParameter}; empty on a server that no agent configures. */
    String published = DiscardedWalParameter.PENDING;

    VirtualServer(Machine machine, DataVolume disk, Peers peers) {
        this.machine = machine;
        this.disk = disk;
        this.peers = peers;
        commits = new Commits(this);
        fastPath = new WriteFastPath(this);
        senders = new WalSenders(this);
        receiver = new WalReceiver(this);
        startup = new StartupProcess(this);
        shutdown = new FastShutdown(this);
    }

    Phase phase() {
        return phase;
    }

    boolean isRunning() {
        return phase != Phase.DOWN;
    }

    /** Whether a process is left after the postmaster has exited: one that waits for the disk cannot be killed. */
    boolean lingers() {
        return lingers;
    }

    /** Whether it was started as a primary, or has become one. */
    boolean isPrimary() {
        return primary;
    }

    boolean isWritable() {
        return phase == Phase.RUNNING && primary && !frozen;
    }

    boolean isHung() {
        return hung || frozen;
    }

    /** Whether its processes get CPU time. */
    boolean getsCpu() {
        return machine.isUp() && !machine.isStalled() && !isHung();
    }

    boolean isExhausted() {
        return exhausted;
    }

    void exhaust(boolean on) {
        fastPath.fallBack();
        exhausted = on;
    }

    int incarnation() {
        return incarnation;
    }

    Parameters parameters() {
        return parameters;
    }

    /** Reloads the parameters. Those that need a restart keep their values. */
    void configure(Parameters fresh) {
        parameters = fresh;
        parameterReport = startedWith.seenWith(fresh);
    }

    /** The parameters in force, and those pending a restart. */
    ParameterReport parameterReport() {
        return parameterReport;
    }

    /** @throws NullPointerException if there is no intact data directory; a running server has one */
    DataFiles data() {
        fastPath.settle();
        return Objects.requireNonNull(disk.data(), "no data directory");
    }

    /** Calls {@code watcher} once, when the processes have exited. */
    void onExit(Runnable watcher) {
        exitWatchers.add(watcher);
    }

    /** Schedules a step of a server process. It waits while the processes are stopped, and is dropped if they exit. */
    ScheduledEvent after(long delayNanos, Runnable what) {
        var mine = incarnation;
        return machine.after(delayNanos, () -> {
            if (mine == incarnation) {
                whenActing(what);
            }
        });
    }

    /** Runs a step of a server process as soon as the processes get CPU time. */
    void whenActing(Runnable what) {
        if (isHung() || machine.isStalled()) {
            heldBack.add(what);
        } else {
            what.run();
        }
    }

    /** A standby of another cluster has no slot on this server. */
    boolean isOfSameCluster(VirtualServer other) {
        return machine.self.cluster().equals(other.machine.self.cluster());
    }

    // Start and checkpoints

    /** Starts the postmaster, which then recovers. */
    void start(boolean asPrimary, @Nullable Upstream upstream) {
        var data = data();
        incarnation++;
        startedWith = parameters;
        configure(parameters);
        phase = Phase.STARTING;
        primary = asPrimary && !data.standby;
        startup.reset(asPrimary && data.standby);
        receiver.follow(upstream);
        log.restart(machine.now(), data.flushed);
        startup.recover(data);
    }

    void enter(Phase next) {
        phase = next;
    }

    void becomePrimary() {
        primary = true;
    }

    /** Whether replay has stopped at an unreadable record. */
    boolean isStuck() {
        return phase == Phase.RUNNING
                && !primary
                && !replay.isPaused()
                && data().faults.replayEndsAt != WalFaults.NOWHERE;
    }

    void becomeWritable() {
        noteWritable();
        after(SNAPSHOT_NANOS, this::logSnapshot);
    }

    private void noteWritable() {
        var branch = data().branch.origin();
        var parent = branch.parent == null ? branch : branch.parent;
        machine.history.note(new TraceEvent.BecameWritable(
                machine.self, branch.timeline, parent.timeline, new Lsn(branch.forkedAt)));
    }

    private void logSnapshot() {
        if (isWritable()) {
            commits.log(SNAPSHOT_BYTES);
            after(SNAPSHOT_NANOS, this::logSnapshot);
        }
    }

    void scheduleCheckpoint() {
        after(CHECKPOINT_NANOS, () -> {
            checkpoint();
            scheduleCheckpoint();
        });
    }

    /**
     * Writes a checkpoint, or a restartpoint on a standby. Returns false unless the server is running and the disk
     * accepts it.
     */
    boolean checkpoint() {
        if (phase != Phase.RUNNING || machine.fsyncIsStalled()) {
            return false;
        }
        settle();
        if (primary) {
            if (machine.cannotCreateFiles()) {
                panic();
                return false;
            }
            commits.flushAllAnd(CHECKPOINT_BYTES);
        }
        data().checkpointed(parameters, primary ? data().flushed : replayed());
        return true;
    }

    /** Exits because WAL cannot be written. */
    void panic() {
        end("PANIC: could not write to file: No space left on device");
    }

    void pauseReplay(boolean on) {
        settle();
        var data = disk.data();
        replay.pause(on, machine.now(), data == null ? 0 : data.flushed);
        receiver.stopIfStuck();
    }

    /** Whether an arriving write is committed as soon as it is flushed, and no other flush is in progress. */
    boolean takesWritesUndisturbed() {
        return isWritable()
                && getsCpu()
                && !exhausted
                && !machine.diskIsFull()
                && !machine.fsyncIsStalled()
                && commits.isUndisturbed();
    }

    // Exit

    /** Whether the shutdown checkpoint is on disk. */
    boolean isShutDownOnDisk() {
        return data().cleanlyShutDown;
    }

    /** All its processes exit; the machine stays up. */
    void end(String why) {
        if (phase != Phase.DOWN) {
            fastPath.fallBack();
            lingers = machine.fsyncIsStalled() && commits.isFlushing();
            ended(why, true);
        }
    }

    /** The machine crashes, so no exit listener is called. */
    void vanish() {
        exitWatchers.clear();
        fastPath.fallBack();
        lingers = false;
        if (phase != Phase.DOWN) {
            ended("the host is down", false);
        }
    }

    private void ended(String why, boolean told) {
        ceaseToBeWritable(why);
        receiver.stop(why);
        senders.serverEnded(told);
        var data = disk.data();
        if (data != null) {
            data.inserted = data.written;
            data.slots.releaseAll();
        }
        phase = Phase.DOWN;
        primary = false;
        startup.abortPromotion();
        shutdown.serverEnded();
        hung = false;
        frozen = false;
        incarnation++;
        heldBack.clear();
        machine.history.note(new TraceEvent.ServerEnded(machine.self, why));
        commits.serverEnded(told);
        var watchers = List.copyOf(exitWatchers);
        exitWatchers.clear();
        watchers.forEach(Runnable::run);
    }

    void ceaseToBeWritable(String why) {
        if (isWritable()) {
            machine.history.note(new TraceEvent.CeasedToBeWritable(machine.self, why));
        }
    }

    // WAL

    /** Brings the lazily computed WAL positions up to the present. */
    void settle() {
        fastPath.settle();
        receiver.settle();
    }

    /** How far a standby has replayed. */
    long replayed() {
        return replay.at(machine.now(), Math.min(data().flushed, data().faults.replayEndsAt));
    }

    /** The flush position at a recent moment, which is what it could have sent by then. */
    long flushedAt(long nanos) {
        fastPath.settle();
        var stream = receiver.stream();
        return stream == null ? log.at(nanos) : stream.flushedAt(nanos);
    }

    /** Whether it streams from {@code other}, directly or in a cascade. */
    boolean streamsFrom(VirtualServer other) {
        for (var stream = receiver.stream(); stream != null; stream = stream.up.receiver.stream()) {
            if (stream.up == other) {
                return true;
            }
        }
        return false;
    }

    /** The time of the last flush before that moment. */
    long lastFlushBefore(long nanos) {
        fastPath.settle();
        var stream = receiver.stream();
        return stream == null ? log.lastBefore(nanos) : stream.lastArrivalBefore(nanos);
    }

    void flushed() {
        log.add(machine.now(), data().flushed);
    }

    /** Records that the present flush position was reached at an earlier moment. */
    void flushedAsOf(long nanos) {
        log.add(nanos, Objects.requireNonNull(disk.data()).flushed);
    }

    // Signals and faults

    void hang(boolean on) {
        if (on == hung || (on && phase == Phase.DOWN)) {
            return;
        }
        hung = on;
        flowChanged();
        if (!on) {
            resume();
        }
    }

    /** The watchdog's SIGSTOP or SIGCONT. Unlike a hang, a freeze ends only by a decision, so the server is not writable meanwhile. */
    void freeze(boolean on) {
        if (on == frozen || phase == Phase.DOWN) {
            return;
        }
        fastPath.fallBack();
        ceaseToBeWritable(TraceEvent.CeasedToBeWritable.FROZEN);
        frozen = on;
        if (isWritable()) {
            noteWritable();
        }
        flowChanged();
        resume();
    }

    boolean isFrozen() {
        return frozen;
    }

    /** Runs the steps that were held back, in order, until the processes stop again. */
    void resume() {
        while (!isHung() && !machine.isStalled() && !heldBack.isEmpty()) {
            heldBack.poll().run();
        }
        if (!isHung() && !machine.isStalled()) {
            commits.takeWaiting();
        }
    }

    /** Called when a connection to a peer may have been interrupted or restored. */
    void flowChanged() {
        fastPath.fallBack();
        receiver.flowChanged();
        senders.flowChanged();
    }

    void fsyncResumed() {
        lingers = false;
        commits.fsyncResumed();
    }

    /** A standby notices a full disk when more WAL arrives. */
    void watchFullDisk() {
        if (phase == Phase.RUNNING && !primary) {
            settle();
            var before = data().flushed;
            after(DISK_POLL_NANOS, () -> {
                settle();
                if (machine.diskIsFull() && data().flushed > before) {
                    panic();
                } else if (machine.diskIsFull()) {
                    watchFullDisk();
                }
            });
        }
    }
}
