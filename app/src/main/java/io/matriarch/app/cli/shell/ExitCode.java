package io.matriarch.app.cli.shell;

public final class ExitCode {

    public static final int DONE = 0;
    /** Refused, or failed; the reason is on stderr. */
    public static final int FAILED = 1;

    public static final int USAGE = 2;
    public static final int UNREACHABLE = 3;

    /** Only with {@code apply --detailed-exit-code}. */
    public static final int CHANGES = 4;

    private ExitCode() {}
}
