package io.matriarch.app.cli.shell;

import picocli.CommandLine.Option;

/** The mixin that gives a command {@code --help}. */
public final class HelpOption {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    @SuppressWarnings("UnusedVariable") // picocli looks at it
    private boolean help;
}
