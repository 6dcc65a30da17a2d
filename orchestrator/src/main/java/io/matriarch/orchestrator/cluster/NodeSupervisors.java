package io.matriarch.orchestrator.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import io.matriarch.core.cluster.AgentTasks;
import io.matriarch.core.cluster.Assignments;
import io.matriarch.core.cluster.ClockWatch;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.journal.JournalGap;
import io.matriarch.core.leadership.ChangeProgress;
import io.matriarch.core.leadership.FailsafeRelay;
import io.matriarch.core.observation.CascadingReplication;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.replication.ConsumerProgress;
import io.matriarch.orchestrator.node.NodeCommand;
import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.orchestrator.node.NodeListener;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.node.NodeSupervisor;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.drain.Reconnection;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Handover;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.state.PasswordRotation;
import io.matriarch.protocol.state.Rollout;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The supervisors of a cluster's instances. It starts and stops them to match the state, and sends each the orders that
 * have changed. Only the cluster actor's thread may call it.
 */
final class NodeSupervisors {

    /** Limits the retries on a host where fencing fails at once. */
    private static final Duration FENCE_AGAIN_AFTER = Duration.ofSeconds(1);

    /**
     * Longer, because no write waits for this fence, and each attempt interrupts the start of an agent that would stop
     * the server too.
     */
    private static final Duration FENCE_FORMER_PRIMARY_AGAIN_AFTER = Duration.ofSeconds(30);

    /** An agent that does not report the declared parameters by then may have received an older configuration since. */
    private static final Duration RECONFIGURE_AFTER = Duration.ofSeconds(5);

    private final ActorContext<ClusterActor.Message> context;
    private final ClusterDependencies dependencies;
    private final NodeListener listener;
    private final TreeMap<InstanceId, ActorRef<NodeCommand>> supervisors = new TreeMap<>();
    private final Map<InstanceId, NodeProfile> profiles = new TreeMap<>();
    private final Map<InstanceId, Assignment> assignments = new TreeMap<>();
    private final Map<InstanceId, ToAgent.Perform> tasks = new TreeMap<>();
    private final Map<InstanceId, ToAgent> relayed = new TreeMap<>();
    private final Set<InstanceId> fencing = new LinkedHashSet<>();
    /** When each fence last failed, by the wall clock. If the clock is set back, the retry does not wait. */
    private final Map<InstanceId, Instant> fenceFailures = new TreeMap<>();

    private final Map<InstanceId, Instant> reconfiguredAt = new TreeMap<>();

    private final UpgradeRelay upgrades = new UpgradeRelay(this::send);
    private final JobRelay jobs = new JobRelay(this::send);
    private final LinkRelay links = new LinkRelay(this::send);
    private final CatalogRelay catalog = new CatalogRelay(this::send);
    private final DrainRelay drains = new DrainRelay(this::send);
    private @Nullable ClusterState directed;
    private int spawned;

    NodeSupervisors(
            ActorContext<ClusterActor.Message> context, ClusterDependencies dependencies, NodeListener listener) {
        this.context = context;
        this.dependencies = dependencies;
        this.listener = listener;
    }

    /** Keeps a supervisor for each instance, but sends no assignment or task. */
    @SuppressWarnings("ReferenceEquality") // as in direct
    void connect(ClusterState state) {
        if (state != directed) {
            stopUnneeded(state);
            deploy(state);
        }
    }

    /**
     * Brings all supervisors in line with the state. Called for every tick and report, mostly with an unchanged state.
     */
    @SuppressWarnings("ReferenceEquality") // an equal copy of the state is only processed again, which is harmless
    void direct(ClusterState state, Observations observed, Instant now) {
        if (state != directed || JournalGap.doubtsLeader(state, observed, now)) {
            connect(state);
            if (!ChangeProgress.maySendAssignments(state, observed, now)) {
                return;
            }
            directed = assign(state, observed, now) ? state : null;
        }
        switch (state.lifecycle()) {
            case MANAGED, LEAVING ->
                state.instances().values().forEach(instance -> assignTask(state, observed, instance));
            case UNKNOWN, REMOVED -> {}
        }
        state.rollout().ifPresent(rollout -> reconfigureStale(observed, rollout, now));
        var decision = DecisionContext.preview(state, observed, now);
        state.instances()
                .forEach((id, instance) ->
                        AgentTasks.drain(decision, instance).ifPresent(order -> drains.direct(id, order, now)));
        links.direct(decision);
        upgrades.direct(state, now);
        jobs.direct(state, observed, now);
        catalog.direct(state, observed, now);
        ConsumerProgress.message(state, observed)
                .ifPresent(message -> send(state.leader().orElseThrow().instance(), message));
        FailsafeRelay.messages(state, observed).forEach(this::relay);
    }

    /** Another orchestrator with an older declaration may have configured the agent last. */
    private void reconfigureStale(Observations observed, Rollout rollout, Instant now) {
        profiles.forEach((id, profile) -> {
            var last = reconfiguredAt.getOrDefault(id, rollout.lastStepAt());
            var hasOther = observed.node(id)
                    .currentReport()
                    .flatMap(word -> word.postgres().parameters())
                    .filter(parameters -> !parameters.isOf(profile.settings()))
                    .isPresent();
            if (hasOther && ClockWatch.isDueAgain(last, RECONFIGURE_AFTER, now)) {
                reconfiguredAt.put(id, now);
                tell(id, new NodeCommand.Configure(profile));
            }
        });
    }

    /** A lost message is not repeated, because the next one replaces it soon. */
    private void relay(InstanceId id, ToAgent message) {
        if (supervisors.containsKey(id) && !message.equals(relayed.put(id, message))) {
            tell(id, new NodeCommand.Relay(message));
        }
    }

    private void stopUnneeded(ClusterState state) {
        for (var id : new ArrayList<>(supervisors.keySet())) {
            if (state.instance(id).isEmpty() || state.lifecycle() == Lifecycle.REMOVED) {
                retire(id);
            } else if (!Handover.supervises(state, id)) {
                tell(id, new NodeCommand.Stop(false));
                forget(id);
            }
        }
    }

    private void deploy(ClusterState state) {
        switch (state.lifecycle()) {
            case MANAGED, LEAVING -> {
                var members = HostEligibility.members(state);
                state.instances().values().forEach(instance -> deploy(state, members, instance));
            }
            case UNKNOWN, REMOVED -> {}
        }
    }

    private void deploy(ClusterState state, List<Member> members, InstanceState instance) {
        var id = instance.id();
        if (!Handover.supervises(state, id)) {
            return;
        }
        var profile = profile(state, members, instance);
        if (!supervisors.containsKey(id)) {
            spawn(profile);
            return;
        }
        var before = Optional.ofNullable(profiles.put(id, profile));
        if (before.filter(profile::equals).isEmpty()) {
            tell(id, new NodeCommand.Configure(profile));
        }
        if (!before.flatMap(NodeProfile::replacesUntil).equals(profile.replacesUntil())) {
            // The supervisor drops the orders that it received before an adoption.
            assignments.remove(id);
            tasks.remove(id);
        }
    }

    private static NodeProfile profile(ClusterState state, List<Member> members, InstanceState instance) {
        return new NodeProfile(
                instance.id(),
                instance.spec().address(),
                instance.spec().settingsIn(state.settings()),
                members,
                Timings.of(state.settings()).lease(),
                state.former(),
                state.paused(),
                Handover.keepsHandsOff(state, instance.id()),
                state.replacesUntil(),
                state.rotation().map(PasswordRotation::step),
                state.settings().declared(NamedSetting.REST_USER).flatMap(_ -> state.schedules()));
    }

    /** Returns false if some assignment is held back and has to be sent later. */
    private boolean assign(ClusterState state, Observations observed, Instant now) {
        return switch (state.lifecycle()) {
            case MANAGED, LEAVING -> {
                var whole = true;
                for (var id : byUrgency(state)) {
                    whole &= !ChangeProgress.isHeldBack(state, observed, id, now) && assign(state, observed, id, now);
                }
                yield whole;
            }
            case UNKNOWN, REMOVED -> true;
        };
    }

    /** The old primary comes first and its successor next, because all other instances wait for these two. */
    private static Set<InstanceId> byUrgency(ClusterState state) {
        var ids = new LinkedHashSet<InstanceId>();
        state.change().ifPresent(change -> {
            state.leader().map(Leadership::instance).ifPresent(ids::add);
            ids.add(change.subject());
        });
        ids.addAll(state.instances().keySet());
        return ids;
    }

    /** Returns whether the instance has received its final assignment for this state. */
    private boolean assign(ClusterState state, Observations observed, InstanceId id, Instant now) {
        var wanted = Assignments.of(state, id);
        if (state.isOutdated()) {
            assignments.remove(id);
        }
        if (wanted.isEmpty() || fencing.contains(id) || !Handover.supervises(state, id)) {
            return true;
        }
        if (wanted.get() instanceof Assignment.Lead && JournalGap.doubtsLeader(state, observed, now)) {
            if (assignments.remove(id) != null) {
                tell(id, new NodeCommand.Withdraw());
            }
            return false;
        }
        var before = Optional.ofNullable(assignments.get(id));
        var next = CascadingReplication.directUntilUpstreamStreams(state, wanted.get(), before, observed);
        if (!next.equals(assignments.put(id, next))) {
            tell(id, new NodeCommand.Assign(next));
        }
        return next.equals(wanted.get());
    }

    /** The next call of {@link #direct} sends the assignment again. */
    void withdrawPrimaryAssignment() {
        for (var id : List.copyOf(assignments.keySet())) {
            if (assignments.get(id) instanceof Assignment.Lead) {
                assignments.remove(id);
                tell(id, new NodeCommand.Withdraw());
                directed = null;
            }
        }
    }

    /** Unlike an assignment, a task also depends on the observations. */
    private void assignTask(ClusterState state, Observations observed, InstanceState instance) {
        var id = instance.id();
        if (fencing.contains(id)) {
            return;
        }
        Optional.ofNullable(tasks.get(id))
                .filter(sent -> AgentTasks.hasEnded(state, instance, sent))
                .ifPresent(sent -> {
                    tasks.remove(id);
                    AgentTasks.cancellation(state, observed.node(id), sent)
                            .ifPresent(cancel -> tell(id, new NodeCommand.Relay(cancel)));
                });
        AgentTasks.work(state, observed, instance)
                // An agent rejects a task of an epoch whose assignment is still held back.
                .filter(work -> Optional.ofNullable(assignments.get(id))
                        .map(Assignment::epoch)
                        .equals(Optional.of(work.epoch())))
                .filter(work -> !Objects.equals(work, tasks.put(id, work)))
                .ifPresent(work -> tell(
                        id, new NodeCommand.Perform(work.operation(), work.epoch(), work.work(), work.restoration())));
    }

    private void spawn(NodeProfile profile) {
        var id = profile.instance();
        spawned++;
        var behavior = NodeSupervisor.reportingTo(
                profile, dependencies.connector(), dependencies.randoms().apply(id), listener);
        var supervisor = context.spawn(behavior, "node-%d-%d".formatted(id.seq(), spawned));
        context.watchWith(supervisor, new ClusterActor.SupervisorEnded(id, supervisor));
        supervisors.put(id, supervisor);
        profiles.put(id, profile);
    }

    /**
     * A supervisor has ended. The next call of {@link #direct} replaces it.
     *
     * @return whether it has crashed, as opposed to having been stopped
     */
    boolean onTerminated(InstanceId id, ActorRef<NodeCommand> supervisor) {
        if (!supervisor.equals(supervisors.get(id))) {
            return false;
        }
        forget(id);
        directed = null;
        return true;
    }

    private void retire(InstanceId id) {
        tell(id, new NodeCommand.Stop(true));
        forget(id);
    }

    private void forget(InstanceId id) {
        supervisors.remove(id);
        profiles.remove(id);
        assignments.remove(id);
        tasks.remove(id);
        relayed.remove(id);
        reconfiguredAt.remove(id);
        fencing.remove(id);
        fenceFailures.remove(id);
    }

    /**
     * Makes the next call of {@link #direct} send every agent its configuration again. A primary then checks its slots
     * and Matriarch's own roles.
     */
    void resendConfiguration() {
        profiles.clear();
        directed = null;
    }

    LinkRelay links() {
        return links;
    }

    UpgradeRelay upgrades() {
        return upgrades;
    }

    private boolean supervises(InstanceId id) {
        return supervisors.containsKey(id);
    }

    /** Asks the primary's agent. */
    void findDrift(ClusterState state, ClusterActor.FindDrift find) {
        state.leader()
                .map(Leadership::instance)
                .filter(this::supervises)
                .ifPresentOrElse(
                        primary -> tell(primary, new NodeCommand.FindDrift(find.drops(), find.replyTo())),
                        () -> find.replyTo().tell(DriftReport.unknown("it currently has no leader")));
    }

    void reconnect(ClusterActor.Reconnect order) {
        if (supervises(order.instance())) {
            tell(order.instance(), new NodeCommand.Reconnect(order.replyTo()));
        } else {
            order.replyTo().tell(Reconnection.unknown("it has no agent"));
        }
    }

    void readCatalog(ClusterActor.ReadCatalog read) {
        if (supervises(read.instance())) {
            tell(read.instance(), new NodeCommand.ReadCatalog(read.archivesFirst(), read.replyTo(), read.query()));
        } else {
            read.replyTo().tell(BackupCatalog.unknown("it has no agent"));
        }
    }

    private void send(InstanceId id, ToAgent message) {
        if (supervises(id)) {
            tell(id, new NodeCommand.Relay(message));
        }
    }

    void askForReports() {
        supervisors.values().forEach(supervisor -> supervisor.tell(new NodeCommand.RequestReport()));
    }

    /** Kills PostgreSQL on {@code id} over SSH, unless a fence is running there or has just failed. */
    void fence(InstanceId id, Instant now) {
        fence(id, now, FENCE_AGAIN_AFTER);
    }

    /** As {@link #fence}, for a primary that has already been replaced. */
    void fenceFormerPrimary(InstanceId id, Instant now) {
        fence(id, now, FENCE_FORMER_PRIMARY_AGAIN_AFTER);
    }

    private void fence(InstanceId id, Instant now, Duration pause) {
        var pausing = Optional.ofNullable(fenceFailures.get(id))
                .filter(failed -> now.isBefore(failed.plus(pause)) && !now.isBefore(failed))
                .isPresent();
        if (supervisors.containsKey(id) && !pausing && fencing.add(id)) {
            tell(id, new NodeCommand.Fence());
        }
    }

    /** A fence makes the supervisor drop its assignment and tasks. */
    void fenceEnded(InstanceId id, FenceOutcome outcome, Instant now) {
        switch (outcome) {
            case FenceOutcome.Fenced _ -> fenceFailures.remove(id);
            case FenceOutcome.Failed _, FenceOutcome.TimedOut _, FenceOutcome.Unreachable _ ->
                fenceFailures.put(id, now);
        }
        fencing.remove(id);
        assignments.remove(id);
        tasks.remove(id);
        directed = null;
    }

    private void tell(InstanceId id, NodeCommand command) {
        Objects.requireNonNull(supervisors.get(id)).tell(command);
    }

    /** Whether the supervisors have been told all that follows from {@code state}. */
    @SuppressWarnings("ReferenceEquality") // as in direct
    boolean isIdle(ClusterState state) {
        return state == directed && fencing.isEmpty();
    }
}
