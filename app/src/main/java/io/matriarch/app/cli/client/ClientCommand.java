package io.matriarch.app.cli.client;

import io.matriarch.app.cli.shell.HelpOption;
import io.matriarch.app.cli.shell.Shell;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;

/** The base of all commands that call the server. */
public abstract class ClientCommand implements Callable<Integer> {

    @Mixin
    final HelpOption help = new HelpOption();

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
