package io.matriarch.cli.internal.shell;

import java.time.Duration;
import java.util.function.Supplier;

/** Asking a server that may be restarting: what was begun is finished by the next one, so it is given time to come up. */
public final class Patience {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration BETWEEN = Duration.ofMillis(250);

    private final Shell shell;

    public Patience(Shell shell) {
        this.shell = shell;
    }

    /**
     * The answer, as soon as there is one.
     *
     * @throws CliFailure when the server cannot be reached for half a minute, or at once when it says no
     */
    public <T> T ask(Supplier<T> question) {
        return askUntil(shell.deadline(LIMIT), question);
    }

    /** The same with the command's own deadline. */
    public <T> T askUntil(long giveUpAt, Supplier<T> question) {
        var warned = false;
        while (true) {
            try {
                return question.get();
            } catch (CliFailure failure) {
                if (failure.exitCode() != ExitCode.UNREACHABLE || shell.isPast(giveUpAt)) {
                    throw failure;
                }
                if (!warned) {
                    shell.warn("the server is unreachable; retrying");
                    warned = true;
                }
                shell.rest(BETWEEN);
            }
        }
    }
}
