package io.matriarch.app.cli.client;

import io.matriarch.app.cli.shell.Shell;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** The base of all commands that call the server. */
public abstract class ClientCommand implements Callable<Integer> {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli looks at it
    private boolean help;

    private final Shell shell;

    public ClientCommand(Shell shell) {
        this.shell = shell;
    }

    public Shell shell() {
        return shell;
    }

    @Override
    public final Integer call() {
        return run(client());
    }

    ServerClient client() {
        return ServerClient.of(shell);
    }

    /** Returns the exit code. */
    public abstract int run(ServerClient server);
}
