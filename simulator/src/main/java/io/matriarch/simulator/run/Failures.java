package io.matriarch.simulator.run;

import io.matriarch.simulator.trial.TrialFailure;
import java.io.PrintWriter;
import java.io.StringWriter;

/** Describes an internal error of the simulator. */
public final class Failures {

    private Failures() {}

    /** The message and the stack trace. */
    public static String describe(Exception failure) {
        var cause = failure.getCause();
        var trace = new StringWriter();
        (failure instanceof TrialFailure && cause != null ? cause : failure)
                .printStackTrace(new PrintWriter(trace, true));
        return "matriarch: internal error: %s%n%s"
                .formatted(failure.getMessage(), trace.toString().stripTrailing());
    }
}
