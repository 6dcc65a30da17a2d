package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One PostgreSQL server and its data directory, from initdb on and across crashes of its machine. It gives the agent
 * the same outcomes as {@code LocalPostgres}, answers clients, and takes faults.
 *
 * <p>Results arrive later, never within the call, and not at all if the machine crashes first.
 */
public final class VirtualPostgres {

    /** {@code by} of a kill by the agent's loop. */
    public static final String AGENT = "agent";

    /** {@code by} of a kill by the agent's thread that watches the write deadline. */
    public static final String WATCH = "watch";

    /** {@code by} of a kill by the watchdog process. */
    public static final String WATCHDOG = "deadman";

    private final InstanceId self;
    private final NodeAddress address;
    private final Machine machine;
    private final DataVolume disk = new DataVolume();
    private final VirtualServer server;
    private final AgentSide agent;
    private final PeerQueries peerQueries;
    private final Lifecycle lifecycle;
    private final CloneAndRewind copies;
    private final HealthCheck healthCheck;
    private final Directories directories;
    private final WorkDispatcher dispatcher;
    private final Peers peers;

    public VirtualPostgres(
            InstanceId self,
            NodeAddress address,
            VirtualTime time,
            RandomSource randomSource,
            Calibration calibration,
            Network network,
            Peers peers,
            History history) {
        this.self = self;
        this.address = address;
        this.peers = peers;
        machine = new Machine(self, time, randomSource.of("postgres " + self), calibration, network, history);
        server = new VirtualServer(machine, disk, peers);
        agent = new AgentSide(machine, server, disk);
        peerQueries = new PeerQueries(agent, peers);
        lifecycle = new Lifecycle(agent);
        copies = new CloneAndRewind(agent, peerQueries);
        healthCheck = new HealthCheck(agent);
        directories = new Directories(agent, other -> peers.at(other).orElseThrow().directories);
        dispatcher = new WorkDispatcher(
                agent, peerQueries, lifecycle, copies, directories, randomSource.of("checkpoints " + self));
        network.watch(server::flowChanged);
    }

    VirtualServer server() {
        return server;
    }

    public InstanceId self() {
        return self;
    }

    public NodeAddress address() {
        return address;
    }

    // For the agent

    /** Performs work with the preconditions, effects and outcomes of production. */
    public void perform(
            ServerWork work, ServerSettings settings, Consumer<Progress> progress, Consumer<WorkResult> done) {
        if (machine.isUp()) {
            dispatcher.perform(work, settings, progress, done);
        }
    }

    /** A TCP handshake from this host with the server at {@code target}. */
    public void probe(NodeAddress target, Duration timeout, Consumer<HostProbe.Result> done) {
        Handshake.attempt(machine.time, machine.network, machine.place, peers.at(target), timeout, done);
    }

    /** Queries a server of the other site. {@code done} is not called if that host does not answer. */
    public void askPeer(NodeAddress target, Consumer<Optional<PeerServer>> done) {
        peerQueries.askPeer(target, done);
    }

    /**
     * Kills all processes. The agent knows that the exit is deliberate only for {@link #AGENT} and {@link #WATCH}. The
     * kill completes even if its caller dies.
     */
    public void kill(String by, Consumer<Outcome> done) {
        if (!machine.isUp()) {
            return;
        }
        machine.history.note(new TraceEvent.KillOrdered(self, by));
        if (by.equals(AGENT) || by.equals(WATCH)) {
            agent.endedOnPurpose = true;
        }
        Killing.begin(agent, result -> {
            if (result instanceof WorkResult.Plain(var outcome)) {
                done.accept(outcome);
            }
        });
    }

    /**
     * Kills all processes over SSH. It does not wait for those that are blocked on a stalled disk, since they can do
     * nothing more.
     */
    public void fence(String by, Runnable done) {
        if (machine.isUp()) {
            machine.history.note(new TraceEvent.KillOrdered(self, by));
            Killing.begin(agent, Killing.FENCE_TIMEOUT_NANOS, _ -> done.run());
        }
    }

    /** How long a health check of a responsive server takes. */
    public long drawHealthCheckNanos() {
        return Math.min(HealthCheck.TIMEOUT_NANOS, machine.draw(machine.calibration.look()));
    }

    /**
     * A health check of processes and SQL, answered within a second. What does not respond is reported as UNKNOWN.
     *
     * @param takesNanos how long it takes if the server answers
     * @param spentNanos how much of that has passed; if all of it, the result may arrive within the call
     */
    public void checkHealth(long takesNanos, long spentNanos, Consumer<PostgresReport> done) {
        if (machine.isUp()) {
            healthCheck.run(takesNanos, spentNanos, report -> {
                server.receiver.gate(gate -> gate.after(report));
                done.accept(report);
            });
        }
    }

    /**
     * Commits a heartbeat write. There is no answer while the server or its disk hangs.
     *
     * @param count the standbys that have to acknowledge it; empty if it waits for none
     */
    public void commit(Optional<Action.SyncStandbys> count, Consumer<Outcome> done) {
        if (machine.isUp()) {
            Heartbeats.write(agent, count, done);
        }
    }

    /** Calls {@code listener} when the postmaster exits, as long as the agent lives. */
    public void onExit(Runnable listener) {
        agent.onExit(listener);
    }

    /** The agent has exited: its work is interrupted and its listeners are dropped. PostgreSQL keeps running. */
    public void agentEnded() {
        agent.ended();
    }

    public OperationFiles files() {
        return directories;
    }

    /** Its agents report the roles and passwords that they have applied. */
    public void reportContents() {
        agent.contents.report();
    }

    /** Creates the members' slots on the running server, as Patroni does. */
    public void createSlots(ServerSettings settings) {
        lifecycle.converge(settings);
    }

    // For clients

    /**
     * A write of {@code bytes} of WAL has arrived. A crashed machine does not answer; a hung server answers when it
     * resumes.
     *
     * @param write its number, unique over all clients
     * @param sentNanos when the client sent it
     */
    public void write(long write, int bytes, long sentNanos, Consumer<WriteAnswer> answer) {
        if (!machine.isUp()) {
            return;
        }
        switch (server.phase()) {
            case DOWN -> {
                if (!machine.isStalled()) {
                    answer.accept(new WriteAnswer.Refused("connection refused"));
                }
            }
            case STARTING, RUNNING, STOPPING -> {
                if (server.isWritable() && machine.diskIsFull()) {
                    // WAL can still be written to existing segments.
                    answer.accept(new WriteAnswer.Refused("could not extend file: No space left on device"));
                } else {
                    server.commits.submit(bytes, true, answer);
                }
            }
        }
    }

    /**
     * The fast path of {@link #write}, for a write that is still in transit to a healthy primary.
     *
     * @param answer receives the answer if the write falls back to the normal path
     * @return when it will be committed; negative if it has to take the normal path
     */
    public long tryFastPath(long arrivesNanos, int bytes, FastPathClient write, Consumer<WriteAnswer> answer) {
        return server.fastPath.tryAccept(arrivesNanos, bytes, write, answer);
    }

    /** The answer to a fast-path write is due: it is either committed now, or falls back to the normal path. */
    public void conclude(FastPathClient write) {
        server.fastPath.conclude(write);
    }

    /** Sets {@code synchronous_standby_names} without an agent. */
    public void commitRule(SyncRule rule) {
        disk.waitFor(rule);
        server.commits.follow(rule);
    }

    // The real state, for checkers

    /** Whether it acknowledges writes, or would once its processes get CPU time. */
    public boolean isWritable() {
        return server.isWritable();
    }

    /** Whether any process of it runs. */
    public boolean isRunning() {
        return server.isRunning();
    }

    /** The timeline of the end of its WAL; empty without an intact data directory. */
    public Optional<Timeline> timeline() {
        server.settle();
        return Optional.ofNullable(disk.data()).map(data -> data.branch.timeline);
    }

    /** The flush position; for a stopped server, the write position. */
    public Lsn position() {
        server.settle();
        var data = disk.data();
        return data == null ? Lsn.ZERO : new Lsn(server.isRunning() ? data.flushed : data.written);
    }

    /** Whether it has the WAL of a timeline with that ID up to {@code lsn}. */
    public boolean holds(Timeline timeline, Lsn lsn) {
        server.settle();
        var data = disk.data();
        return data != null && data.holds(timeline, lsn.value());
    }

    /**
     * Whether it has the WAL that {@code writer} wrote on that timeline, up to {@code lsn}. Two servers that were
     * promoted independently can use the same timeline ID.
     */
    public boolean holds(InstanceId writer, Timeline timeline, Lsn lsn) {
        server.settle();
        var data = disk.data();
        return data != null && data.holds(writer, timeline, lsn.value());
    }

    /** The end of the WAL that survives a power loss; 0 without data. */
    public Lsn flushed() {
        server.settle();
        var data = disk.data();
        return data == null ? Lsn.ZERO : new Lsn(data.flushed);
    }

    /** Which servers have replayed, or could replay, what this one has written up to {@code end}. */
    public Predicate<VirtualPostgres> readersOf(Lsn end) {
        var written = Optional.ofNullable(disk.data()).map(data -> data.branch.at(end.value()));
        return other ->
                written.filter(branch -> other.canRead(branch, end.value())).isPresent();
    }

    private boolean canRead(TimelineBranch branch, long end) {
        server.settle();
        var data = disk.data();
        return data != null
                && !data.faults.empty
                && data.branch.inherits(branch, end)
                && end
                        <= (server.phase() == VirtualServer.Phase.RUNNING
                                ? Math.min(data.written, data.faults.replayEndsAt)
                                : data.readable());
    }

    /** Whether its disk has lost flushed WAL that it has not received again. */
    public boolean hasLostWal() {
        server.settle();
        var data = disk.data();
        return data != null && data.faults.lostUpTo > data.flushed;
    }

    public boolean hasData() {
        return disk.data() != null;
    }

    /** The instance that it streams from. */
    public Optional<InstanceId> upstream() {
        var stream = server.receiver.stream();
        return stream == null ? Optional.empty() : Optional.of(stream.up.machine.self);
    }

    public boolean isStreamingFrom(InstanceId other) {
        var stream = server.receiver.stream();
        return stream != null && stream.up.machine.self.equals(other);
    }

    /** Why the WAL receiver's last attempt failed; empty if it succeeded. */
    public String obstacle() {
        return server.receiver.obstacle();
    }

    /** Whether the data directory that a clone replaced is still there. */
    public boolean hasLeftover() {
        return disk.hasLeftover();
    }

    /** The names of its replication slots. */
    public List<String> slots() {
        return lifecycle.slots();
    }

    /** The names of the inactive slots that retain WAL. */
    public List<String> inactiveSlotsKeepingWal() {
        return lifecycle.inactiveSlotsKeepingWal();
    }

    // Faults

    /** {@code kill -9} of the postmaster; the other processes exit with it. */
    public void killPostmaster() {
        server.end("killed by a fault");
    }

    /** Kills the postmaster, and makes recovery take {@code seconds} longer until the next checkpoint. */
    public void killUnderLoad(double seconds) {
        if (server.isRunning()) {
            server.data().recoveryNanos = (long) (seconds * 1_000_000_000L);
            killPostmaster();
        }
    }

    /** SIGSTOP or SIGCONT to every process. A server that exits meanwhile is no longer hung. */
    public void hang(boolean on) {
        server.hang(on);
    }

    /** The same from the watchdog process. */
    public void freeze(boolean on) {
        server.freeze(on);
    }

    public boolean isFrozen() {
        return server.isFrozen();
    }

    public void fillDisk(boolean on) {
        server.fastPath.fallBack();
        machine.fillDisk(on);
        if (on) {
            server.watchFullDisk();
        }
    }

    /** Leaves so little free space that the agent reports the disk as full, while writes still succeed. */
    public void lowOnSpace(boolean on) {
        machine.lowOnSpace(on);
    }

    public void useUpInodes(boolean on) {
        machine.useUpInodes(on);
    }

    public void stallFsync(boolean on) {
        machine.stallFsync(on);
        server.flowChanged();
        if (!on) {
            server.fsyncResumed();
        }
    }

    /** Whether commits wait for standbys at all, which the checkpointer decides. */
    public boolean commitsWait() {
        return server.commits.wouldWait();
    }

    /** The checkpointer reads no new configuration, and no CHECKPOINT returns. */
    public void delayCheckpointer(boolean on) {
        server.commits.delayCheckpointer(on);
    }

    /** Clients and health checks find no free connection; replication has its own. */
    public void exhaustConnections(boolean on) {
        server.exhaust(on);
    }

    /** {@code pg_ctl start}, with the configuration that it last ran with. */
    public void startByHand() {
        if (hasData() && !isRunning()) {
            server.start(!server.data().standby, server.receiver.upstream().orElse(null));
        }
    }

    /** {@code pg_ctl promote}. */
    public void promoteByHand() {
        if (server.phase() == VirtualServer.Phase.RUNNING) {
            server.startup.promote();
        }
    }

    /** Keeps its WAL receiver from connecting. */
    public void breakReplication(boolean on) {
        server.receiver.breakDown(on);
    }

    /** Runs a checkpoint that removes the WAL after {@code end}, as after a bulk load. */
    public void removeWalAfter(Lsn end) {
        server.checkpoint();
        var data = disk.data();
        if (data != null) {
            data.removeWalAfter(end.value());
        }
    }

    /** Stops or resumes the upstream's WAL sender for this standby. */
    public void hangSender(boolean on) {
        server.receiver.hangSender(on);
    }

    /** Delays a standby's flushes of received WAL. */
    public void delayReceivedWal(double seconds) {
        server.receiver.delayFlushes(Math.round(seconds * 1e9));
    }

    public void pauseReplay(boolean on) {
        server.pauseReplay(on);
    }

    /** pg_rewind fails halfway. */
    public void failRewinds(boolean on) {
        copies.failRewinds(on);
    }

    /** The machine crashes. With {@code powerLost}, unsynced WAL is lost too. */
    public void hostCrashed(boolean powerLost) {
        machine.crash();
        server.vanish();
        agent.ended();
        if (powerLost) {
            new FaultyDisk(server).loseUnsynced();
        }
    }

    /** Replaces the data volume with an empty one. The server has to be down. */
    public void loseData() {
        disk.deleteAll();
    }

    /** Mounts the data directory of another system, whose WAL may be further ahead. The server has to be down. */
    public void mountOther() {
        disk.mountOther(DataFiles.ofAnotherSystem(machine.random));
    }

    /** One record of its WAL becomes unreadable. */
    public void damageWal() {
        new FaultyDisk(server).damage();
    }

    /** Loses the end of its flushed WAL, or all of it. The server has to be down. */
    public void loseWal(boolean all) {
        new FaultyDisk(server).lose(all);
    }

    /** Takes a snapshot of its files. The result restores them, and needs the server to be down. */
    public Runnable snapshot() {
        return new FaultyDisk(server).snapshot();
    }

    /** Archives its WAL up to now. The result makes the next initdb of a server a recovery to there, on a new timeline. */
    public Consumer<VirtualPostgres> archive() {
        server.settle();
        var data = server.data();
        var copy = DataFiles.copyOf(data, data.flushed, data.flushed);
        return other -> {
            copy.fork(other.self);
            copy.endAt(copy.flushed + Long.BYTES);
            copy.checkpointTimeline = copy.branch.timeline;
            copy.cleanlyShutDown = true;
            other.disk.origin = copy;
        };
    }

    /** Undoes {@link #mountOther}. */
    public void mountOwn() {
        disk.mountOwn();
    }

    /** The machine is up again, with nothing running. */
    public void hostBooted() {
        machine.boot();
        server.flowChanged();
        server.senders.meetClosedEnds();
    }

    /** Pauses or resumes the whole machine. */
    public void stall(boolean on) {
        if (machine.isUp()) {
            machine.stall(on);
            server.flowChanged();
            server.resume();
        }
    }
}
