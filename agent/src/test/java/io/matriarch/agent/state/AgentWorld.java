package io.matriarch.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.parameter.StandbyLimits;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.rules.AgentDecider;
import io.matriarch.agent.rules.AgentState;
import io.matriarch.agent.rules.Step;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.core.observation.Timings;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Claim;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Recording;
import io.matriarch.etcd.lease.LeaderLease.Release;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;

/**
 * One agent's core in a small world of virtual time: a PostgreSQL, an etcd and a disk that do what they are told, a millisecond
 * later, unless a test says otherwise.
 */
public final class AgentWorld {

    public static final InstanceId SELF = InstanceId.parse("pg-test-1");
    public static final InstanceId OTHER = InstanceId.parse("pg-test-2");
    public static final NodeAddress OTHER_ADDRESS = new NodeAddress("10.0.0.2");
    static final Upstream UPSTREAM = new Upstream(OTHER.value(), OTHER_ADDRESS, 5432).asPrimary();
    public static final SystemIdentifier SYSTEM = new SystemIdentifier("7268616322854375442");
    public static final long CHANNEL = 1;
    public static final Timings TIMINGS = Timings.of(Duration.ofSeconds(30));

    private record Event(long at, long order, Input input) {}

    // Far from zero, and about to overflow: only differences of such a clock mean something.
    public long now = Long.MAX_VALUE - Duration.ofSeconds(2).toNanos();
    public AgentState state;
    public final List<Action> actions = new ArrayList<>();
    private final PriorityQueue<Event> events = new PriorityQueue<>(
            Comparator.<Event>comparingLong(e -> e.at() - start()).thenComparingLong(Event::order));
    private final long start = now;
    private long order;
    private long wakeAt;
    /** How often it was woken, as it had asked to be, and had nothing to do. */
    public int idleWakes;

    // The disk
    public PersistedState onDisk;
    public boolean diskWorks = true;

    // The watchdog
    public WatchdogDeadline watchdogDeadline = new WatchdogDeadline.NoWatchdog();
    public boolean watchdogAnswers = true;
    private long frozenUntil = now;

    // etcd
    public boolean etcdAnswers = true;
    public long etcdMillis = 1;
    public Optional<String> holder = Optional.empty();
    public Epoch recorded = Epoch.NONE;
    public long lease;
    public Optional<StoredStandbys> standbys = Optional.empty();
    /** Whether it answers keepalives, too. */
    public boolean renews = true;
    /** Whether etcd answers after it has granted the key. */
    public boolean saysWhoTookIt = true;
    /** Whether etcd answers after the key was released. */
    boolean saysWhoGaveItBack = true;
    /** Whether other standbys are recorded when that is asked for. */
    public boolean records = true;

    private long revision = 10;

    /** Whether it says that the standbys may lag by more than pg_rpo. */
    boolean lagOnRecord;

    /** What the host of the primary answers a standby. */
    HostProbe.Result primaryHost = HostProbe.Result.ACCEPTED;

    /** What the other member answers a primary. */
    MemberProbeResult memberAnswer = new MemberProbeResult.Unknown();

    long memberMillis = 1;

    // PostgreSQL
    public Optional<ServerRole> running = Optional.empty();
    public DataDirectory disk = new DataDirectory.Absent();
    public boolean streams = true;
    boolean waitsForWal;
    WalStorage.Check wal = new WalStorage.Check.Intact();
    WalStorage.Discard discard = new WalStorage.Discard.Known(Optional.empty(), Optional.empty());
    public Fit fit = new Fit.CanStream();
    /** Of the WAL that it writes; pg_control follows with a checkpoint. */
    public Timeline timeline = new Timeline(1);

    public Lsn position = new Lsn(1000);
    /** How far a standby has applied it; all of it when empty. */
    public Optional<Lsn> applied = Optional.empty();

    public Optional<Upstream> upstream = Optional.empty();
    /** Who streams from a primary. */
    public List<StandbyLink> links = List.of();

    /** Who streams from it while it is a standby. */
    public List<StandbyLink> cascading = List.of();

    /** By whom it was told last to count. */
    private Optional<ServerWork.Count> counts = Optional.empty();
    /** Whether a server that runs does not accept connections yet. */
    public boolean starting;

    public Optional<PostgresReport.Replay> replay = Optional.empty();
    /** Whether a server that runs answers nothing. */
    public boolean silent;
    /** Whether looks at the server never end. */
    public boolean looksHang;

    /** Whether the disk of the WAL has any. */
    public boolean hasRoom = true;

    /** The primary's values that the standby lacks until it is stopped. */
    public List<String> exceeded = List.of();

    /** Whether commits reach the disk. */
    public boolean diskCommits = true;
    /** How long a commit takes. */
    public long heartbeatMillis = 1;
    /** Whether those who are counted acknowledge. */
    public boolean standbysAcknowledge = true;

    public boolean killWorks = true;
    /** Whether backends have outlived their postmaster. */
    public boolean leftovers;

    public final TreeMap<String, Outcome> outcomes = new TreeMap<>();
    /** Works of these kinds do not end until {@link #release} lets them. */
    public final List<Class<? extends ServerWork>> slow = new ArrayList<>();

    /** Backups that were begun; none ends by itself. */
    final List<Action.Backup> backups = new ArrayList<>();

    /** Restores that were begun; none ends by itself. */
    final List<Action.Restore> restores = new ArrayList<>();

    final List<Action.CancelJob> cancelled = new ArrayList<>();

    private final List<Action.RunWork> held = new ArrayList<>();

    public AgentWorld() {
        this(PersistedState.NONE);
    }

    public AgentWorld(PersistedState persisted) {
        onDisk = persisted;
        state = AgentState.initial(config(), persisted, watchdogDeadline, 42, now);
        wakeAt = now;
    }

    private long start() {
        return start;
    }

    public static AgentConfig config() {
        return config(ClusterSettings.defaults());
    }

    public static AgentConfig config(ClusterSettings settings) {
        return new AgentConfig(
                SELF,
                new NodeAddress("10.0.0.1"),
                "/base",
                Optional.empty(),
                List.of("http://127.0.0.1:2379"),
                TIMINGS.lease(),
                settings,
                List.of(new Member(SELF, new NodeAddress("10.0.0.1")), new Member(OTHER, OTHER_ADDRESS)),
                new Secret("a"),
                new Secret("b"),
                new TreeMap<>());
    }

    /** The same while no failover is to be decided. */
    public static AgentConfig paused() {
        var config = config();
        return new AgentConfig(
                        config.instance(),
                        config.address(),
                        config.baseDirectory(),
                        config.binDirectory(),
                        config.etcdEndpoints(),
                        config.lease(),
                        config.settings(),
                        config.members(),
                        config.postgresPassword(),
                        config.replicationPassword(),
                        config.rolePasswords())
                .withPaused(Optional.of(true));
    }

    // What tests say

    boolean endIsReadable = true;

    public static DataDirectory.Present directory(boolean standby, boolean clean) {
        return new DataDirectory.Present(
                SYSTEM, new Timeline(1), new Timeline(1), standby, clean, new Lsn(900), 15, Optional.empty());
    }

    public AgentWorld runningPrimary() {
        disk = directory(false, false);
        running = Optional.of(ServerRole.PRIMARY);
        return this;
    }

    public AgentWorld runningStandby() {
        disk = directory(true, false);
        running = Optional.of(ServerRole.STANDBY);
        upstream = Optional.of(UPSTREAM);
        return this;
    }

    public AgentWorld stopped(DataDirectory directory) {
        disk = directory;
        running = Optional.empty();
        return this;
    }

    public AgentWorld keyHeld(String by, long epoch) {
        holder = Optional.of(by);
        recorded = new Epoch(epoch);
        return this;
    }

    public AgentWorld attached() {
        step(new Input.ChannelOpened(CHANNEL));
        return this;
    }

    public static Assignment.Lead lead(long epoch) {
        return new Assignment.Lead(new Epoch(epoch), false, Optional.of(SYSTEM), Optional.empty(), Optional.empty());
    }

    public static Assignment bootstrap(long epoch) {
        return new Assignment.Lead(new Epoch(epoch), true, Optional.empty(), Optional.empty(), Optional.empty());
    }

    public static Assignment leadNotBefore(long epoch, long lsn) {
        return new Assignment.Lead(
                new Epoch(epoch), false, Optional.of(SYSTEM), Optional.of(new Lsn(lsn)), Optional.empty());
    }

    /** Lead in quorum mode. */
    public static Assignment leadCounting(long epoch, StandbySet standbys) {
        return leadCounting(epoch, standbys, Optional.empty());
    }

    static Assignment leadCounting(long epoch, StandbySet standbys, Optional<Long> revokedAt) {
        return new Assignment.Lead(
                new Epoch(epoch),
                false,
                Optional.of(SYSTEM),
                Optional.empty(),
                Optional.of(new Assignment.Quorum(standbys, revokedAt)));
    }

    static Assignment detach(long epoch) {
        return new Assignment.Detach(new Epoch(epoch));
    }

    /** A standby that streams under the name of that epoch, and what it has on disk. */
    public static StandbyLink link(InstanceId standby, long epoch, long flushed) {
        var name = StandbyName.of(standby, Optional.of(new Epoch(epoch)));
        var position = Optional.of(new Lsn(flushed));
        return new StandbyLink(name, "streaming", position, position, position);
    }

    public static Assignment follow(long epoch) {
        return follow(epoch, true);
    }

    public static Assignment follow(long epoch, boolean ready) {
        return new Assignment.Follow(new Epoch(epoch), OTHER, OTHER_ADDRESS, 5432, ready, Optional.of(SYSTEM));
    }

    public static Assignment rest(long epoch) {
        return new Assignment.Rest(new Epoch(epoch));
    }

    public AgentWorld told(Assignment assignment) {
        return told(new ToAgent.Assign(assignment));
    }

    public AgentWorld told(String operation, long epoch, ToAgent.Work work) {
        return told(new ToAgent.Perform(new OperationId(operation), new Epoch(epoch), work));
    }

    public AgentWorld told(ToAgent message) {
        step(new Input.Received(CHANNEL, message));
        return this;
    }

    public AgentWorld fails(Class<? extends ServerWork> work) {
        outcomes.put(work.getName(), new Outcome.Failed("no"));
        return this;
    }

    public AgentWorld runsOutOfTime(Class<? extends ServerWork> work) {
        outcomes.put(work.getName(), new Outcome.TimedOut("no answer"));
        return this;
    }

    public AgentWorld succeeds(Class<? extends ServerWork> work) {
        outcomes.remove(work.getName());
        return this;
    }

    public AgentWorld slow(Class<? extends ServerWork> work) {
        slow.add(work);
        return this;
    }

    /** Lets the slow works end. */
    public AgentWorld release() {
        slow.clear();
        var waiting = List.copyOf(held);
        held.clear();
        waiting.forEach(serve -> after(1, new Input.WorkEnded(serve.id(), perform(serve.work()))));
        return this;
    }

    /** Whether etcd takes what is published. */
    public AgentWorld heard(boolean byEtcd) {
        step(new Input.PublishingChanged(byEtcd));
        return this;
    }

    /** Another process kills the postmaster. */
    public AgentWorld postmasterDies() {
        running = Optional.empty();
        disk = new DataDirectory.Present(
                SYSTEM,
                new Timeline(1),
                new Timeline(1),
                ((DataDirectory.Present) disk).standby(),
                false,
                new Lsn(900),
                15,
                Optional.empty());
        step(new Input.PostmasterExited());
        return this;
    }

    public AgentWorld runs(Duration time) {
        var end = now + time.toNanos();
        while (true) {
            var event = events.peek();
            var next = event == null || event.at() - wakeAt > 0 ? wakeAt : event.at();
            if (next - end > 0) {
                now = end;
                return this;
            }
            now = next - now > 0 ? next : now;
            if (event != null && event.at() - now <= 0) {
                events.remove();
                step(
                        event.input() instanceof Input.HeartbeatEnded ended && watchdogDeadline.hasPassed(event.at())
                                ? new Input.HeartbeatEnded(
                                        ended.id(), ended.sentNanos(), new Outcome.TimedOut("frozen"))
                                : event.input());
            } else if (step(new Input.Tick()).actions().isEmpty()) {
                idleWakes++;
            }
        }
    }

    /** Time goes on, the agent does not; what was under way ends meanwhile and waits. */
    public AgentWorld freezes(Duration time) {
        now += time.toNanos();
        return this;
    }

    public AgentWorld settles() {
        return runs(Duration.ofMillis(200));
    }

    /** The agent process is killed and another one started; PostgreSQL runs on. */
    public AgentWorld agentRestarts() {
        return agentRestarts(config());
    }

    AgentWorld agentRestarts(AgentConfig config) {
        events.clear();
        held.clear();
        actions.clear();
        state = AgentState.initial(config, onDisk, watchdogDeadline, 43, now);
        wakeAt = now;
        return this;
    }

    // What tests ask

    public AgentReport report() {
        return state.lastReport().orElseThrow();
    }

    public PostgresReport postgres() {
        return report().postgres();
    }

    /** For which standbys commits wait. */
    public StandbySet waitsFor() {
        return counts.map(ServerWork.Count::standbys).orElse(StandbySet.NONE);
    }

    public boolean isWritable() {
        return running.filter(role -> role == ServerRole.PRIMARY).isPresent() && !isFrozen();
    }

    public boolean isFrozen() {
        return running.isPresent() && (watchdogDeadline.hasPassed(now) || now - frozenUntil < 0);
    }

    /** What was done to the server, without the looks. */
    public List<String> works() {
        return actions.stream()
                .flatMap(action -> switch (action) {
                    case Action.Kill _ -> java.util.stream.Stream.of("Kill");
                    case Action.RunWork(var _, var work) ->
                        java.util.stream.Stream.of(work.getClass().getSimpleName());
                    case Action.Call(var _, LeaseCall.Acquire acquire) ->
                        java.util.stream.Stream.of("Acquire " + acquire.epoch());
                    case Action.Call(var _, LeaseCall.Release _) -> java.util.stream.Stream.of("Release");
                    case Action.Call(var _, LeaseCall.RecordStandbys record) ->
                        java.util.stream.Stream.of("Record " + record.next().inForce());
                    default -> java.util.stream.Stream.<String>empty();
                })
                .filter(name -> !List.of("Inspect", "Adopt", "FindEndOfWal", "VerifyWal", "AssessDiscard")
                        .contains(name))
                .toList();
    }

    public List<FromAgent> answers() {
        return actions.stream()
                .flatMap(action -> action instanceof Action.Send(var _, var message)
                        ? java.util.stream.Stream.of(message)
                        : java.util.stream.Stream.<FromAgent>empty())
                .toList();
    }

    public AgentWorld forgetsActions() {
        actions.clear();
        return this;
    }

    // How the world works

    public Step step(Input input) {
        var step = AgentDecider.step(state, input, now);
        assertThat(step.actions())
                .as("what comes of going through all there is")
                .isEqualTo(AgentDecider.wholeStep(state, input, now, Set.of()).actions());
        state = step.next();
        wakeAt = step.wakeAtNanos();
        actions.addAll(step.actions());
        step.actions().forEach(this::react);
        return step;
    }

    private void after(long millis, Input input) {
        events.add(new Event(now + Duration.ofMillis(millis).toNanos(), order++, input));
    }

    private void react(Action action) {
        switch (action) {
            case Action.Kill(var id) -> {
                if (killWorks) {
                    leftovers = false;
                    running = Optional.empty();
                }
                after(
                        5,
                        new Input.WorkEnded(
                                id,
                                new WorkResult.Plain(killWorks ? new Outcome.Done() : new Outcome.Failed("stuck"))));
            }
            case Action.RunWork serve -> {
                requireAuthority(serve.work());
                requireRecord(serve.work());
                if (slow.stream().anyMatch(kind -> kind.isInstance(serve.work()))) {
                    held.add(serve);
                } else {
                    after(1, new Input.WorkEnded(serve.id(), perform(serve.work())));
                }
            }
            case Action.Poll(var id) -> {
                if (!looksHang) {
                    after(1, new Input.Polled(id, observe()));
                }
            }
            case Action.WriteHeartbeat(var id, var count) -> {
                if (diskCommits && (count.isEmpty() || standbysAcknowledge)) {
                    after(heartbeatMillis, new Input.HeartbeatEnded(id, now, new Outcome.Done()));
                }
            }
            case Action.Call(var id, var call) ->
                after(etcdAnswers ? etcdMillis : 1000, new Input.LeaseAnswered(id, now, ask(call)));
            case Action.Save(var id, var persisted) -> {
                if (diskWorks) {
                    onDisk = persisted;
                }
                after(1, new Input.Saved(id, diskWorks));
            }
            case Action.MoveDeadline move -> {
                if (watchdogAnswers) {
                    watchdogDeadline = move.watchdogOrder();
                    move.untilNanos().ifPresent(told -> after(1, new Input.DeadlineAcknowledged(told)));
                }
            }
            case Action.CheckRepository(var id, var _, var _) ->
                after(
                        1,
                        new Input.RepositoryChecked(
                                id, new ArchiveReport(List.of(), Optional.empty(), Optional.empty())));
            case Action.Probe probe ->
                after(1, new Input.Probed(probe.id(), Optional.of(new HostProbe(probe.address(), primaryHost))));
            case Action.FreezeUntil(var until) -> frozenUntil = until;
            case Action.ProbeMember(var id, var _, var timeout) ->
                after(
                        memberAnswer instanceof MemberProbeResult.NoAnswer ? timeout.toMillis() : memberMillis,
                        new Input.MemberProbed(id, memberAnswer));
            case Action.Backup backup -> backups.add(backup);
            case Action.Restore restore -> restores.add(restore);
            case Action.CancelJob job -> cancelled.add(job);
            case Action.SaveConfig _,
                    Action.Send _,
                    Action.CloseChannel _,
                    Action.FindDrift _,
                    Action.Report _,
                    Action.Publish _,
                    Action.Exit _ -> {}
        }
    }

    /** A1, A2 and A3, in every test. */
    private void requireAuthority(ServerWork work) {
        if (work.enablesWrites() && !state.lease().isFor(onDisk.accepted(), now) && !isExtended()) {
            throw new AssertionError(work + " without authority for epoch " + onDisk.accepted());
        }
    }

    private boolean isExtended() {
        return state.heartbeat()
                .extendedUntil(onDisk.accepted())
                .filter(until -> now - until < 0)
                .isPresent();
    }

    /** No server that accepts writes counts acknowledgements before etcd says that they may be counted. */
    private void requireRecord(ServerWork work) {
        if (work instanceof ServerWork.Count count) {
            counts = Optional.of(count);
        }
        var told = counts.filter(_ -> isWritable() || work.enablesWrites());
        if (told.isPresent()
                && !told.get().standbys().isEmpty()
                && !told.get().epoch().equals(Epoch.NONE)) {
            var recorded = standbys.map(StoredStandbys::record);
            if (recorded.filter(r -> r.epoch().equals(told.get().epoch())
                            && r.inForce().contains(told.get().standbys()))
                    .isEmpty()) {
                throw new AssertionError(work + " counts by " + told.get() + " while etcd has " + recorded);
            }
        }
    }

    private PostgresReport observe() {
        var free = hasRoom ? 100L << 30 : 0;
        var wal = Optional.of(new ResourceHeadroom.Disk(free, 200L << 30));
        var server = StandbyLimits.explain(observeServer(), exceeded);
        return replay.map(one -> server.withReplay(Optional.of(one)))
                .orElse(server)
                .withSupplies(ResourceHeadroom.UNKNOWN.withDisks(Optional.empty(), wal));
    }

    private PostgresReport observeServer() {
        if (leftovers || isFrozen() || (silent && running.isPresent())) {
            return PostgresReport.of(ServerState.UNKNOWN);
        }
        if (running.isEmpty()) {
            return PostgresReport.of(disk instanceof DataDirectory.Absent ? ServerState.ABSENT : ServerState.STOPPED);
        }
        if (starting) {
            return PostgresReport.of(ServerState.STARTING);
        }
        var standby = running.get() == ServerRole.STANDBY;
        return new PostgresReport(
                ServerState.RUNNING,
                running,
                Optional.of(SYSTEM),
                Optional.of(timeline),
                Optional.of(position),
                standby ? applied.or(() -> Optional.of(position)) : Optional.empty(),
                standby
                        ? Optional.of(new PostgresReport.Upstream(
                                upstream.map(Upstream::address),
                                streams && upstream.isPresent(),
                                Optional.empty(),
                                Optional.of(position)))
                        : Optional.empty(),
                standby ? cascading : links,
                Optional.of(150_000),
                Optional.empty());
    }

    private WorkResult perform(ServerWork work) {
        if (work instanceof ServerWork.Stop) {
            exceeded = List.of();
        }
        var forced = outcomes.get(work.getClass().getName());
        if (forced != null) {
            return new WorkResult.Plain(forced);
        }
        switch (work) {
            case ServerWork.Adopt _ -> {
                return new WorkResult.Adopted(
                        running.isPresent(),
                        waitsFor().isEmpty() || counts.orElseThrow().epoch().equals(Epoch.NONE));
            }
            case ServerWork.Inspect _ -> {
                return new WorkResult.Inspected(disk);
            }
            case ServerWork.CheckFit _ -> {
                return new WorkResult.Fitted(fit);
            }
            case ServerWork.FindEndOfWal _ -> {
                return new WorkResult.EndOfWal(
                        disk instanceof DataDirectory.Present && endIsReadable
                                ? Optional.of(position)
                                : Optional.empty());
            }
            case ServerWork.AwaitReplay _ -> {
                return new WorkResult.Replayed(
                        new WalStorage.Replay(applied.or(() -> Optional.of(position)), waitsForWal));
            }
            case ServerWork.RepairWal _, ServerWork.VerifyWal _ -> {
                return new WorkResult.WalChecked(wal);
            }
            case ServerWork.QuarantineWal _, ServerWork.PublishGivenUp _, ServerWork.RelayGivenUp _ -> {}
            case ServerWork.AssessDiscard _ -> {
                return new WorkResult.Assessed(discard);
            }
            case ServerWork.StartPrimary _ -> running = Optional.of(ServerRole.PRIMARY);
            case ServerWork.StartAlone _ -> running = Optional.of(ServerRole.STANDBY);
            case ServerWork.StartStandby(var leader) -> {
                running = Optional.of(ServerRole.STANDBY);
                upstream = Optional.of(leader);
                disk = directory(true, false);
            }
            case ServerWork.Follow(var leader) -> upstream = Optional.of(leader);
            case ServerWork.Detach _ -> upstream = Optional.empty();
            case ServerWork.Count _ -> {
                return new WorkResult.Counted(
                        starting ? new Outcome.Failed("the database system is starting up") : new Outcome.Done(),
                        isWritable() ? Optional.of(position) : Optional.empty());
            }
            case ServerWork.Promote _ -> {
                if (running.isEmpty()) {
                    return new WorkResult.Plain(new Outcome.Failed("no server"));
                }
                running = Optional.of(ServerRole.PRIMARY);
                disk = directory(false, false);
            }
            case ServerWork.Stop _ -> {
                running = Optional.empty();
                disk = directory(disk instanceof DataDirectory.Present whole && whole.standby(), true);
            }
            case ServerWork.Initialize _ -> disk = directory(false, true);
            case ServerWork.Clone _ -> disk = directory(true, false);
            case ServerWork.Rewind _ -> {
                disk = directory(true, false);
                fit = new Fit.CanStream();
            }
            case ServerWork.TakeRestored(var restore) ->
                disk = new DataDirectory.Present(
                        SYSTEM, new Timeline(2), new Timeline(2), false, true, new Lsn(500), 15, Optional.of(restore));
            case ServerWork.DeleteData _ -> disk = new DataDirectory.Absent();
            case ServerWork.Checkpoint _ ->
                disk = new DataDirectory.Present(
                        SYSTEM, timeline, timeline, false, false, new Lsn(900), 15, Optional.empty());
            case ServerWork.Converge _, ServerWork.DiscardReplaced _, ServerWork.Reconfigure _ -> {}
        }
        return new WorkResult.Plain(new Outcome.Done());
    }

    private LeaseAnswer ask(LeaseCall call) {
        return switch (call) {
            case LeaseCall.Acquire(var epoch, var claim) -> new LeaseAnswer.Acquired(acquire(epoch, claim));
            case LeaseCall.Renew(var handle) -> new LeaseAnswer.Renewed(renew(handle));
            case LeaseCall.Resume(var handle) -> new LeaseAnswer.Renewed(renew(handle));
            case LeaseCall.Affirm(var handle) -> new LeaseAnswer.Renewed(renew(handle));
            case LeaseCall.RecordStandbys what -> new LeaseAnswer.Recorded(record(what));
            case LeaseCall.RecordLag(var _, var ahead) -> {
                lagOnRecord = etcdAnswers ? ahead : lagOnRecord;
                yield new LeaseAnswer.LagRecorded(etcdAnswers);
            }
            case LeaseCall.Release(var handle) -> {
                if (!etcdAnswers) {
                    yield new LeaseAnswer.Released(new Release.Unknown("frozen"));
                }
                if (handle.leaseId() == lease) {
                    holder = Optional.empty();
                }
                yield new LeaseAnswer.Released(
                        saysWhoGaveItBack ? new Release.Released() : new Release.Unknown("no answer in time"));
            }
        };
    }

    private Acquisition acquire(Epoch epoch, Claim claim) {
        if (!etcdAnswers) {
            return new Acquisition.Unknown("frozen");
        }
        var counted = standbys.map(StoredStandbys::revision).orElse(0L);
        if (claim.revokedAt().filter(basis -> !basis.equals(counted)).isPresent()) {
            return new Acquisition.OtherStandbys();
        }
        if (claim.revokedAt().isEmpty()
                && holder.filter(other -> !other.equals(SELF.value())).isPresent()) {
            return new Acquisition.HeldBy(holder.get());
        }
        if (epoch.isBefore(recorded) || (lease > 0 && recorded.isBefore(claim.leastRecorded()))) {
            return new Acquisition.StaleEpoch(recorded);
        }
        holder = Optional.of(SELF.value());
        recorded = epoch;
        lease++;
        claim.standbys()
                .ifPresent(set -> keep(StandbyRecord.succeeding(standbys.map(StoredStandbys::record), epoch, set)));
        var handle = new LeaseHandle(lease, epoch);
        return saysWhoTookIt
                ? new Acquisition.Taken(handle, standbys)
                : new Acquisition.Unknown("no answer in time", Optional.of(handle));
    }

    private Recording record(LeaseCall.RecordStandbys call) {
        if (!etcdAnswers) {
            return new Recording.Unknown("frozen");
        }
        var seen = standbys.map(StoredStandbys::revision).orElse(0L);
        if (!records || call.seenRevision() != seen || call.lease().leaseId() != lease) {
            return new Recording.NotRecorded(standbys);
        }
        return new Recording.Recorded(keep(call.next()));
    }

    /** Lets etcd have this record. */
    StoredStandbys keep(StandbyRecord record) {
        revision++;
        var stored = new StoredStandbys(record, revision);
        standbys = Optional.of(stored);
        return stored;
    }

    private Renewal renew(LeaseHandle handle) {
        if (!etcdAnswers || !renews) {
            return new Renewal.Unknown("frozen");
        }
        return handle.leaseId() == lease && holder.filter(SELF.value()::equals).isPresent()
                ? new Renewal.Renewed(TIMINGS.lease().ttl(), standbys)
                : new Renewal.Lost("gone");
    }

    public static PersistedState persisted(Assignment assignment, long leaseId) {
        return PersistedState.NONE.accept(assignment).withLease(new LeaseHandle(leaseId, assignment.epoch()));
    }
}
