package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Lsn;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Routes each {@link ServerWork} of the agent to the part of the model that performs it. */
final class WorkDispatcher {

    private static final int BUSY_IN = 4;
    private static final long LONGEST_CHECKPOINT_NANOS = Duration.ofSeconds(20).toNanos();

    private final AgentSide agent;
    private final Machine machine;
    private final VirtualServer server;
    private final DataVolume disk;
    private final PeerQueries peerQueries;
    private final Lifecycle lifecycle;
    private final SyncStandbyConfig syncStandbys;
    private final CloneAndRewind copies;
    private final Directories directories;
    private final RandomGenerator checkpoints;

    WorkDispatcher(
            AgentSide agent,
            PeerQueries peerQueries,
            Lifecycle lifecycle,
            CloneAndRewind copies,
            Directories directories,
            RandomGenerator checkpoints) {
        this.agent = agent;
        this.machine = agent.machine;
        this.server = agent.server;
        this.disk = agent.disk;
        this.peerQueries = peerQueries;
        this.lifecycle = lifecycle;
        this.syncStandbys = new SyncStandbyConfig(agent, lifecycle);
        this.copies = copies;
        this.directories = directories;
        this.checkpoints = checkpoints;
    }

    void perform(ServerWork work, ServerSettings settings, Consumer<Progress> progress, Consumer<WorkResult> done) {
        switch (work) {
            case ServerWork.Adopt() -> lifecycle.adopt(done);
            case ServerWork.Inspect() ->
                afterReading(() -> done.accept(new WorkResult.Inspected(disk.inspect(server.isRunning()))));
            case ServerWork.FindEndOfWal() -> findEndOfWal(done);
            case ServerWork.CheckFit(var leader) ->
                peerQueries.fit(leader, fit -> {
                    if (server.receiver.upstream().filter(leader::isAt).isPresent()) {
                        server.receiver.gate(gate -> gate.after(fit));
                    }
                    done.accept(new WorkResult.Fitted(fit));
                });
            case ServerWork.OnStorage check -> new WalChecks(agent, peerQueries).perform(check, done);
            case ServerWork.Initialize() -> lifecycle.initialize(done);
            case ServerWork.StartPrimary() -> lifecycle.startPrimary(settings, done);
            case ServerWork.StartStandby(var leader) -> lifecycle.startStandby(leader, settings, done);
            case ServerWork.StartAlone() -> lifecycle.startAlone(settings, done);
            case ServerWork.Promote(var timeout, var timeline) -> lifecycle.promote(timeout, timeline, done);
            case ServerWork.Stop stop -> SwitchoverStop.begin(agent, stop, done);
            case ServerWork.Follow(var leader) -> lifecycle.follow(leader, settings, done);
            case ServerWork.Detach() -> lifecycle.detach(settings, done);
            case ServerWork.Count(var epoch, var standbys, var first) ->
                syncStandbys.configure(SyncRule.waitingFor(epoch, standbys), first, done);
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

    /** Usually 0. Sometimes the checkpoint before a switchover has many dirty buffers to write. */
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
}
