package io.matriarch.simulator.measurement;

/** A measurement cannot be taken on this machine. The message is for users. */
public final class MeasurementFailure extends RuntimeException {

    private static final long serialVersionUID = 1L;

    MeasurementFailure(String message) {
        super(message);
    }

    MeasurementFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
