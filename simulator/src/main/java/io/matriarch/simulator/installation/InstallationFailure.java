package io.matriarch.simulator.installation;

import java.io.Serial;

/** A failure of the installation, with a message for users. */
public final class InstallationFailure extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    public InstallationFailure(String message) {
        super(message);
    }

    public InstallationFailure(String message, Throwable cause) {
        super(message, cause);
    }

    public String sentence() {
        return String.valueOf(getMessage());
    }
}
