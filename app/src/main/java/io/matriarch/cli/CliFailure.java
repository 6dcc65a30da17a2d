package io.matriarch.cli;

import java.io.Serial;

/** The end of a command that does not succeed: what to say on stderr, and what to exit with. No stack: it is an answer. */
final class CliFailure extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    private final String code;

    private CliFailure(int exitCode, String code, String message) {
        super(message, null, false, false);
        this.exitCode = exitCode;
        this.code = code;
    }

    static CliFailure failed(String message) {
        return new CliFailure(ExitCode.FAILED, "", message);
    }

    /** @param code of the server's problem */
    static CliFailure refused(String code, String message) {
        return new CliFailure(ExitCode.FAILED, code, message);
    }

    static CliFailure usage(String message) {
        return new CliFailure(ExitCode.USAGE, "", message);
    }

    static CliFailure unreachable(String message) {
        return new CliFailure(ExitCode.UNREACHABLE, "", message);
    }

    int exitCode() {
        return exitCode;
    }

    String sentence() {
        return String.valueOf(getMessage());
    }

    /** Whether the cluster has refused for a reason that can pass by itself. */
    boolean isTemporary() {
        return code.equals("not-ready") || code.equals("operation-in-progress");
    }
}
