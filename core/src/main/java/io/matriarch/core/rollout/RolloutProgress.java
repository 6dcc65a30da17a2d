package io.matriarch.core.rollout;

import io.matriarch.core.decision.Absence;
import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.core.observation.Streaming;
import io.matriarch.core.observation.Versions;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.rollout.RestartPlan;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.Rollout;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Applies changed parameters while the cluster serves; asked only while the primary is healthy. No member is restarted
 * before all have reloaded them and none rejects one. Then the standbys restart one at a time, each after the previous
 * one streams again. The primary comes last, and switches over to a standby that has the new values.
 *
 * <p>A standby does not start with a lower {@code max_connections} than its primary's, and some other settings are like
 * that. If such a value is lowered, the standbys keep the old one ({@link ParameterReport#held}) until the primary has
 * been restarted in place.
 *
 * <p>A rolling restart or a minor upgrade is the same, with a {@link RestartPlan} that names further instances to
 * restart.
 */
public final class RolloutProgress {

    /** An instance that is not back by then needs an operator. */
    static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);

    /** One restart for the values that were raised, and one for those that were lowered. */
    private static final int MOST_RESTARTS = 2;

    private final ClusterState state;
    private final Leadership leader;
    private final Observations observed;
    private final Instant now;
    private final DecisionContext context;
    private final CommandDecider decider;
    private final Rollout rollout;

    private RolloutProgress(DecisionContext context, CommandDecider decider, Leadership leader, Rollout rollout) {
        this.state = context.state();
        this.leader = leader;
        this.observed = context.observed();
        this.now = context.now();
        this.context = context;
        this.decider = decider;
        this.rollout = rollout;
    }

    public static List<ClusterEvent> events(DecisionContext context, CommandDecider decider, Leadership leader) {
        return context.state()
                .rollout()
                .map(rollout -> new RolloutProgress(context, decider, leader, rollout).next())
                .orElse(List.of());
    }

    private List<ClusterEvent> next() {
        return failure()
                .or(this::refusal)
                .or(this::wrongVersion)
                .map(this::abort)
                .or(() -> missing().map(this::await))
                .or(this::nextStandby)
                .or(this::primaryLast)
                .orElseGet(() -> List.of(new RolloutCompleted(
                        rollout.operation(),
                        rollout.turns().entrySet().stream()
                                .filter(restart -> restart.getValue().failure().isEmpty())
                                .map(Map.Entry::getKey)
                                .toList(),
                        rollout.restart().map(RestartPlan::scope),
                        now)));
    }

    private Optional<String> failure() {
        return rollout.turns().entrySet().stream()
                .filter(restart -> state.instance(restart.getKey()).isPresent())
                .flatMap(restart ->
                        restart
                                .getValue()
                                .failure()
                                .map(why -> "%s was not restarted: %s".formatted(restart.getKey(), why))
                                .stream())
                .findFirst();
    }

    private Optional<String> refusal() {
        return instances()
                .flatMap(instance ->
                        parameters(instance.id())
                                .filter(parameters -> parameters.isOf(state.settingsOf(instance.id())))
                                .stream()
                                .flatMap(parameters -> parameters.refused().entrySet().stream())
                                .map(refused -> "%s = '%s' was rejected by PostgreSQL on %s: %s"
                                        .formatted(
                                                refused.getKey(),
                                                state.settingsOf(instance.id())
                                                        .parameters()
                                                        .getOrDefault(refused.getKey(), ""),
                                                instance.id(),
                                                refused.getValue())))
                .findFirst();
    }

    /** The packages were changed again, and a restart would not lead to the planned version. */
    private Optional<String> wrongVersion() {
        return rollout.restart()
                .flatMap(RestartPlan::version)
                .flatMap(planned -> instances()
                        .map(InstanceState::id)
                        .filter(this::isOwedARestart)
                        .flatMap(id -> Versions.installed(observed.node(id))
                                .filter(installed -> !installed.equals(planned))
                                .map(installed ->
                                        "%s now has PostgreSQL %s installed, not %s".formatted(id, installed, planned))
                                .stream())
                        .findFirst());
    }

    /** Whether the plan still calls for its restart. An upgrade goes by the version that runs, whatever was tried. */
    private boolean isOwedARestart(InstanceId id) {
        return rollout.restart()
                .filter(plan -> plan.includes(id))
                .filter(plan -> switch (plan.scope()) {
                    case ALL -> !rollout.turns().containsKey(id);
                    case PENDING -> parameters(id).isEmpty();
                    case OUTDATED -> !Versions.running(observed.node(id)).equals(plan.version());
                })
                .isPresent();
    }

    /** What the next step waits for. */
    private Optional<String> missing() {
        return instances().flatMap(instance -> missing(instance).stream()).findFirst();
    }

    /**
     * A member that was lost for another reason than its restart is not waited for: it reads its configuration when it
     * starts again.
     */
    private Optional<String> missing(InstanceState instance) {
        var id = instance.id();
        if (rollout.turns().containsKey(id) && !isBack(instance)) {
            return Optional.of("%s has not recovered from its restart: %s".formatted(id, describe(id)));
        }
        if (isOwedARestart(id)
                && !state.isLedBy(id)
                && !(isBack(instance) && instance.membership() == Membership.JOINED)) {
            return Optional.of("%s is not ready for its restart: %s".formatted(id, describe(id)));
        }
        var isUpToDate = parameters(id)
                .filter(parameters -> parameters.isOf(state.settingsOf(id)))
                .isPresent();
        return instance.membership() != Membership.JOINED || isUpToDate
                ? Optional.empty()
                : Optional.of("%s has not reloaded the declared parameters".formatted(id));
    }

    private boolean isBack(InstanceState instance) {
        return instance.task().isEmpty()
                && parameters(instance.id()).isPresent()
                && (state.isLedBy(instance.id()) || StandbyCondition.isAsDeclared(state, observed, instance));
    }

    private String describe(InstanceId id) {
        var node = observed.node(id);
        if (!node.isAttached()) {
            return "its agent is unreachable";
        }
        return node.report()
                .flatMap(report -> report.obstacle())
                .or(() -> node.postgres().flatMap(PostgresReport::failure))
                .orElseGet(() -> node.isRunningStandby() ? "it is not streaming" : "PostgreSQL is not running");
    }

    private Optional<List<ClusterEvent>> nextStandby() {
        var primaryHasApplied =
                parameters(leader.instance()).filter(this::isApplied).isPresent();
        return instances()
                .filter(instance -> !state.isLedBy(instance.id()) && instance.membership() == Membership.JOINED)
                .filter(instance -> parameters(instance.id())
                        .filter(mine -> isOwedARestart(instance.id())
                                || mine.awaitsRestart()
                                || (primaryHasApplied && !isApplied(mine)))
                        .isPresent())
                .findFirst()
                .map(instance -> restartStandby(instance.id()));
    }

    private List<ClusterEvent> restartStandby(InstanceId id) {
        if (!isEnoughWithout(state, id, other -> Streaming.isConfirmed(state, observed, other))) {
            return await("too few other standbys are streaming to restart %s".formatted(id));
        }
        return awaitsAdmissionBeside(id) ? List.of() : restart(id);
    }

    private boolean awaitsAdmissionBeside(InstanceId next) {
        var others = context.members(id -> !id.equals(next) && Streaming.isConfirmed(state, observed, id));
        return NeededStandbys.awaitAdmission(context, others, rollout.lastStepAt());
    }

    /**
     * Enough standbys have to stream for a failover, and in quorum mode for commits. The only standby is restarted all
     * the same.
     */
    private static boolean isEnoughWithout(ClusterState state, InstanceId id, Predicate<InstanceId> streams) {
        var others = state.instances().values().stream()
                .filter(other -> StandbyCondition.delay(state, other).isEmpty()
                        && !other.spec().patroni().nostream())
                .map(InstanceState::id)
                .filter(other -> !other.equals(id) && !state.isLedBy(other))
                .toList();
        var streaming = others.stream().filter(streams).count();
        var needed = state.isQuorum() ? Math.max(1, state.standbys().acknowledgements()) : 1;
        return streaming >= Math.min(needed, others.size());
    }

    /** Names a pending restart that cannot take place without members that were absent before the rollout began. */
    static Optional<String> blockedRestart(DecisionContext context, Rollout rollout) {
        var state = context.state();
        var absent = context.members(
                id -> Absence.precedes(context, state.instance(id).orElseThrow(), rollout.startedAt()));
        return context
                .members(id -> !state.isLedBy(id)
                        && context.observed()
                                .node(id)
                                .currentReport()
                                .flatMap(report -> report.postgres().parameters())
                                .filter(ParameterReport::awaitsRestart)
                                .isPresent()
                        && !isEnoughWithout(state, id, other -> !absent.contains(other)))
                .stream()
                .findFirst()
                .filter(_ -> !absent.isEmpty())
                .map(id -> "%s needs a restart, and without %s too few other standbys are streaming"
                        .formatted(id, MemberNames.names(absent)));
    }

    /**
     * A switchover takes a fraction of the time of a restart, and clients of a pooler do not notice it. The primary is
     * restarted in place only if no standby has the parameters.
     */
    private Optional<List<ClusterEvent>> primaryLast() {
        if (isDone(leader.instance())) {
            return Optional.empty();
        }
        if (awaitsAdmissionBeside(leader.instance())) {
            return Optional.of(List.of());
        }
        var successors =
                successors(state, observed).stream().filter(this::isDone).toList();
        if (successors.isEmpty()
                && rollout.restart().filter(plan -> !plan.inPlace()).isPresent()) {
            return Optional.of(await("no standby is ready to take over from %s".formatted(leader.instance())));
        }
        if (successors.isEmpty()) {
            return Optional.of(
                    observed.key() instanceof LeaderKey.Unknown(var why)
                            ? await("etcd is unreachable, so %s could not reacquire the leader key after a restart: %s"
                                    .formatted(leader.instance(), why))
                            : restart(leader.instance()));
        }
        var reason = rollout.restart()
                .map(RestartPlan::title)
                .orElseGet(() -> "%s requires a restart of %s, the last instance with a pending restart"
                        .formatted(waiting(), leader.instance()));
        var best = run(new ClusterCommand.Switchover(Optional.empty()), reason);
        return Optional.of(
                best.stream().allMatch(event -> promotesOneOf(successors, event))
                        ? best
                        : run(new ClusterCommand.Switchover(Optional.of(successors.getFirst())), reason));
    }

    /** The standbys to which a rollout may switch over once they have the parameters, the most advanced first. */
    public static List<InstanceId> successors(ClusterState state, Observations observed) {
        return state.instances().values().stream()
                .filter(instance -> !state.isLedBy(instance.id())
                        && new HostEligibility(state, instance).asSynchronous().mayBePromoted())
                .map(InstanceState::id)
                .filter(id -> Streaming.isConfirmed(state, observed, id))
                .sorted(Comparator.comparing(
                                (InstanceId id) -> observed.node(id).position().orElse(Lsn.ZERO))
                        .reversed())
                .toList();
    }

    private boolean isDone(InstanceId id) {
        return parameters(id).filter(this::isApplied).isPresent() && !isOwedARestart(id);
    }

    private static boolean promotesOneOf(List<InstanceId> successors, ClusterEvent event) {
        return !(event instanceof SwitchoverStarted started) || successors.contains(started.to());
    }

    private List<ClusterEvent> restart(InstanceId id) {
        var restart = Optional.ofNullable(rollout.turns().get(id));
        if (restart.filter(before -> before.times() >= MOST_RESTARTS).isPresent()) {
            return abort("%s still %s after it was restarted"
                    .formatted(id, isOwedARestart(id) ? "runs its old version" : "has a pending restart"));
        }
        var names = parameters(id)
                .map(mine ->
                        String.join(", ", mine.awaitsRestart() ? mine.pending().keySet() : mine.held()))
                .orElse("");
        return run(
                new ClusterCommand.Restart(id),
                rollout.restart()
                        .map(RestartPlan::title)
                        .orElse("the change of %s requires a restart".formatted(names)));
    }

    private String waiting() {
        return parameters(leader.instance())
                .map(mine -> String.join(", ", mine.pending().keySet()))
                .orElse("");
    }

    private List<ClusterEvent> run(ClusterCommand command, String reason) {
        return switch (decider.decideAutomatic(context, command, reason)) {
            case Decision.Accepted accepted -> accepted.events();
            case Decision.Refused refused -> await(refused.refusal().sentence());
        };
    }

    /** Waits until the deadline. An orchestrator that has just started has no reports yet. */
    private List<ClusterEvent> await(String what) {
        return !new RolloutOperation(context, rollout).isDue(now)
                ? List.of()
                : abort("%s (timed out after %d minutes)".formatted(what, STEP_TIMEOUT.toMinutes()));
    }

    private List<ClusterEvent> abort(String why) {
        return List.of(rollout.abandoned(why, now));
    }

    private Stream<InstanceState> instances() {
        return state.instances().values().stream();
    }

    /** Present for a reachable server that runs. */
    private Optional<ParameterReport> parameters(InstanceId id) {
        return Optional.of(observed.node(id))
                .filter(NodeView::isAttached)
                .flatMap(NodeView::postgres)
                .flatMap(PostgresReport::parameters);
    }

    private boolean isApplied(ParameterReport parameters) {
        return !parameters.awaitsRestart() && !awaitsLowerValue(state, observed, parameters);
    }

    /** No restart changes what a standby keeps because of an external upstream, or of ALTER SYSTEM on the primary. */
    public static boolean awaitsLowerValue(ClusterState state, Observations observed, ParameterReport standby) {
        var primary = state.leader()
                .flatMap(leader -> observed.node(leader.instance()).postgres())
                .flatMap(PostgresReport::parameters)
                .orElse(ParameterReport.NONE);
        return !state.isStandby() && !standby.held().stream().allMatch(primary::keepsOverride);
    }
}
