package io.matriarch.simulator.report;

import io.matriarch.simulator.invariant.Invariant;

/** How a run ended, from best to worst; the worst of several is reported. The exit codes are a contract. */
public enum Outcome {
    PASSED(0, "passed"),
    /** The cluster did not recover by itself. */
    LIVENESS(3, "liveness violated"),
    SLA_MISSED(2, "SLA missed"),
    /** An injected bug was not detected, or had no effect. */
    MUTANT_SURVIVED(5, "a mutant survived"),
    /** Two runs of one seed differed, so no result may be reproducible. */
    NOT_DETERMINISTIC(4, "not deterministic"),
    SAFETY_VIOLATED(1, "safety violated");

    /** The command line was wrong (sysexits.h, EX_USAGE). No outcome of a run. */
    public static final int USAGE = 64;

    /** The simulator itself failed (EX_SOFTWARE). No outcome of a run. */
    public static final int INTERNAL = 70;

    private final int exitCode;
    private final String words;

    Outcome(int exitCode, String words) {
        this.exitCode = exitCode;
        this.words = words;
    }

    /** What it means for a run when an invariant of that kind does not hold. */
    public static Outcome of(Invariant.Kind kind) {
        return switch (kind) {
            case SAFETY -> SAFETY_VIOLATED;
            case SLA -> SLA_MISSED;
            case LIVENESS -> LIVENESS;
        };
    }

    public int exitCode() {
        return exitCode;
    }

    public String words() {
        return words;
    }

    /** The worse of the two. */
    public Outcome and(Outcome other) {
        return other.compareTo(this) > 0 ? other : this;
    }
}
