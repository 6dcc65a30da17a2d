package io.matriarch.app.cli;

import io.matriarch.app.cli.shell.HelpOption;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "server",
        description = "Run an orchestrator with its HTTP API and journal, until stopped.",
        footer = {"", "Examples:", "  matriarch server --config matriarch.conf"})
final class ServerCommand implements Callable<Integer> {

    @Mixin
    final HelpOption help = new HelpOption();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            required = false,
            description = "Configuration file in HOCON (default: built-in settings).")
    private @Nullable Path config;

    private final Program program;

    ServerCommand(Program program) {
        this.program = program;
    }

    @Override
    public Integer call() throws Exception {
        return program.run(config);
    }
}
