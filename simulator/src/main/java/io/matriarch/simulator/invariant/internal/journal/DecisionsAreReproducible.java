package io.matriarch.simulator.invariant.internal.journal;

import io.matriarch.explain.PolicyRun;
import io.matriarch.explain.Ruling;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.PolicyDecision;
import io.matriarch.protocol.event.RevocationStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Truth;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Every decision about the primary, by an orchestrator or an agent, records its inputs, and the policy gives the same decision on them: action,
 * candidate, reason, evidence, verdicts and possible loss. {@code explain --what-if} relies on that.
 */
public final class DecisionsAreReproducible implements Checker {

    private record Made(long atNanos, ClusterEvent event, PolicyDecision decision, boolean byOperation) {}

    private final Scene scene;
    private final Verdicts verdicts;
    private final List<Made> decisions = new ArrayList<>();

    private boolean inputsRequired;

    public DecisionsAreReproducible(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    /** From now on a decision without inputs is a violation. Hand-written histories have none. */
    public void requireInputs() {
        inputsRequired = true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Happening.EventPersisted persisted
                && persisted.event() instanceof PolicyDecision decision) {
            decisions.add(new Made(atNanos, persisted.event(), decision, isByOperation(persisted.event())));
        }
    }

    /** Judged last, so that a wrong decision is reported by the checker of what it did. */
    @Override
    public void end(long atNanos, Truth truth) {
        for (var made : decisions) {
            difference(made).ifPresent(what -> verdicts.violated(Invariant.REPLAY_IS_LIVE_STATE, made.atNanos(), what));
        }
    }

    private Optional<String> difference(Made made) {
        var recorded = Ruling.of(made.event()).orElseThrow();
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
        return scene.isBeingForced()
                || (event instanceof RevocationStarted
                        && scene.journal().flatMap(ClusterState::handover).isPresent());
    }
}
