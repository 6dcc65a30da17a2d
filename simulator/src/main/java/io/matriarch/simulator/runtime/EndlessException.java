package io.matriarch.simulator.runtime;

/** Things happen over and over, and time hardly passes: the trial would never end. */
public final class EndlessException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public EndlessException(String what) {
        super(what);
    }
}
