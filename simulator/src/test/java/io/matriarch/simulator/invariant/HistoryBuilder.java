package io.matriarch.simulator.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.PatroniTags;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.wal.WalDamage;
import io.matriarch.simulator.check.Checkers;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A history told by a test, as a sequence of sentences, and judged by all checkers. It begins with a cluster of three that is whole:
 * {@link #A} leads in epoch 1 on timeline 1, holds the key, and the others stream.
 */
public final class HistoryBuilder {

    static final ClusterName CLUSTER = new ClusterName("pg-test");
    public static final InstanceId A = new InstanceId(CLUSTER, 1);
    public static final InstanceId B = new InstanceId(CLUSTER, 2);
    public static final InstanceId C = new InstanceId(CLUSTER, 3);
    public static final String ORCHESTRATOR = "orchestrator-1";
    private static final String PERSISTENCE_ID = "cluster|pg-test";
    private static final String WRITER = ORCHESTRATOR + " #1";

    private final List<Violation> violations = new ArrayList<>();
    private final Checkers checkers;
    private final List<ClusterEvent> journal = new ArrayList<>();
    private final List<PlannedFault> faults = new ArrayList<>();
    private final Map<InstanceId, Lsn> disks = new HashMap<>();
    private long nowNanos;
    private long write;
    private long revision = 10;
    private long sequence;
    private int operations;

    private HistoryBuilder(ClusterSettings settings, boolean agentsDecide) {
        checkers = agentsDecide
                ? Checkers.whereAgentsDecide(Bounds.of(settings), new TheirDisks(), violations::add)
                : Checkers.all(Bounds.of(settings), new TheirDisks(), true, violations::add);
    }

    private final class TheirDisks implements Disks {
        @Override
        public Share share(InstanceId instance, InstanceId writer, Timeline timeline, Lsn end) {
            if (!disks.containsKey(instance)) {
                return Share.NO_DATA;
            }
            return end.compareTo(end(instance)) <= 0 ? Share.ALL : Share.LESS;
        }

        @Override
        public Lsn end(InstanceId instance) {
            return disks.getOrDefault(instance, Lsn.ZERO);
        }
    }

    /** From now on {@code instance} has WAL to there on its disk; none has any data otherwise. */
    public HistoryBuilder has(InstanceId instance, long end) {
        disks.put(instance, new Lsn(end));
        return this;
    }

    /** Nothing has happened. */
    public static HistoryBuilder begin() {
        return new HistoryBuilder(ClusterSettings.defaults(), false);
    }

    /** The cluster is whole, at ten seconds. */
    public static HistoryBuilder ofAWholeCluster() {
        return ofAWholeCluster(ClusterSettings.defaults(), false);
    }

    static HistoryBuilder whereAgentsDecide() {
        return ofAWholeCluster(ClusterSettings.defaults(), true);
    }

    public static HistoryBuilder inQuorumMode() {
        return ofAWholeCluster(
                ClusterSettings.defaults()
                        .withRtoAndRpo(ClusterSettings.defaults().rto(), 0),
                false);
    }

    private static HistoryBuilder ofAWholeCluster(ClusterSettings settings, boolean agentsDecide) {
        var story = new HistoryBuilder(settings, agentsDecide).at(1);
        story.happens(new TraceEvent.OrchestratorStarted(ORCHESTRATOR));
        story.happens(new TraceEvent.JournalRead(ORCHESTRATOR));
        story.persists(new ClusterRegistered(CLUSTER, settings, story.now()));
        for (var id : List.of(A, B, C)) {
            var role = id.equals(A) ? DeclaredRole.PRIMARY : DeclaredRole.REPLICA;
            story.persists(
                    new InstanceAdded(new InstanceSpec(id, new NodeAddress("10.0.0." + id.seq()), role), story.now()));
        }
        story.persists(new BootstrapStarted(story.operation(), new Epoch(1), A, story.now()))
                .pledges(A, 1)
                .takesKey(A, 1)
                .works(A, 1, new ServerWork.StartPrimary())
                .becomesWritable(A, 1, 1, 0)
                .persists(new BootstrapCompleted(
                        story.operation(),
                        new Epoch(1),
                        A,
                        new SystemIdentifier("7"),
                        new Timeline(1),
                        story.now(),
                        Optional.empty()));
        for (var id : List.of(B, C)) {
            story.pledges(id, 1)
                    .streams(id, A)
                    .persists(new InstanceJoined(
                            id, new Timeline(1), "streams", Optional.empty(), Optional.empty(), story.now()));
        }
        return story.at(10).happens(new TraceEvent.Built());
    }

    public HistoryBuilder at(double seconds) {
        var at = Math.round(seconds * 1e9);
        assertThat(at).as("time goes on").isGreaterThanOrEqualTo(nowNanos);
        nowNanos = at;
        return this;
    }

    public Instant now() {
        return VirtualTime.START.plusNanos(nowNanos);
    }

    /** The sequence number of the last event in the journal. */
    long sequence() {
        return sequence;
    }

    public OperationId operation() {
        operations++;
        return new OperationId("op-" + operations);
    }

    /** {@code instance} is declared a replica with these tags. */
    public HistoryBuilder tags(InstanceId instance, boolean nofailover, boolean nosync, int priority) {
        var tags =
                new PatroniTags(nofailover, false, nosync, false, Optional.empty()).withPriority(Optional.of(priority));
        var spec = new InstanceSpec(instance, new NodeAddress("10.0.0." + instance.seq()), DeclaredRole.REPLICA)
                .withTags(Optional.of(new InstanceTags(false, InstanceTags.DEFAULT_WEIGHT, Optional.of(tags))));
        return persists(new InstanceRedeclared(spec, now()));
    }

    public HistoryBuilder happens(TraceEvent traceEvent) {
        checkers.on(nowNanos, traceEvent);
        return this;
    }

    public HistoryBuilder persists(ClusterEvent event) {
        journal.add(event);
        return happens(new TraceEvent.EventPersisted(PERSISTENCE_ID, ++sequence, WRITER, event));
    }

    /** A write that is sent and acknowledged now. */
    public HistoryBuilder acknowledges(InstanceId by, int timeline, long end) {
        return acknowledges(by, timeline, end, nowNanos / 1e9);
    }

    public HistoryBuilder acknowledges(InstanceId by, int timeline, long end, double sentSeconds) {
        return happens(new TraceEvent.WriteAcknowledged(
                ++write, by, new Timeline(timeline), new Lsn(end), Math.round(sentSeconds * 1e9)));
    }

    /** Writes every tenth of a second from now until then. */
    HistoryBuilder acknowledgesUntil(double seconds, InstanceId by, int timeline, long end) {
        for (var at = nowNanos / 1e9; at <= seconds; at += 0.1) {
            at(at).acknowledges(by, timeline, end);
        }
        return this;
    }

    /** And it keeps WAL for all others, as it should. */
    public HistoryBuilder becomesWritable(InstanceId instance, int timeline, int parent, long forkedAt) {
        return happens(new TraceEvent.BecameWritable(
                        instance, new Timeline(timeline), new Timeline(parent), new Lsn(forkedAt)))
                .happens(new TraceEvent.WalKept(
                        instance,
                        List.of(A, B, C).stream().map(InstanceId::slotName).toList()));
    }

    public HistoryBuilder ceases(InstanceId instance) {
        return happens(new TraceEvent.CeasedToBeWritable(instance, "it was killed"));
    }

    public HistoryBuilder streams(InstanceId instance, InstanceId upstream) {
        return streams(instance, upstream, instance.value());
    }

    public HistoryBuilder streams(InstanceId instance, InstanceId upstream, String name) {
        return happens(new TraceEvent.StreamingBegan(instance, upstream, name));
    }

    public HistoryBuilder pledges(InstanceId instance, int epoch) {
        return happens(new TraceEvent.PledgeSaved(instance, PersistedState.NONE.withAccepted(new Epoch(epoch))));
    }

    /** Its agent has on disk what it was told. */
    public HistoryBuilder pledges(InstanceId instance, Assignment goal) {
        return happens(new TraceEvent.PledgeSaved(
                instance, PersistedState.NONE.withAccepted(goal.epoch()).withAssignment(Optional.of(goal))));
    }

    /** To follow the second instance in that epoch. */
    public static Assignment follow(int epoch, boolean ready) {
        return new Assignment.Follow(new Epoch(epoch), B, new NodeAddress("10.0.0.2"), 5432, ready, Optional.empty());
    }

    public HistoryBuilder works(InstanceId instance, int epoch, ServerWork work) {
        return happens(new TraceEvent.WorkBegun(instance, work, new Epoch(epoch)));
    }

    public HistoryBuilder takesKey(InstanceId instance, int epoch) {
        return happens(new TraceEvent.KeyTaken(instance.value(), new Epoch(epoch), ++revision));
    }

    public HistoryBuilder losesKey(InstanceId instance) {
        return happens(new TraceEvent.KeyGone(instance.value(), "expired", ++revision));
    }

    public HistoryBuilder tells(InstanceId instance, ToAgent message) {
        return happens(new TraceEvent.Told(ORCHESTRATOR, instance, message));
    }

    public HistoryBuilder begins(Fault fault, InstanceId... on) {
        var planned = new PlannedFault(Duration.ofNanos(nowNanos), Duration.ofSeconds(100), fault);
        faults.add(planned);
        return happens(new TraceEvent.FaultBegan(planned, String.join(", ", names(on))));
    }

    /** The fault that began last ends. */
    public HistoryBuilder ends() {
        return happens(new TraceEvent.FaultEnded(faults.removeLast(), ""));
    }

    private static List<String> names(InstanceId... on) {
        return Arrays.stream(on).map(InstanceId::value).toList();
    }

    /** The orchestrator hears from a standby that runs. */
    public HistoryBuilder hearsStandby(InstanceId id, long position) {
        return hears(id, 1, Optional.empty(), server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), position));
    }

    /** The orchestrator hears from a standby that streams, and when a message last came from upstream. */
    public HistoryBuilder hearsStreaming(InstanceId id, long position, Duration silence) {
        var standby = server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), position);
        var upstream = new PostgresReport.Upstream(
                Optional.of(new NodeAddress("10.0.0.1")), true, Optional.of(silence), Optional.of(new Lsn(position)));
        return hears(
                id,
                1,
                Optional.empty(),
                new PostgresReport(
                        standby.state(),
                        standby.role(),
                        standby.system(),
                        standby.timeline(),
                        standby.position(),
                        standby.replayed(),
                        Optional.of(upstream),
                        standby.standbys(),
                        standby.version(),
                        standby.failure()));
    }

    /** The orchestrator hears that a server has ended, and where its WAL does. */
    public HistoryBuilder hearsCrashed(InstanceId id, long endOfWal) {
        return hears(id, 1, Optional.empty(), server(ServerState.CRASHED, Optional.empty(), endOfWal));
    }

    public HistoryBuilder hearsStoppedStandby(InstanceId id, long endOfWal) {
        return hears(id, 1, Optional.empty(), server(ServerState.STOPPED, Optional.of(ServerRole.STANDBY), endOfWal));
    }

    public HistoryBuilder hearsPrimary(InstanceId id, int epoch, long position) {
        return hears(
                id,
                epoch,
                Optional.of(new Epoch(epoch)),
                server(ServerState.RUNNING, Optional.of(ServerRole.PRIMARY), position));
    }

    /** The orchestrator hears from a leader on a timeline of its own, of the same number as its epoch. */
    private HistoryBuilder hearsLeaderOf(int epoch, InstanceId id, long position) {
        return hears(
                id,
                epoch,
                Optional.of(new Epoch(epoch)),
                server(ServerState.RUNNING, Optional.of(ServerRole.PRIMARY), epoch, Optional.of(position)));
    }

    /** The orchestrator hears from a leader that these stream from it. */
    public HistoryBuilder hearsPrimaryServing(InstanceId id, int epoch, InstanceId... standbys) {
        var links = Arrays.stream(standbys)
                .map(standby -> new PostgresReport.StandbyLink(
                        standby.value(), "streaming", Optional.empty(), Optional.empty(), Optional.empty()))
                .toList();
        var primary = server(ServerState.RUNNING, Optional.of(ServerRole.PRIMARY), 100);
        return hears(
                id,
                epoch,
                Optional.of(new Epoch(epoch)),
                new PostgresReport(
                        primary.state(),
                        primary.role(),
                        primary.system(),
                        primary.timeline(),
                        primary.position(),
                        primary.replayed(),
                        Optional.empty(),
                        links,
                        primary.version(),
                        primary.failure()));
    }

    /** The orchestrator hears that a standby has pledged. */
    public HistoryBuilder hearsDetached(InstanceId id, int epoch) {
        return hearsDetached(id, epoch, 100);
    }

    /** The orchestrator hears that a standby has pledged, and where its WAL ends. */
    public HistoryBuilder hearsDetached(InstanceId id, int epoch, long position) {
        return hears(
                id,
                epoch,
                Optional.empty(),
                server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), position),
                Optional.of(new Epoch(epoch)));
    }

    /** The same, and that nothing is left on its disk. */
    public HistoryBuilder hearsPledgeWithoutRoom(InstanceId id, int epoch, long position) {
        var full = Optional.of(new ResourceHeadroom.Disk(0, 1L << 40));
        return hears(
                id,
                epoch,
                Optional.empty(),
                server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), position)
                        .withSupplies(ResourceHeadroom.UNKNOWN.withDisks(full, full)),
                Optional.of(new Epoch(epoch)));
    }

    /** The orchestrator hears from a standby that reports no position, because its WAL is damaged after {@code readable}. */
    public HistoryBuilder hearsDamaged(InstanceId id, long readable) {
        var damage = new WalDamage(Optional.of(new Lsn(readable)), "bad checksum");
        var storage = new StorageReport(Optional.of(damage), Optional.empty(), false, List.of(), Optional.empty());
        return happens(new TraceEvent.Heard(
                ORCHESTRATOR,
                new AgentReport(
                                1,
                                id,
                                new Epoch(1),
                                server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), 1, Optional.empty()),
                                Optional.empty(),
                                Duration.ZERO,
                                Optional.empty(),
                                List.of(),
                                Optional.empty())
                        .withStorage(Optional.of(storage))));
    }

    /** The orchestrator hears from a standby what keeps it from leading. */
    public HistoryBuilder hearsObstacle(InstanceId id, String obstacle) {
        return happens(new TraceEvent.Heard(
                ORCHESTRATOR,
                new AgentReport(
                        1,
                        id,
                        new Epoch(1),
                        server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), 100),
                        Optional.empty(),
                        Duration.ZERO,
                        Optional.empty(),
                        List.of(),
                        Optional.of(obstacle))));
    }

    /** The orchestrator hears from a standby that etcd does not. */
    public HistoryBuilder hearsOutOfReachOfEtcd(InstanceId id, long position) {
        return hears(
                id,
                1,
                Optional.empty(),
                server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), position),
                Optional.empty(),
                Optional.of(AgentReport.HealthCondition.OUT_OF_REACH_OF_ETCD));
    }

    /** The orchestrator hears from a standby how a work has ended. */
    public HistoryBuilder hearsOutcome(InstanceId id, AgentReport.Outcome outcome) {
        return happens(new TraceEvent.Heard(
                ORCHESTRATOR,
                new AgentReport(
                        1,
                        id,
                        new Epoch(1),
                        server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), 100),
                        Optional.empty(),
                        Duration.ZERO,
                        Optional.empty(),
                        List.of(outcome),
                        Optional.empty())));
    }

    /** The orchestrator hears from a standby that it has consented to what the leader asked when etcd was away. */
    public HistoryBuilder hearsConsent(InstanceId id, FailsafeRequest appeal) {
        return happens(new TraceEvent.Heard(
                ORCHESTRATOR,
                new AgentReport(
                                1,
                                id,
                                new Epoch(1),
                                server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), 100),
                                Optional.empty(),
                                Duration.ZERO,
                                Optional.empty(),
                                List.of(),
                                Optional.empty())
                        .withAppeal(Optional.of(appeal))));
    }

    /** The orchestrator hears from a standby that is on that timeline. */
    public HistoryBuilder hearsStandbyOn(int timeline, InstanceId id, long position) {
        return hears(
                id,
                1,
                Optional.empty(),
                server(ServerState.RUNNING, Optional.of(ServerRole.STANDBY), timeline, Optional.of(position)));
    }

    /** The orchestrator hears from a leader that comes up and does not say yet where its WAL ends. */
    public HistoryBuilder hearsStarting(InstanceId id) {
        return hears(
                id,
                1,
                Optional.empty(),
                server(ServerState.STARTING, Optional.of(ServerRole.PRIMARY), 1, Optional.empty()));
    }

    /** The orchestrator hears from {@code id}, which has accepted that epoch. */
    public HistoryBuilder hears(InstanceId id, int accepted, PostgresReport server) {
        return hears(id, accepted, Optional.empty(), server);
    }

    private HistoryBuilder hears(InstanceId id, int accepted, Optional<Epoch> held, PostgresReport server) {
        return hears(id, accepted, held, server, Optional.empty());
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // as reports have it
    private HistoryBuilder hears(
            InstanceId id, int accepted, Optional<Epoch> held, PostgresReport server, Optional<Epoch> pledged) {
        return hears(id, accepted, held, server, pledged, Optional.empty());
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // as reports have it
    private HistoryBuilder hears(
            InstanceId id,
            int accepted,
            Optional<Epoch> held,
            PostgresReport server,
            Optional<Epoch> pledged,
            Optional<AgentReport.HealthCondition> ailment) {
        return happens(new TraceEvent.Heard(
                ORCHESTRATOR,
                new AgentReport(
                                1,
                                id,
                                new Epoch(accepted),
                                server,
                                held,
                                Duration.ZERO,
                                Optional.empty(),
                                List.of(),
                                Optional.empty())
                        .with()
                        .pledged(pledged)
                        .ailment(ailment)
                        .build()));
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // as reports have it
    public static PostgresReport server(ServerState state, Optional<ServerRole> role, long position) {
        return server(state, role, 1, Optional.of(position));
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // as reports have it
    private static PostgresReport server(
            ServerState state, Optional<ServerRole> role, int timeline, Optional<Long> position) {
        return new PostgresReport(
                state,
                role,
                Optional.empty(),
                Optional.of(new Timeline(timeline)),
                position.map(Lsn::new),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    public HistoryBuilder suspects(InstanceId leader) {
        var unwell = new Evidence.PostgresUnhealthy(leader, "PostgreSQL is starting", now());
        return persists(
                new LeaderSuspected(state().leader().orElseThrow().epoch(), leader, now(), List.of(unwell), now()));
    }

    public HistoryBuilder defers(InstanceId leader) {
        return persists(
                new FailoverDeferred(new Epoch(1), leader, "lease-held", "the leader key is held", List.of(), now()));
    }

    /** {@code to} is chosen in that epoch, on that evidence. */
    public HistoryBuilder decides(int epoch, InstanceId from, InstanceId to, Evidence... evidence) {
        return decidedAt(now(), epoch, from, to, evidence);
    }

    /** The first of them is chosen in that epoch, and the event says so much of each. */
    public HistoryBuilder decides(int epoch, InstanceId from, CandidateVerdict... candidates) {
        return decidedAt(now(), epoch, from, candidates[0].instance(), List.of(), List.of(candidates));
    }

    /** {@code to} is to take over from a leader that is well. */
    public HistoryBuilder switchesOver(int epoch, InstanceId from, InstanceId to) {
        var chosen = new CandidateVerdict(to, Verdict.CHOSEN, "", Optional.empty(), Optional.empty(), Optional.empty());
        return persists(new SwitchoverStarted(operation(), new Epoch(epoch), from, to, List.of(chosen), now()));
    }

    /** It was so at {@code decision}, and is in the journal now. */
    public HistoryBuilder decidedAt(Instant decision, int epoch, InstanceId from, InstanceId to, Evidence... evidence) {
        var chosen = new CandidateVerdict(
                to, Verdict.CHOSEN, "the best", Optional.empty(), Optional.empty(), Optional.empty());
        return decidedAt(decision, epoch, from, to, List.of(evidence), List.of(chosen));
    }

    private HistoryBuilder decidedAt(
            Instant decision,
            int epoch,
            InstanceId from,
            InstanceId to,
            List<Evidence> evidence,
            List<CandidateVerdict> candidates) {
        return persists(new FailoverStarted(
                operation(),
                new Epoch(epoch),
                Optional.of(from),
                to,
                "the leader is gone",
                now(),
                now(),
                evidence,
                candidates,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                decision));
    }

    public HistoryBuilder completes(int epoch, InstanceId leader, int timeline) {
        return persists(
                new FailoverCompleted(operation(), new Epoch(epoch), leader, new Timeline(timeline), List.of(), now()));
    }

    /** The old leader is gone, {@code to} takes over as it should, at {@code forkedAt}. */
    public HistoryBuilder failsOver(InstanceId from, InstanceId to, int epoch, long forkedAt) {
        return suspects(from)
                .ceases(from)
                .losesKey(from)
                .hearsStandby(to, forkedAt)
                .decides(epoch, from, to)
                .pledges(to, epoch)
                .takesKey(to, epoch)
                .works(to, epoch, new ServerWork.Promote(Duration.ofSeconds(10), Optional.empty()))
                .becomesWritable(to, epoch, epoch - 1, forkedAt)
                .hearsLeaderOf(epoch, to, forkedAt)
                .completes(epoch, to, epoch);
    }

    /** A major upgrade has started {@code primary} in that epoch, on timeline 1 of a new system. */
    public HistoryBuilder upgrades(InstanceId primary, int epoch) {
        var plan = new UpgradePlan(17, 18, primary, Optional.empty(), false, false, Optional.empty());
        return persists(new MajorUpgradeStarted(operation(), plan, now()))
                .persists(new MajorUpgradeAdvanced(
                        operation(),
                        UpgradePhase.ANALYZING,
                        new Epoch(epoch),
                        new TreeSet<>(),
                        new TreeMap<>(),
                        "",
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(new MajorUpgradeAdvanced.Primary(
                                primary, new SystemIdentifier("8"), 18, new Timeline(1))),
                        now(),
                        Optional.empty()));
    }

    public HistoryBuilder heals() {
        return happens(new TraceEvent.Healed());
    }

    /** The journal adopts the cluster as it was found. */
    public HistoryBuilder adopts(InstanceId leader, boolean asStandby, Evidence... evidence) {
        var upstream =
                Optional.of(new UpstreamSpec(new NodeAddress("10.0.9.1"), 5432)).filter(_ -> asStandby);
        var epoch = state().epoch();
        return persists(new ClusterAdopted(
                leader,
                epoch,
                epoch,
                new SystemIdentifier("7"),
                new Timeline(1),
                Optional.empty(),
                StandbySet.NONE,
                List.of(),
                upstream,
                false,
                false,
                List.of(),
                Optional.empty(),
                List.of(evidence),
                now()));
    }

    /** The trial ends, and the world is as {@code truth} says. */
    public HistoryBuilder end(FakeFinalState truth) {
        happens(new TraceEvent.TrialEnded());
        checkers.end(truth);
        return this;
    }

    /** The trial ends with {@code leader} leading and all others streaming from it. */
    public HistoryBuilder endsWellUnder(InstanceId leader) {
        return end(FakeFinalState.led(leader, journal));
    }

    public List<ClusterEvent> journal() {
        return journal;
    }

    public ClusterState state() {
        return journal.stream().reduce(ClusterState.unknown(CLUSTER), ClusterState::evolve, (a, b) -> b);
    }

    public Checkers checkers() {
        return checkers;
    }

    public void violates(Invariant invariant, String... words) {
        assertThat(violations).filteredOn(v -> v.invariant() == invariant).isNotEmpty();
        assertThat(violations)
                .filteredOn(v -> v.invariant() == invariant)
                .anySatisfy(v -> assertThat(List.of(words))
                        .allSatisfy(word -> assertThat(v.what()).contains(word)));
    }

    /** Nothing at all is wrong with it. */
    public HistoryBuilder violatesNothing() {
        assertThat(violations).isEmpty();
        return this;
    }

    public HistoryBuilder keeps(Invariant invariant) {
        assertThat(violations).filteredOn(v -> v.invariant() == invariant).isEmpty();
        return this;
    }
}
