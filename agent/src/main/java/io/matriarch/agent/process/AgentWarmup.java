package io.matriarch.agent.process;

import com.fasterxml.jackson.databind.node.NullNode;
import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.postgres.DiscardRule;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.rules.AgentDecider;
import io.matriarch.agent.rules.AgentState;
import io.matriarch.agent.rules.LogMessages;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.etcd.client.EtcdReply;
import io.matriarch.etcd.client.EtcdStep;
import io.matriarch.etcd.client.EtcdTransaction;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.etcd.lease.LeaseProtocol;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.wal.DiscardableWal;
import io.matriarch.protocol.wal.DiscardedWal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Runs the rules through a switchover, a crash and a promotion with made-up answers. A JVM is many times slower on a
 * first execution, which would otherwise come while no server accepts writes. The rules are pure, so this has no
 * effect.
 */
final class AgentWarmup {

    /** Of a server that has no files. */
    static final WalStorage INTACT_WAL = new WalStorage() {
        @Override
        public Replay awaitReplay(Lsn target) {
            return new Replay(Optional.of(target), false);
        }

        @Override
        public Check repair(Optional<Lsn> replayed, Optional<Lsn> target, List<Upstream> members) {
            return new Check.Intact();
        }

        @Override
        public Check verify(List<Upstream> members) {
            return new Check.Intact();
        }

        @Override
        public Discard assess(Upstream upstream, DiscardRule.Grounds grounds) {
            return new Discard.Known(Optional.empty(), Optional.empty());
        }

        @Override
        public Outcome quarantine(DiscardedWal wal) {
            return new Outcome.Done();
        }

        @Override
        public Outcome publish(Timeline timeline, DiscardableWal discardable) {
            return new Outcome.Done();
        }

        @Override
        public Outcome relay(Timeline timeline, Upstream source) {
            return new Outcome.Done();
        }
    };

    private static final long CHANNEL = 1;
    private static final int MOST_STEPS = 60;
    private static final SystemIdentifier SYSTEM = new SystemIdentifier("1");
    private static final Lsn END = new Lsn(1 << 24);

    private final InstanceId other;
    private final NodeAddress address;
    private final boolean quorum;
    private final LeaseProtocol lease;
    private final Queue<Input> inputs = new ArrayDeque<>();
    private final List<ServerWork> works = new ArrayList<>();
    private AgentState state;
    private long now;
    private Optional<ServerRole> running = Optional.of(ServerRole.STANDBY);
    private Optional<StoredStandbys> recorded = Optional.empty();

    private AgentWarmup(AgentConfig config, boolean quorum) {
        this.other =
                new InstanceId(config.instance().cluster(), config.instance().seq() + 1);
        this.address = config.address();
        this.quorum = quorum;
        this.lease = new LeaseProtocol(config.settings().namespace(), config.instance());
        state = AgentState.initial(config, PersistedState.NONE, new WatchdogDeadline.Disarmed(), 1, now);
    }

    /**
     * Runs briefly, in the calling thread.
     *
     * @param quorum whether in quorum mode
     * @return what would have been done to the server
     */
    static List<ServerWork> run(AgentConfig config, boolean quorum) {
        return new AgentWarmup(config, quorum).play();
    }

    private List<ServerWork> play() {
        inputs.add(new Input.ChannelOpened(CHANNEL));
        assign(follow(1, true));
        if (quorum) {
            assign(new Assignment.Detach(new Epoch(2)));
        }
        assign(follow(2, false));
        assign(lead(2));
        assign(follow(3, false));
        assign(follow(3, true));
        assign(lead(4));
        running = Optional.empty();
        inputs.add(new Input.PostmasterExited());
        advance();
        assign(quorum ? new Assignment.Detach(new Epoch(5)) : follow(5, false));
        return works;
    }

    private Assignment follow(int epoch, boolean ready) {
        return new Assignment.Follow(
                        new Epoch(epoch),
                        other,
                        address,
                        state.config().settings().port(),
                        ready,
                        Optional.of(SYSTEM))
                .withQuorum(quorum);
    }

    private Assignment lead(int epoch) {
        var counted = new Assignment.Quorum(StandbySet.of(List.of(other)), Optional.empty());
        return new Assignment.Lead(
                new Epoch(epoch),
                false,
                Optional.of(SYSTEM),
                Optional.of(END),
                Optional.of(counted).filter(_ -> quorum));
    }

    private void assign(Assignment assignment) {
        var line = ProtocolJson.write(new ToAgent.Assign(assignment));
        inputs.add(new Input.Received(CHANNEL, ProtocolJson.read(line, ToAgent.class)));
        advance();
    }

    private void advance() {
        for (var count = 0; count < MOST_STEPS; count++) {
            var input = inputs.poll();
            var step = AgentDecider.step(state, input == null ? new Input.Tick() : input, now);
            state = step.next();
            step.actions().forEach(this::answer);
            now = inputs.isEmpty() ? Math.max(now, step.wakeAtNanos()) : now + 1;
        }
    }

    private void answer(Action action) {
        switch (action) {
            case Action.Kill(var id) -> inputs.add(new Input.WorkEnded(id, done()));
            case Action.MoveDeadline(var until, var _) ->
                until.ifPresent(moment -> inputs.add(new Input.DeadlineAcknowledged(moment)));
            case Action.RunWork(var id, var work) -> {
                works.add(work);
                LogMessages.of(work);
                inputs.add(new Input.WorkEnded(id, resultOf(work)));
            }
            case Action.Poll(var id) -> inputs.add(new Input.Polled(id, report()));
            case Action.WriteHeartbeat(var id, var _) ->
                inputs.add(new Input.HeartbeatEnded(id, now, new Outcome.Done()));
            case Action.Call(var id, var call) -> {
                var answer = answerTo(call);
                LogMessages.of(call, answer);
                inputs.add(new Input.LeaseAnswered(id, now, answer));
            }
            case Action.Save(var id, var persisted) -> {
                ProtocolJson.write(persisted);
                inputs.add(new Input.Saved(id, true));
            }
            case Action.Report(var report) -> {
                ProtocolJson.write(new FromAgent.Reported(report));
                LogMessages.of(report);
                PatroniKeys.member(report, state.config());
                PatroniKeys.cluster(report, state.config(), NullNode.getInstance());
            }
            case Action.CheckRepository _,
                    Action.Probe _,
                    Action.ProbeMember _,
                    Action.FreezeUntil _,
                    Action.Backup _,
                    Action.Restore _,
                    Action.CancelJob _,
                    Action.SaveConfig _,
                    Action.Send _,
                    Action.CloseChannel _,
                    Action.FindDrift _,
                    Action.Publish _,
                    Action.Exit _ -> {}
        }
    }

    private static WorkResult done() {
        return new WorkResult.Plain(new Outcome.Done());
    }

    private WorkResult resultOf(ServerWork work) {
        return switch (work) {
            case ServerWork.Adopt() -> new WorkResult.Adopted(running.isPresent());
            case ServerWork.Inspect() -> new WorkResult.Inspected(directory());
            case ServerWork.CheckFit _ -> new WorkResult.Fitted(new Fit.CanStream());
            case ServerWork.FindEndOfWal() -> new WorkResult.EndOfWal(Optional.of(END));
            case ServerWork.Count _ -> new WorkResult.Counted(new Outcome.Done(), Optional.of(END));
            case ServerWork.OnStorage check -> ServerWorker.perform(check, INTACT_WAL);
            case ServerWork.Stop _ -> nowRuns(Optional.empty());
            case ServerWork.Promote _, ServerWork.StartPrimary _ -> nowRuns(Optional.of(ServerRole.PRIMARY));
            case ServerWork.StartStandby _, ServerWork.StartAlone _ -> nowRuns(Optional.of(ServerRole.STANDBY));
            case ServerWork.Initialize _,
                    ServerWork.Follow _,
                    ServerWork.Detach _,
                    ServerWork.Clone _,
                    ServerWork.Rewind _,
                    ServerWork.Converge _,
                    ServerWork.Checkpoint _,
                    ServerWork.TakeRestored _,
                    ServerWork.DiscardReplaced _,
                    ServerWork.DeleteData _,
                    ServerWork.Reconfigure _ -> done();
        };
    }

    private WorkResult nowRuns(Optional<ServerRole> role) {
        running = role;
        return done();
    }

    private DataDirectory directory() {
        var isStandby = running.filter(role -> role == ServerRole.STANDBY).isPresent();
        return new DataDirectory.Present(
                SYSTEM, new Timeline(1), new Timeline(1), isStandby, running.isEmpty(), END, 15, Optional.empty());
    }

    private PostgresReport report() {
        if (running.isEmpty()) {
            return PostgresReport.of(ServerState.STOPPED);
        }
        var isStandby = running.get() == ServerRole.STANDBY;
        return new PostgresReport(
                ServerState.RUNNING,
                running,
                Optional.of(SYSTEM),
                Optional.of(new Timeline(1)),
                Optional.of(END),
                Optional.of(END).filter(_ -> isStandby),
                Optional.of(new PostgresReport.Upstream(Optional.of(address), true, Optional.empty(), Optional.of(END)))
                        .filter(_ -> isStandby),
                List.of(),
                Optional.of(15),
                Optional.empty());
    }

    private LeaseAnswer answerTo(LeaseCall call) {
        return switch (call) {
            case LeaseCall.Acquire(var epoch, var claim) -> {
                var acquisition = result(
                        lease.acquire(epoch, claim, state.config().lease().ttl()));
                if (acquisition instanceof Acquisition.Taken(var _, var standbys, var _)) {
                    recorded = standbys;
                }
                yield new LeaseAnswer.Acquired(acquisition);
            }
            case LeaseCall.RecordStandbys(var handle, var next, var revision) ->
                new LeaseAnswer.Recorded(result(lease.recordStandbys(handle, next, revision)));
            case LeaseCall.RecordLag(var handle, var ahead) ->
                new LeaseAnswer.LagRecorded(result(lease.recordLag(handle, ahead)));
            case LeaseCall.Resume _, LeaseCall.Renew _, LeaseCall.Affirm _ ->
                new LeaseAnswer.Renewed(
                        new Renewal.Renewed(state.config().lease().ttl(), recorded));
            case LeaseCall.Release(var handle) -> new LeaseAnswer.Released(result(lease.release(handle)));
        };
    }

    /** The result from an empty etcd in which every transaction succeeds. */
    private static <R> R result(EtcdStep<R> first) {
        var step = first;
        while (true) {
            switch (step) {
                case EtcdStep.Done<R>(var result) -> {
                    return result;
                }
                case EtcdStep.Transact<R>(var transaction, var then) -> {
                    transaction.bytes();
                    step = then.apply(new EtcdReply.Answer<>(done(transaction)));
                }
                case EtcdStep.Grant<R>(var _, var then) -> step = then.apply(new EtcdReply.Answer<>(1L));
                case EtcdStep.KeepAlive<R>(var _, var read, var then) ->
                    step = then.apply(new EtcdReply.Answer<>(new EtcdStep.KeepAliveResult(1, done(read))));
                case EtcdStep.Revoke<R>(var _, var then) -> step = then.apply(new EtcdReply.Answer<>(true));
            }
        }
    }

    private static EtcdTransaction.Answer done(EtcdTransaction transaction) {
        var read = transaction.then().stream()
                .filter(operation -> operation instanceof EtcdTransaction.Operation.Read)
                .map(_ -> Optional.<EtcdTransaction.Stored>empty())
                .toList();
        return new EtcdTransaction.Answer(true, read, 1);
    }
}
