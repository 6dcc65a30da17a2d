package io.matriarch.agent;

import io.matriarch.protocol.agent.AgentReport.Outcome;
import io.matriarch.protocol.agent.Assignment;
import java.time.Duration;

/** Decides what belongs in the agent state file ({@link Pledge}). {@link Reporting#save} writes it. */
final class PersistentState {

    private PersistentState() {}

    static void accept(Turn turn, Assignment assignment) {
        turn.pledge = turn.pledge.accept(assignment);
    }

    /** The task is not run again, also not by a restarted agent. */
    static void taskEnded(Turn turn, Outcome outcome) {
        turn.pledge = turn.pledge.withOutcome(outcome);
    }

    /** A failsafe request was acknowledged: a restarted agent must not acquire the leader key for {@code binds} either. */
    static void failsafeAcknowledged(Turn turn, Duration binds) {
        turn.pledge = turn.pledge.abstaining(binds);
    }

    static void failsafeEnded(Turn turn) {
        turn.pledge = turn.pledge.abstainingNoMore();
    }

    /** The file names the lease that is held, so that a restarted agent can resume it. */
    static void copyLease(Turn turn) {
        var held = turn.holding.handle();
        if (!held.equals(turn.pledge.lease())) {
            turn.pledge = held.isPresent() ? turn.pledge.withLease(held.get()) : turn.pledge.withoutLease();
        }
    }
}
