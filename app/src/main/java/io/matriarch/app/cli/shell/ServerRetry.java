package io.matriarch.app.cli.shell;

import java.time.Duration;
import java.util.function.Supplier;

/** Repeats a request while the server restarts. The restarted server finishes any operation that was running. */
public final class ServerRetry {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration BETWEEN = Duration.ofMillis(250);

    private final Shell shell;

    public ServerRetry(Shell shell) {
        this.shell = shell;
    }

    /** @throws CliFailure after 30 s without a server, or at once if it refuses */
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
