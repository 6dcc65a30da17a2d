package io.matriarch.cli;

/** What the process ends with. */
final class ExitCode {

    static final int DONE = 0;
    /** Refused, or failed; the reason is on stderr. */
    static final int FAILED = 1;

    static final int USAGE = 2;
    static final int UNREACHABLE = 3;

    /** Only with {@code apply --detailed-exit-code}. */
    static final int CHANGES = 4;

    private ExitCode() {}
}
