package io.matriarch.simulator.runtime;

/** A thread other than the trial's took part, so the trial is not deterministic and its result is void. */
public final class ForeignThreadException extends RuntimeException {

    private static final long serialVersionUID = 1;

    ForeignThreadException(String what) {
        super(what);
    }
}
