package io.matriarch.simulator.fault;

import java.util.List;

/** The result of reading a plan. */
public sealed interface PlanReading {

    record Read(StoredPlan plan) implements PlanReading {}

    /** The plan is invalid. */
    record Refused(List<PlanError> errors) implements PlanReading {
        public Refused {
            errors = List.copyOf(errors);
        }
    }
}
