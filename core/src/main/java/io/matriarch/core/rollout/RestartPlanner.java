package io.matriarch.core.rollout;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.core.observation.Versions;
import io.matriarch.core.replication.CommitWarning;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.rollout.RestartPlan;
import io.matriarch.protocol.rollout.RestartScope;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the preconditions of a rolling restart or a minor upgrade, and plans it. {@link RolloutProgress} carries the plan out. */
public final class RestartPlanner {

    private final ClusterState state;
    private final Observations observed;
    private final RestartScope scope;

    private RestartPlanner(ClusterState state, Observations observed, RestartScope scope) {
        this.state = state;
        this.observed = observed;
        this.scope = scope;
    }

    /** Accepted without events if no instance needs a restart. */
    static Decision start(DecisionContext context, CommandDecider decider, RestartScope scope) {
        var planner = new RestartPlanner(context.state(), context.observed(), scope);
        var refusal = ClusterCondition.withoutLeader(context.state()).or(planner::notReady);
        if (refusal.isPresent()) {
            return new Decision.Refused(refusal.get());
        }
        var plan = planner.plan();
        if (plan.standbys().isEmpty() && plan.primary().isEmpty()) {
            return new Decision.Accepted(Optional.empty(), List.of());
        }
        if (plan.primary().isPresent()
                && !plan.inPlace()
                && decider.decide(context.asPreview(), new ClusterCommand.Switchover(Optional.empty()))
                        instanceof Decision.Refused noSwitchover) {
            return noSwitchover;
        }
        var operation = context.ids().next();
        return new Decision.Accepted(
                Optional.of(operation),
                List.of(new RolloutStarted(operation, List.of(), Optional.of(plan), context.now())));
    }

    public static Decision abort(ClusterState state, Instant now) {
        return state.rollout()
                .filter(rollout -> rollout.restart().isPresent())
                .<Decision>map(rollout -> new Decision.Accepted(
                        Optional.empty(), List.of(rollout.abandoned("an operator has stopped it", now))))
                .orElseGet(() -> new Decision.Refused(new Refusal.NothingToDo(
                        "no rolling restart or minor upgrade of %s is in progress".formatted(state.name()))));
    }

    private Optional<Refusal> notReady() {
        var reasons =
                instances().flatMap(instance -> problem(instance).stream()).toList();
        return Optional.of(reasons.isEmpty() && scope == RestartScope.OUTDATED ? versionProblems() : reasons)
                .filter(some -> !some.isEmpty())
                .map(some -> new Refusal.NotReady(state.name(), String.join("; ", some)));
    }

    private Optional<String> problem(InstanceState instance) {
        var id = instance.id();
        if (!observed.node(id).isAttached()) {
            return Optional.of("the agent of %s is unreachable".formatted(id));
        }
        if (parameters(id).isEmpty()) {
            return Optional.of("PostgreSQL is not running on %s".formatted(id));
        }
        if (state.isLedBy(id) && state.suspicion().isPresent()) {
            return Optional.of("the primary %s is unhealthy".formatted(id));
        }
        if (!state.isLedBy(id)
                && !(instance.membership() == Membership.JOINED
                        && StandbyCondition.isAsDeclared(state, observed, instance))) {
            return Optional.of("%s is not streaming".formatted(id));
        }
        return parameters(id)
                .map(mine -> mine.refused().keySet())
                .filter(names -> !names.isEmpty())
                .map(names -> "PostgreSQL on %s rejects the declared %s".formatted(id, String.join(", ", names)));
    }

    private List<String> versionProblems() {
        var problems = new ArrayList<String>();
        var hosts = new TreeMap<ServerVersion, List<String>>();
        for (var id : state.instances().keySet()) {
            var installed = Versions.installed(observed.node(id));
            if (installed.isEmpty()) {
                problems.add(
                        "the agent of %s has not reported the installed version: it is not upgraded yet, or `postgres --version` fails"
                                .formatted(id));
                continue;
            }
            hosts.computeIfAbsent(installed.get(), _ -> new ArrayList<>()).add(id.value());
            Versions.running(observed.node(id))
                    .filter(installed.get()::isBefore)
                    .ifPresent(running -> problems.add(
                            "%s runs %s, but %s is installed; to downgrade, use `matriarch restart --rolling`"
                                    .formatted(id, running, installed.get())));
        }
        if (hosts.size() > 1) {
            problems.add(hosts.entrySet().stream()
                    .map(entry -> "%s on %s".formatted(entry.getKey(), String.join(" and ", entry.getValue())))
                    .collect(Collectors.joining(
                            ", ", "the installed versions differ (", "); install the same on all hosts")));
        }
        return problems;
    }

    private RestartPlan plan() {
        var primary = state.leader().orElseThrow().instance();
        var standbys = standbys().map(InstanceState::id).filter(this::isInScope).toList();
        var inPlace = isInScope(primary) ? whyInPlace() : Optional.<String>empty();
        var warnings = new ArrayList<String>();
        inPlace.ifPresent(why -> warnings.add(
                "%s is restarted as primary, so writes stop until it is back: %s".formatted(primary, why)));
        var synchronous = standbys()
                .filter(standby -> standby.spec().mayBeSynchronous())
                .map(InstanceState::id)
                .toList();
        if (state.isQuorum() && synchronous.size() == 1 && (standbys.containsAll(synchronous) || isInScope(primary))) {
            warnings.add("there is only one synchronous standby, so commits wait "
                    + (SyncPolicy.of(state.settings()).strict()
                            ? "during each restart"
                            : "some seconds at each restart" + LostHosts.ONE_COPY));
        } else if (CommitWarning.needsAll(state.standbys(), state)
                && (state.standbys().count(standbys) > 0 || isInScope(primary))) {
            warnings.add("every commit needs all synchronous standbys, so commits wait some seconds when one restarts");
        }
        return new RestartPlan(
                scope,
                standbys,
                Optional.of(primary).filter(this::isInScope),
                inPlace.isPresent(),
                Versions.installed(observed.node(primary)).filter(_ -> scope == RestartScope.OUTDATED),
                warnings);
    }

    private Optional<String> whyInPlace() {
        var candidates = standbys()
                .filter(standby ->
                        new HostEligibility(state, standby).asSynchronous().mayBePromoted())
                .map(InstanceState::id)
                .toList();
        if (candidates.isEmpty()) {
            return Optional.of("no standby is eligible for promotion");
        }
        return candidates.stream().allMatch(this::holdsParameters)
                ? Optional.of("a lower value of %s has to take effect on the primary first"
                        .formatted(String.join(
                                ", ",
                                parameters(candidates.getFirst()).orElseThrow().held())))
                : Optional.empty();
    }

    private boolean isInScope(InstanceId id) {
        var isPending = parameters(id).filter(ParameterReport::awaitsRestart).isPresent() || holdsParameters(id);
        return switch (scope) {
            case ALL -> true;
            case PENDING -> isPending;
            case OUTDATED ->
                isOutdated(id)
                        || (isPending && state.instances().keySet().stream().anyMatch(this::isOutdated));
        };
    }

    private boolean isOutdated(InstanceId id) {
        return !Versions.running(observed.node(id)).equals(Versions.installed(observed.node(id)));
    }

    private boolean holdsParameters(InstanceId id) {
        return parameters(id)
                .filter(mine -> RolloutProgress.awaitsLowerValue(state, observed, mine))
                .isPresent();
    }

    private Optional<ParameterReport> parameters(InstanceId id) {
        return observed.node(id).postgres().flatMap(PostgresReport::parameters);
    }

    private Stream<InstanceState> standbys() {
        return instances().filter(instance -> !state.isLedBy(instance.id()));
    }

    private Stream<InstanceState> instances() {
        return state.instances().values().stream();
    }
}
