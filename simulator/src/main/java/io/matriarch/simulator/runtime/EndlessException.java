package io.matriarch.simulator.runtime;

/** Events repeat while almost no virtual time passes, so the trial would never end. */
public final class EndlessException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public EndlessException(String what) {
        super(what);
    }
}
