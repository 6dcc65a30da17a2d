package io.matriarch.explain;

import io.matriarch.cluster.AgentReactions;
import io.matriarch.cluster.ClusterDecider;
import io.matriarch.cluster.Decision;
import io.matriarch.failover.Assessment;
import io.matriarch.failover.FailoverDecision;
import io.matriarch.failover.FailoverPolicy;
import io.matriarch.failover.Observations;
import io.matriarch.failover.PledgedStandbys;
import io.matriarch.failover.RecordedInputs;
import io.matriarch.failover.RecordedObservations;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.RevocationAbandoned;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.OperationId;
import java.time.Instant;
import java.util.List;

/** Runs the production policy without acting on its answer. */
public final class PolicyRun {

    static final IdGenerator IDS = () -> new OperationId("dry-run");

    private PolicyRun() {}

    /** The decision on {@code inputs} at {@code now}. On unchanged inputs it equals the one that recorded them. */
    public static Ruling on(DecisionInputs inputs, Instant now) {
        var state = RecordedInputs.state(inputs);
        var seen = RecordedObservations.restore(inputs.observed());
        return inputs.request()
                .map(request -> of(ClusterDecider.decide(state, command(request), seen, now, IDS)))
                .orElseGet(() -> automatic(state, seen, now));
    }

    private static ClusterCommand command(DecisionInputs.Request request) {
        return request.switchover()
                ? new ClusterCommand.Switchover(request.candidate())
                : new ClusterCommand.Failover(request.candidate(), request.force());
    }

    /** The answer to {@code switchover} or {@code failover}. */
    static Ruling of(Decision decision) {
        return switch (decision) {
            case Decision.Accepted accepted ->
                Ruling.of(accepted.events().getLast()).orElseThrow();
            case Decision.Refused(var refusal) ->
                Ruling.blocked(Ruling.Action.REFUSE, refusal.code(), refusal.sentence(), List.of(), List.of());
        };
    }

    static Ruling automatic(ClusterState state, Observations seen, Instant now) {
        if (state.change().orElse(null) instanceof LeadershipChange.Revocation detaching) {
            return afterDetaching(state, detaching, seen, now);
        }
        return switch (FailoverPolicy.assess(state, seen, now)) {
            case Assessment.Nothing _ ->
                Ruling.plain(Ruling.Action.NONE, "the primary does not count as failed", List.of(), List.of());
            case Assessment.Wait a -> Ruling.blocked(Ruling.Action.WAIT, a.code(), a.reason(), a.evidence(), List.of());
            case Assessment.Refuse a ->
                Ruling.blocked(Ruling.Action.REFUSE, a.code(), a.reason(), a.evidence(), a.candidates());
            case Assessment.RestartLeader a ->
                Ruling.plain(Ruling.Action.RESTART, a.reason(), a.evidence(), a.candidates());
            case Assessment.Revoke a -> Ruling.plain(Ruling.Action.DETACH, a.reason(), a.evidence(), List.of());
            case Assessment.Promote a ->
                Ruling.of(new FailoverDecision(state, seen, now).automatic(IDS.next(), a))
                        .orElseThrow();
        };
    }

    private static Ruling afterDetaching(
            ClusterState state, LeadershipChange.Revocation change, Observations seen, Instant now) {
        var events = AgentReactions.react(state, seen, now, IDS).events();
        for (var event : events) {
            if (event instanceof FailoverStarted) {
                return Ruling.of(event).orElseThrow();
            }
            if (event instanceof RevocationAbandoned aborted) {
                return Ruling.blocked(Ruling.Action.REFUSE, "too-few-pledges", aborted.reason(), List.of(), List.of());
            }
        }
        var detached = new PledgedStandbys(state, change.from(), seen, change.epoch());
        return Ruling.blocked(
                Ruling.Action.WAIT,
                "no-candidate",
                detached.awaitsOthers(change, now)
                        ? "with zone settings, the choice waits briefly for every reachable standby to detach"
                        : "no promotable standby that has detached is known to have every acknowledged commit",
                detached.evidence(now),
                detached.verdicts(change.from()));
    }
}
