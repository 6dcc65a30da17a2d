package io.matriarch.orchestrator.explain;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.core.plan.Planner;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What {@code switchover} or {@code failover} would do now.
 *
 * @param accepted false if it would be refused; {@code decision} then has the code and the reason
 * @param decision in quorum mode, the one that would follow once the reachable standbys have detached
 * @param destroys what the command deletes, overwrites or gives up; empty if nothing
 * @param plans what the command does, for each cluster or host
 */
@Schema("Preview")
public record Preview(
        @Is(ClusterName.class) String cluster,
        @Is(InstanceId.class) Optional<String> primary,
        boolean accepted,
        DecisionReport decision,
        List<String> warnings,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<DestructionBody>> destroys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<PlanBody>> plans)
        implements Planned {

    /** Decides {@code command} as the actor of {@code view} would, and records nothing. */
    public static Preview of(ClusterView view, ClusterCommand command, Instant now) {
        var state = view.state();
        var live = view.live().orElseGet(() -> LiveInputs.of(state, Observations.none(now), now, Optional.empty()));
        var observed = RecordedObservations.restore(live.observed());
        var decision = live.refusal()
                .<Decision>map(Decision.Refused::new)
                .orElseGet(() -> ClusterDecider.decide(state, command, observed, live.at(), PolicyRun.IDS));
        var plan = decision instanceof Decision.Accepted accepted
                ? Optional.of(
                        Planner.of(ClusterDecider.RULES, view.contextWithBackups(now), command, accepted.events()))
                : Optional.<Plan>empty();
        var ruling = ruling(state, live, decision);
        return new Preview(
                state.name().value(),
                state.leader().map(leader -> leader.instance().value()),
                plan.isPresent(),
                DecisionReport.of(Optional.empty(), ruling, live.at(), Optional.of(live.observed())),
                plan.map(Plan::warnings).orElse(List.of()),
                Optional.of(DestructionBody.of(
                        state.name(), plan.map(Plan::destroys).orElse(List.of()))),
                PlanBody.all(plan.stream()));
    }

    private static PolicyOutcome ruling(ClusterState state, LiveInputs live, Decision decision) {
        if (state.leader().isEmpty() && decision instanceof Decision.Accepted accepted) {
            return withoutLeader(state.evolve(accepted.events().getLast()));
        }
        var ruling = PolicyRun.of(decision);
        if (ruling.action() == PolicyOutcome.Action.DETACH && decision instanceof Decision.Accepted accepted) {
            return new Forecast(state, live).afterDetaching(accepted.events(), live.at());
        }
        return ruling;
    }

    /** The operator's decision to continue without the members for which an {@code apply} waits. */
    private static PolicyOutcome withoutLeader(ClusterState next) {
        return new PolicyOutcome(
                PolicyOutcome.Action.PROMOTE,
                next.leader().map(Leadership::instance).or(() -> next.change().map(LeadershipChange::subject)),
                Optional.empty(),
                "an operator goes on without the members that have not reported",
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }
}
