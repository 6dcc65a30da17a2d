package io.matriarch.orchestrator.explain;

import io.matriarch.core.cluster.AgentReactions;
import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.failover.Assessment;
import io.matriarch.core.failover.DetachedStandbys;
import io.matriarch.core.failover.FailoverDecision;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.failover.RecordedInputs;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.List;

/** Runs the production policy without acting on its answer. */
public final class PolicyRun {

    static final IdGenerator IDS = () -> new OperationId("dry-run");

    private PolicyRun() {}

    /** The decision on {@code inputs} at {@code now}. On unchanged inputs it equals the one that recorded them. */
    public static PolicyOutcome on(DecisionInputs inputs, Instant now) {
        var state = RecordedInputs.state(inputs);
        var observed = RecordedObservations.restore(inputs.observed());
        return inputs.request()
                .map(request -> of(ClusterDecider.decide(state, command(request), observed, now, IDS)))
                .orElseGet(() -> automatic(state, observed, now));
    }

    private static ClusterCommand command(DecisionInputs.Request request) {
        return request.switchover()
                ? new ClusterCommand.Switchover(request.candidate())
                : new ClusterCommand.Failover(request.candidate(), request.force());
    }

    /** The answer to {@code switchover} or {@code failover}. */
    static PolicyOutcome of(Decision decision) {
        return switch (decision) {
            case Decision.Accepted accepted ->
                PolicyOutcome.of(accepted.events().getLast()).orElseThrow();
            case Decision.Refused(var refusal) ->
                PolicyOutcome.blocked(
                        PolicyOutcome.Action.REFUSE, refusal.code(), refusal.sentence(), List.of(), List.of());
        };
    }

    static PolicyOutcome automatic(ClusterState state, Observations observed, Instant now) {
        if (state.change().orElse(null) instanceof LeadershipChange.Revocation detaching) {
            return afterDetaching(state, detaching, observed, now);
        }
        return switch (FailoverPolicy.assess(state, observed, now)) {
            case Assessment.Nothing _ ->
                PolicyOutcome.plain(
                        PolicyOutcome.Action.NONE, "the primary does not count as failed", List.of(), List.of());
            case Assessment.Wait a ->
                PolicyOutcome.blocked(PolicyOutcome.Action.WAIT, a.code(), a.reason(), a.evidence(), List.of());
            case Assessment.Refuse a ->
                PolicyOutcome.blocked(PolicyOutcome.Action.REFUSE, a.code(), a.reason(), a.evidence(), a.candidates());
            case Assessment.RestartLeader a ->
                PolicyOutcome.plain(PolicyOutcome.Action.RESTART, a.reason(), a.evidence(), a.candidates());
            case Assessment.Detach a ->
                PolicyOutcome.plain(PolicyOutcome.Action.DETACH, a.reason(), a.evidence(), List.of());
            case Assessment.Promote a ->
                PolicyOutcome.of(new FailoverDecision(state, observed, now).automatic(IDS.next(), a))
                        .orElseThrow();
        };
    }

    private static PolicyOutcome afterDetaching(
            ClusterState state, LeadershipChange.Revocation change, Observations observed, Instant now) {
        var events = AgentReactions.react(state, observed, now, IDS).events();
        for (var event : events) {
            if (event instanceof FailoverStarted) {
                return PolicyOutcome.of(event).orElseThrow();
            }
            if (event instanceof RevocationAbandoned aborted) {
                return PolicyOutcome.blocked(
                        PolicyOutcome.Action.REFUSE, "too-few-pledges", aborted.reason(), List.of(), List.of());
            }
        }
        var detached = new DetachedStandbys(state, change.from(), observed, change.epoch());
        return PolicyOutcome.blocked(
                PolicyOutcome.Action.WAIT,
                "no-candidate",
                detached.awaitsOthers(change, now)
                        ? "with zone settings, the choice waits briefly for every reachable standby to detach"
                        : "no promotable standby that has detached is known to have every acknowledged commit",
                detached.evidence(now),
                detached.verdicts(change.from()));
    }
}
