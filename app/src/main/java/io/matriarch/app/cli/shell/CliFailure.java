package io.matriarch.app.cli.shell;

import java.io.Serial;

/** An expected failure of a command: a message for stderr and an exit code, without a stack trace. */
public final class CliFailure extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    private final String code;
    private final String condition;

    private CliFailure(int exitCode, String code, String condition, String message) {
        super(message, null, false, false);
        this.exitCode = exitCode;
        this.code = code;
        this.condition = condition;
    }

    public static CliFailure failed(String message) {
        return new CliFailure(ExitCode.FAILED, "", "", message);
    }

    /** @param code of the server's problem, as is {@code condition} */
    public static CliFailure refused(String code, String condition, String message) {
        return new CliFailure(ExitCode.FAILED, code, condition, message);
    }

    public static CliFailure usage(String message) {
        return new CliFailure(ExitCode.USAGE, "", "", message);
    }

    public static CliFailure unreachable(String message) {
        return new CliFailure(ExitCode.UNREACHABLE, "", "", message);
    }

    public int exitCode() {
        return exitCode;
    }

    public String sentence() {
        return String.valueOf(getMessage());
    }

    /** Whether the cluster has refused for a reason that can pass by itself. */
    public boolean isTemporary() {
        return code.equals("not-ready") || code.equals("operation-in-progress");
    }

    /** Whether the server has answered with that code or that condition. */
    public boolean is(String word) {
        return code.equals(word) || condition.equals(word);
    }

    /** Whether the server refused the request, so that nothing was done. */
    public boolean isRefusal() {
        return !code.isEmpty() && !is("timed-out") && !is("internal");
    }
}
