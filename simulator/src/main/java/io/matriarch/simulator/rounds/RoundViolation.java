package io.matriarch.simulator.rounds;

import io.matriarch.simulator.report.Outcome;

/** A check that failed, with its evidence. */
public record RoundViolation(Check check, String detail) {

    /** What is checked in a round. */
    public enum Check {
        ACKNOWLEDGED_WRITES(Outcome.SAFETY_VIOLATED),
        EQUAL_CONTENTS(Outcome.SAFETY_VIOLATED),
        AMCHECK(Outcome.SAFETY_VIOLATED),
        OUTAGE(Outcome.SLA_MISSED),
        STUCK(Outcome.LIVENESS);

        final Outcome outcome;

        Check(Outcome outcome) {
            this.outcome = outcome;
        }
    }
}
