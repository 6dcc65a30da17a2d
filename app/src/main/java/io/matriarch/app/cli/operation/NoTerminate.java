package io.matriarch.app.cli.operation;

import picocli.CommandLine.Option;

/** The option {@code --no-terminate} of the commands that stop a server as planned. */
public final class NoTerminate {

    @Option(
            names = "--no-terminate",
            description = "Abort instead of ending the transactions that still run after three tries or 30 s.")
    private boolean given;

    /** Adds the option to the path of a request. */
    public String on(String path) {
        return given ? path + "?noTerminate=true" : path;
    }
}
