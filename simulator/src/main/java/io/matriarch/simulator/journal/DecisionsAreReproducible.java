package io.matriarch.simulator.journal;

import io.matriarch.orchestrator.explain.PolicyOutcome;
import io.matriarch.orchestrator.explain.PolicyRun;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.PolicyDecision;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Every decision about the primary, by an orchestrator or an agent, records its inputs, and the policy gives the same decision on them: action,
 * candidate, reason, evidence, verdicts and possible loss. {@code explain --what-if} relies on that.
 */
public final class DecisionsAreReproducible implements Checker {

    private record Made(long atNanos, ClusterEvent event, PolicyDecision decision, boolean byOperation) {}

    private final ObservedState observed;
    private final Findings findings;
    private final List<Made> decisions = new ArrayList<>();

    private boolean inputsRequired;

    public DecisionsAreReproducible(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    /** From now on a decision without inputs is a violation. Hand-written histories have none. */
    public void requireInputs() {
        inputsRequired = true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.EventPersisted persisted
                && persisted.event() instanceof PolicyDecision decision) {
            decisions.add(new Made(atNanos, persisted.event(), decision, isByOperation(persisted.event())));
        }
    }

    /** Judged last, so that a wrong decision is reported by the checker of what it did. */
    @Override
    public void end(long atNanos, FinalState finalState) {
        for (var made : decisions) {
            difference(made).ifPresent(what -> findings.violated(Invariant.REPLAY_IS_LIVE_STATE, made.atNanos(), what));
        }
    }

    private Optional<String> difference(Made made) {
        var recorded = PolicyOutcome.of(made.event()).orElseThrow();
        if (made.decision().inputs().isEmpty()) {
            return inputsRequired && !made.byOperation() && isChosenByPolicy(made.event())
                    ? Optional.of("the journal has no inputs for the decision " + recorded)
                    : Optional.empty();
        }
        return made.decision()
                .inputs()
                .map(inputs -> PolicyRun.on(inputs, made.event().at()))
                .filter(again -> !again.equals(recorded))
                .map(again -> "the journal has the decision %s, and its inputs give %s".formatted(recorded, again));
    }

    /** Not a restore, and not the switchover of a standby leader, for which the leader key is not looked at. */
    private static boolean isChosenByPolicy(ClusterEvent event) {
        return !(event instanceof FailoverStarted started
                && started.evidence().stream().allMatch(Evidence.OrderedByOperator.class::isInstance));
    }

    /** The policy has no part in {@code abort --force}, nor in the fencing with which an adoption gives up its primary. */
    private boolean isByOperation(ClusterEvent event) {
        return observed.isBeingForced()
                || (event instanceof RevocationStarted
                        && observed.journal().flatMap(ClusterState::handover).isPresent());
    }
}
