package io.matriarch.simulator.postgres;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.simulator.history.TraceEvent;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The agent's work that replaces or deletes the data directory. */
final class CloneAndRewind {

    private static final long COPIED_BYTES = 40L << 20;
    private static final long DELETE_NANOS = 20_000_000;
    private static final long QUARANTINE_NANOS = 40_000_000;
    /** The part of a rewind in which it only reads. */
    private static final double READING = 0.3;

    private final AgentSide agent;
    private final PeerQueries peerQueries;
    private final DataVolume disk;
    private boolean rewindsFail;

    CloneAndRewind(AgentSide agent, PeerQueries peerQueries) {
        this.agent = agent;
        this.peerQueries = peerQueries;
        this.disk = agent.disk;
    }

    void failRewinds(boolean on) {
        rewindsFail = on;
    }

    // Clone

    void cloneFrom(Upstream source, Upstream leader, Consumer<Progress> progress, Consumer<WorkResult> done) {
        agent.during(
                ServerState.CLONING,
                done,
                ended -> peerQueries.ask(source, answer -> {
                    switch (answer) {
                        case PeerQueries.Answer.None(var why) ->
                            ended.accept(AgentSide.failed(source.instance() + " cannot be cloned: " + why));
                        case PeerQueries.Answer.Value(var copied)
                        when source.equals(leader) -> cloneFrom(copied, copied, leader, progress, ended);
                        case PeerQueries.Answer.Value(var copied) ->
                            peerQueries.ask(
                                    leader,
                                    other -> cloneFrom(
                                            copied,
                                            other instanceof PeerQueries.Answer.Value(var keeps) ? keeps : copied,
                                            leader,
                                            progress,
                                            ended));
                    }
                }));
    }

    /** @param keeps the server that it will stream from, whose slot retains the WAL */
    private void cloneFrom(
            VirtualServer source,
            VirtualServer keeps,
            Upstream leader,
            Consumer<Progress> progress,
            Consumer<WorkResult> ended) {
        var there = disk.data();
        var theirs = source.data();
        if (there != null && !there.system.equals(theirs.system)) {
            ended.accept(AgentSide.failed("the local data directory has system identifier " + there.system
                    + "; that of " + leader.instance() + " is " + theirs.system));
            return;
        }
        if (agent.server.isOfSameCluster(keeps)) {
            keeps.data()
                    .slots
                    .create(agent.machine.self.slotName(), keeps.isPrimary() ? keeps.data().redo : Slots.NOTHING);
        }
        source.checkpoint();
        if (source.phase() != VirtualServer.Phase.RUNNING) {
            ended.accept(AgentSide.failed("server closed the connection unexpectedly"));
            return;
        }
        var redo = theirs.redo;
        var takes = agent.machine.draw(agent.machine.calibration.baseBackup());
        new Transfer(agent, peerQueries, source, takes, part -> progress.accept(progress(part)), problem -> {
                    if (problem.isEmpty()) {
                        replaceByCopyOf(source, redo);
                    }
                    ended.accept(problem.map(AgentSide::failed).orElseGet(AgentSide::done));
                })
                .begin();
    }

    private static Progress progress(double part) {
        return new Progress((long) (part * COPIED_BYTES), Optional.of(COPIED_BYTES));
    }

    private void replaceByCopyOf(VirtualServer source, long redo) {
        source.settle();
        var kept = disk.replaceBy(DataFiles.copyOf(source.data(), redo, source.data().flushed));
        agent.forgetEnd();
        agent.machine.history.note(new TraceEvent.DataReplaced(agent.machine.self, "clone", kept));
    }

    // Rewind

    void rewind(Upstream leader, Consumer<WorkResult> done) {
        agent.during(
                ServerState.REWINDING,
                done,
                ended -> peerQueries.fit(leader, fit -> {
                    switch (fit) {
                        case Fit.CanStream _, Fit.InArchive _, Fit.BlocksCommits _ -> ended.accept(AgentSide.done());
                        case Fit.WalRemoved(var why) -> ended.accept(AgentSide.failed(why));
                        case Fit.Foreign(var theirs) ->
                            ended.accept(AgentSide.failed(
                                    leader.instance() + " has a different system identifier: " + theirs));
                        case Fit.Unknown(var why, var _) -> ended.accept(AgentSide.timedOut(why));
                        case Fit.Untold _ ->
                            ended.accept(AgentSide.failed("cannot determine the end of the local WAL"));
                        case Fit.Ahead _ ->
                            ended.accept(AgentSide.timedOut(leader.instance() + " is a standby itself"));
                        case Fit.Diverged _ -> quarantine(() -> recover(leader, ended), ended);
                        case Fit.OtherFork _ ->
                            quarantine(
                                    () -> ended.accept(
                                            AgentSide.failed("same timeline ID with a different switch point")),
                                    ended);
                    }
                }));
    }

    private void quarantine(Runnable then, Consumer<WorkResult> ended) {
        agent.after(QUARANTINE_NANOS, () -> {
            if (agent.machine.diskIsFull()) {
                ended.accept(AgentSide.failed("not enough disk space to quarantine the diverged WAL"));
                return;
            }
            then.run();
        });
    }

    /** From here on an interruption leaves the data directory unusable. Crash recovery runs first. */
    private void recover(Upstream leader, Consumer<WorkResult> done) {
        agent.ifInterrupted(this::corrupt);
        var data = disk.data();
        if (data == null) {
            done.accept(AgentSide.failed("pg_rewind: there is no data directory"));
            return;
        }
        var wasShutDownInRecovery = data.standby && data.cleanlyShutDown;
        Consumer<WorkResult> ended = result -> {
            data.standby |= wasShutDownInRecovery && result instanceof WorkResult.Plain(Outcome.TimedOut _);
            done.accept(result);
        };
        data.standby = false;
        var machine = agent.machine;
        var takes = data.cleanlyShutDown ? 1 : data.recoveryNanos + machine.draw(machine.calibration.crashRecovery());
        agent.after(takes, () -> {
            data.cleanlyShutDown = true;
            data.checkpointTimeline = data.branch.timeline;
            peerQueries.ask(leader, answer -> {
                switch (answer) {
                    case PeerQueries.Answer.None(var why) ->
                        ended.accept(AgentSide.timedOut("pg_rewind: error: " + why));
                    case PeerQueries.Answer.Value(var source) -> rewind(data, source, ended);
                }
            });
        });
    }

    private void rewind(DataFiles data, VirtualServer source, Consumer<WorkResult> ended) {
        if (source.isExhausted()) {
            ended.accept(AgentSide.timedOut("pg_rewind: error: sorry, too many clients already"));
            return;
        }
        if (data.checkpointTimeline.equals(source.data().checkpointTimeline)) {
            // As PostgreSQL 15 sees it, there is nothing to do.
            becomeStandby(data);
            ended.accept(AgentSide.done());
            return;
        }
        var takes = agent.machine.draw(agent.machine.calibration.rewind());
        var reading = (long) (takes * READING);
        transfer(source, reading, problem -> {
            if (problem.isPresent()) {
                ended.accept(AgentSide.timedOut("pg_rewind: error: " + problem.get()));
            } else {
                copyChanged(data, source, takes - reading, ended);
            }
        });
    }

    /** From here on the diverged WAL is lost. */
    private void copyChanged(DataFiles data, VirtualServer source, long takes, Consumer<WorkResult> ended) {
        var common = source.data().branch.commonWith(data.branch, data.written);
        agent.machine.history.note(new TraceEvent.WalDiscarded(
                agent.machine.self, data.branch.timeline, new Lsn(common), new Lsn(data.written), true));
        transfer(source, rewindsFail ? takes / 2 : takes, problem -> {
            var why = rewindsFail ? Optional.of("could not fetch file") : problem;
            if (why.isPresent()) {
                corrupt();
                ended.accept(AgentSide.failed("pg_rewind: error: " + why.get()));
            } else {
                source.settle();
                var fresh = DataFiles.rewound(data, source.data(), Math.min(common, data.redo), source.data().flushed);
                disk.rewoundTo(fresh);
                becomeStandby(fresh);
                ended.accept(AgentSide.done());
            }
        });
    }

    private void transfer(VirtualServer source, long takes, Consumer<Optional<String>> ended) {
        new Transfer(agent, peerQueries, source, takes, _ -> {}, ended).begin();
    }

    private void becomeStandby(DataFiles data) {
        data.standby = true;
        agent.forgetEnd();
    }

    private void corrupt() {
        disk.corrupt("pg_rewind was interrupted");
    }

    // Deletion

    void discardReplaced(Consumer<WorkResult> done) {
        agent.after(DELETE_NANOS, () -> {
            if (disk.discardReplaced()) {
                agent.machine.history.note(new TraceEvent.LeftoverDeleted(
                        agent.machine.self, isStreaming(agent.server.receiver.stream())));
            }
            done.accept(AgentSide.done());
        });
    }

    private static boolean isStreaming(@Nullable WalStream stream) {
        return stream != null;
    }

    void deleteData(Directories others, Consumer<WorkResult> done) {
        agent.during(
                null,
                done,
                ended -> agent.after(DELETE_NANOS, () -> {
                    disk.deleteAll();
                    others.deleteAll();
                    agent.forgetEnd();
                    agent.machine.history.note(new TraceEvent.DataReplaced(agent.machine.self, "deleted", false));
                    ended.accept(AgentSide.done());
                }));
    }
}
