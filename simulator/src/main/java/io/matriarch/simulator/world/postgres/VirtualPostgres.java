package io.matriarch.simulator.world.postgres;

import io.matriarch.agent.Action;
import io.matriarch.agent.ServerWork;
import io.matriarch.agent.WorkResult;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.site.PeerServer;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.time.Chance;
import io.matriarch.simulator.time.VirtualTime;
import io.matriarch.simulator.world.Network;
import io.matriarch.simulator.world.internal.OperationFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * One PostgreSQL server and its data directory, from the first initdb on and across crashes of its machine. It does what an agent's
 * {@code LocalPostgres} would have a real one do, with the same outcomes, and answers clients as a real one would.
 *
 * <p>Answers come later, never within the call; none comes from a machine that has crashed meanwhile.
 */
public final class VirtualPostgres {

    /** {@code by} of a kill that comes from the agent itself. */
    public static final String AGENT = "agent";

    /** {@code by} of a kill that comes from the watch over its deadline, in the same process. */
    public static final String WATCH = "watch";

    /** {@code by} of a kill that comes from the deadman, a process beside the agent. */
    public static final String DEADMAN = "deadman";

    private static final int BUSY_IN = 4;
    private static final long LONGEST_CHECKPOINT_NANOS = Duration.ofSeconds(20).toNanos();

    private final InstanceId self;
    private final NodeAddress address;
    private final RandomGenerator checkpoints;
    private final Machine machine;
    private final Disk disk = new Disk();
    private final Server server;
    private final AgentSide agent;
    private final Questions questions;
    private final Lifecycle lifecycle;
    private final Counting counting;
    private final Copies copies;
    private final Sight sight;
    private final Directories directories;
    private final Peers peers;

    public VirtualPostgres(
            InstanceId self,
            NodeAddress address,
            VirtualTime time,
            Chance chance,
            Calibration calibration,
            Network network,
            Peers peers,
            History history) {
        this.self = self;
        this.address = address;
        this.peers = peers;
        checkpoints = chance.of("checkpoints " + self);
        machine = new Machine(self, time, chance.of("postgres " + self), calibration, network, history);
        server = new Server(machine, disk, peers);
        agent = new AgentSide(machine, server, disk);
        questions = new Questions(agent, peers);
        lifecycle = new Lifecycle(agent);
        counting = new Counting(agent, lifecycle);
        copies = new Copies(agent, questions);
        sight = new Sight(agent);
        directories = new Directories(agent, other -> peers.at(other).orElseThrow().directories);
        network.watch(server::flowChanged);
    }

    Server server() {
        return server;
    }

    public InstanceId self() {
        return self;
    }

    public NodeAddress address() {
        return address;
    }

    // For the agent

    /** Does a work; its pre-conditions, effects and outcomes are those of production. */
    public void perform(
            ServerWork work, ServerSettings settings, Consumer<Progress> progress, Consumer<WorkResult> done) {
        if (!machine.isUp()) {
            return;
        }
        switch (work) {
            case ServerWork.Adopt() -> lifecycle.adopt(done);
            case ServerWork.Inspect() ->
                afterReading(() -> done.accept(new WorkResult.Inspected(disk.inspect(server.isRunning()))));
            case ServerWork.FindEndOfWal() -> findEndOfWal(done);
            case ServerWork.CheckFit(var leader) ->
                questions.fit(leader, fit -> {
                    if (server.receiver.upstream().filter(leader::isAt).isPresent()) {
                        server.receiver.gate(gate -> gate.after(fit));
                    }
                    done.accept(new WorkResult.Fitted(fit));
                });
            case ServerWork.OnStorage check -> new WalChecks(agent, questions).perform(check, done);
            case ServerWork.Initialize() -> lifecycle.initialize(done);
            case ServerWork.StartPrimary() -> lifecycle.startPrimary(settings, done);
            case ServerWork.StartStandby(var leader) -> lifecycle.startStandby(leader, settings, done);
            case ServerWork.StartAlone() -> lifecycle.startAlone(settings, done);
            case ServerWork.Promote(var patience, var timeline) -> lifecycle.promote(patience, timeline, done);
            case ServerWork.Stop stop -> GivingWay.begin(agent, stop, done);
            case ServerWork.Follow(var leader) -> lifecycle.follow(leader, settings, done);
            case ServerWork.Detach() -> lifecycle.detach(settings, done);
            case ServerWork.Count(var epoch, var standbys, var first) ->
                counting.count(SyncRule.waitingFor(epoch, standbys), first, done);
            case ServerWork.Reconfigure(var fresh) -> lifecycle.reconfigure(fresh, done);
            case ServerWork.Converge() -> lifecycle.converge(settings, done);
            case ServerWork.Checkpoint(var endsFile) ->
                agent.after(endsFile ? busyNanos() : 0, () -> lifecycle.checkpoint(done));
            case ServerWork.Clone(var source, var leader) ->
                copies.cloneFrom(directories.hasRolledBackData() ? leader : source, leader, progress, done);
            case ServerWork.Rewind(var leader) -> copies.rewind(leader, done);
            case ServerWork.DiscardReplaced() -> copies.discardReplaced(done);
            case ServerWork.DeleteData() -> copies.deleteData(directories, done);
            case ServerWork.TakeRestored(var restore) -> directories.takeRestored(restore, done);
        }
    }

    /** A TCP handshake from this host with the server at {@code target}. */
    public void probe(NodeAddress target, Duration patience, Consumer<HostProbe.Result> done) {
        Handshake.attempt(machine.time, machine.network, machine.place, peers.at(target), patience, done);
    }

    /** Asks a server of the other site what it is. {@code done} is not called if the network or that host is silent. */
    public void askPeer(NodeAddress target, Consumer<Optional<PeerServer>> done) {
        questions.askPeer(target, done);
    }

    /** Mostly nothing: a leader that is about to hand over may have been written to for long, and has all that to write first. */
    private long busyNanos() {
        return checkpoints.nextInt(BUSY_IN) == 0 ? checkpoints.nextLong(LONGEST_CHECKPOINT_NANOS) : 0;
    }

    private void afterReading(Runnable then) {
        agent.after(machine.draw(machine.calibration.look()), then);
    }

    private void findEndOfWal(Consumer<WorkResult> done) {
        var takes = agent.endKnown ? 1 : machine.draw(machine.calibration.walEnd());
        agent.after(takes, () -> {
            server.settle();
            var data = disk.data();
            agent.endKnown = data != null && !server.isRunning();
            done.accept(new WorkResult.EndOfWal(Optional.ofNullable(data)
                    .filter(whole -> !whole.hasLostItsEnd())
                    .map(whole -> new Lsn(whole.written))));
        });
    }

    /**
     * Kills every process, whoever asks: {@link #AGENT} and {@link #WATCH} remember that it was on purpose, others ({@link #DEADMAN},
     * over SSH) do not tell them. A kill goes on when who ordered it is gone.
     */
    public void kill(String by, Consumer<Outcome> done) {
        if (!machine.isUp()) {
            return;
        }
        machine.history.note(new Happening.KillOrdered(self, by));
        if (by.equals(AGENT) || by.equals(WATCH)) {
            agent.endedOnPurpose = true;
        }
        Killing.begin(agent, result -> {
            if (result instanceof WorkResult.Plain(var outcome)) {
                done.accept(outcome);
            }
        });
    }

    /** The same over SSH, until none is left but for those that wait for a disk that stands still: they do nothing any more. */
    public void strike(String by, Runnable done) {
        if (machine.isUp()) {
            machine.history.note(new Happening.KillOrdered(self, by));
            Killing.begin(agent, Killing.STRIKE_NANOS, _ -> done.run());
        }
    }

    /** How long a look takes at a server that answers. */
    public long drawLookNanos() {
        return Math.min(Sight.PATIENCE_NANOS, machine.draw(machine.calibration.look()));
    }

    /**
     * A look at processes and SQL, answered within a second. What does not answer is UNKNOWN in its parts.
     *
     * @param takesNanos how long it takes if the server answers
     * @param spentNanos how much of that has gone by; when nothing is left the answer may come within the call
     */
    public void look(long takesNanos, long spentNanos, Consumer<PostgresReport> done) {
        if (machine.isUp()) {
            sight.look(takesNanos, spentNanos, report -> {
                server.receiver.gate(gate -> gate.after(report));
                done.accept(report);
            });
        }
    }

    /**
     * Commits a canary; silence as long as the server is hung, or its disk.
     *
     * @param count by whom it has to count; absent when the canary waits for no standby
     */
    public void commit(Optional<Action.Count> count, Consumer<Outcome> done) {
        if (machine.isUp()) {
            Canaries.sing(agent, count, done);
        }
    }

    /** Hears at once when the main process ends, as long as the agent lives. */
    public void onExit(Runnable listener) {
        agent.onExit(listener);
    }

    /** The agent's process is gone: its works end where they are, its listeners hear nothing more. PostgreSQL lives. */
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

    /** Somebody other than an agent creates the members' slots on the running server. */
    public void createSlots(ServerSettings settings) {
        lifecycle.converge(settings);
    }

    // For clients

    /**
     * A write has arrived that adds {@code bytes} of WAL. Silence when the machine is gone; a hung server answers when it goes on.
     *
     * @param write its number, counted up over all clients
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
                    // WAL goes on in the files that are there.
                    answer.accept(new WriteAnswer.Refused("could not extend file: No space left on device"));
                } else {
                    server.take(bytes, true, answer);
                }
            }
        }
    }

    /**
     * As {@link #write}, of a write that is still on its way to a primary with which nothing is wrong.
     *
     * @param answer for the answer, should something come between
     * @return when it will be committed if nothing does; negative when it has to be sent as usual
     */
    public long foresee(long arrivesNanos, int bytes, ForeseenWrite write, Consumer<WriteAnswer> answer) {
        return server.foresight.foresee(arrivesNanos, bytes, write, answer);
    }

    /** It is time for the answer to a write that was foreseen: either it is committed now, or it takes the usual way. */
    public void conclude(ForeseenWrite write) {
        server.foresight.conclude(write);
    }

    /** For which standbys commits wait from now on, whoever has configured that. */
    public void commitRule(SyncRule rule) {
        disk.waitFor(rule);
        server.commits.follow(rule);
    }

    // The truth

    /** Whether it acknowledges writes, or would as soon as its processes get to run. */
    public boolean isWritable() {
        return server.isWritable();
    }

    /** Whether any process of it runs. */
    public boolean isRunning() {
        return server.isRunning();
    }

    /** The timeline of the end of its WAL; empty when there is no whole data directory. */
    public Optional<Timeline> timeline() {
        server.settle();
        return Optional.ofNullable(disk.data()).map(data -> data.branch.timeline);
    }

    /** The end of what it has flushed; when it does not run, of what it has written. */
    public Lsn position() {
        server.settle();
        var data = disk.data();
        return data == null ? Lsn.ZERO : new Lsn(server.isRunning() ? data.flushed : data.written);
    }

    /** Whether it has the WAL of a timeline of that number up to there. */
    public boolean holds(Timeline timeline, Lsn lsn) {
        server.settle();
        var data = disk.data();
        return data != null && data.holds(timeline, lsn.value());
    }

    /**
     * Whether it has the WAL that {@code writer} wrote on that timeline, up to there. Two servers that were promoted without knowing
     * of each other have timelines of the same number.
     */
    public boolean holds(InstanceId writer, Timeline timeline, Lsn lsn) {
        server.settle();
        var data = disk.data();
        return data != null && data.holds(writer, timeline, lsn.value());
    }

    /** The end of the WAL that no loss of power takes from it; 0 without data. */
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

    private boolean canRead(Branch branch, long end) {
        server.settle();
        var data = disk.data();
        return data != null
                && !data.faults.empty
                && data.branch.inherits(branch, end)
                && end
                        <= (server.phase() == Server.Phase.RUNNING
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

    /** From whom it streams. */
    public Optional<InstanceId> upstream() {
        var stream = server.receiver.stream();
        return stream == null ? Optional.empty() : Optional.of(stream.up.machine.self);
    }

    public boolean isStreamingFrom(InstanceId other) {
        var stream = server.receiver.stream();
        return stream != null && stream.up.machine.self.equals(other);
    }

    /** Why its WAL receiver could not stream when it tried last; empty when it could. */
    public String obstacle() {
        return server.receiver.obstacle();
    }

    /** Whether what a clone replaced still lies beside it. */
    public boolean hasLeftover() {
        return disk.hasLeftover();
    }

    /** The names of its replication slots. */
    public List<String> slots() {
        return lifecycle.slots();
    }

    /** The names of those that keep WAL for somebody who does not stream by them. */
    public List<String> slotsOfTheAbsent() {
        return lifecycle.slotsOfTheAbsent();
    }

    // Faults

    /** {@code kill -9} of the main process; the others follow it. */
    public void killPostmaster() {
        server.end("killed by a fault");
    }

    /** The same when it takes so much longer to recover; which a checkpoint would put right. */
    public void killUnderLoad(double seconds) {
        if (server.isRunning()) {
            server.data().recoveryNanos = (long) (seconds * 1_000_000_000L);
            killPostmaster();
        }
    }

    /** SIGSTOP to every process, and SIGCONT. A server that ends meanwhile is not hung any more. */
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
        server.foresight.spoil();
        machine.fillDisk(on);
        if (on) {
            server.watchFullDisk();
        }
    }

    /** So little that whoever looks calls the disk full; what is written still finds room. */
    public void leaveLittleRoom(boolean on) {
        machine.leaveLittleRoom(on);
    }

    public void useUpInodes(boolean on) {
        machine.useUpInodes(on);
    }

    public void stallFsync(boolean on) {
        machine.stallFsync(on);
        server.flowChanged();
        if (!on) {
            server.fsyncGoesOn();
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

    /** Clients and the agent's looks find no free connection; replication has its own. */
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
        if (server.phase() == Server.Phase.RUNNING) {
            server.promote();
        }
    }

    /** Its WAL receiver stays away. */
    public void breakReplication(boolean on) {
        server.receiver.breakDown(on);
    }

    /** It has written so much since that what came after {@code end} is not there any more, if a checkpoint has gone by. */
    public void removeWalAfter(Lsn end) {
        server.checkpoint();
        var data = disk.data();
        if (data != null) {
            data.removeWalAfter(end.value());
        }
    }

    /** The WAL sender that serves it does not get to run. */
    public void hangSender(boolean on) {
        server.receiver.hangSender(on);
    }

    /** As a standby it flushes what it receives so much later. */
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

    /** The machine and all its processes are gone; {@code powerLost}: and what was not synced. */
    public void hostCrashed(boolean powerLost) {
        machine.crash();
        server.vanish();
        agent.ended();
        var data = disk.data();
        if (powerLost && data != null) {
            loseUnsynced(data);
        }
    }

    /** The disk of its data directory is another, and empty; nothing of it runs. */
    public void loseData() {
        disk.deleteAll();
    }

    /** Where its data directory was lies that of another system, whose WAL may well have come further; nothing of it runs. */
    public void mountOther() {
        disk.mountOther(Data.ofAnother(machine.random));
    }

    /** One record of its WAL becomes unreadable. */
    public void damageWal() {
        new LyingDisk(server).damage();
    }

    /** The end of its flushed WAL is gone, or all of it; nothing of it runs. */
    public void loseWal(boolean all) {
        new LyingDisk(server).lose(all);
    }

    /** Takes a snapshot of its files; the result puts them back, while nothing of it runs. */
    public Runnable snapshot() {
        return new LyingDisk(server).snapshot();
    }

    /** Archives its WAL up to now. The result makes the next initdb of a server a recovery to there, on a new timeline. */
    public Consumer<VirtualPostgres> archive() {
        server.settle();
        var data = server.data();
        var copy = Data.copyOf(data, data.flushed, data.flushed);
        return other -> {
            copy.fork(other.self);
            copy.endAt(copy.flushed + Long.BYTES);
            copy.checkpointTimeline = copy.branch.timeline;
            copy.cleanlyShutDown = true;
            other.disk.origin = copy;
        };
    }

    /** Its own is back. */
    public void mountOwn() {
        disk.mountOwn();
    }

    private void loseUnsynced(Data data) {
        if (data.written > data.flushed) {
            machine.history.note(new Happening.WalDiscarded(
                    self, data.branch.timeline, new Lsn(data.flushed), new Lsn(data.written), false));
            data.endAt(data.flushed);
        }
    }

    /** The machine is there again, with nothing running. */
    public void hostBooted() {
        machine.boot();
        server.flowChanged();
        server.peersMeetClosedEnds();
    }

    /** The whole machine stands still, and goes on where it was. */
    public void stall(boolean on) {
        if (machine.isUp()) {
            machine.stall(on);
            server.flowChanged();
            server.goOn();
        }
    }
}
