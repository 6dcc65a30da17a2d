package io.matriarch.app.cli;

import io.matriarch.agent.process.AgentMain;
import io.matriarch.app.cli.shell.HelpOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "agent",
        description = "Run the agent of a database host. Started by the orchestrator, not by hand.",
        footer = {"", "Examples:", "  matriarch agent --config agent.json"})
final class AgentCommand implements Callable<Integer> {

    @Mixin
    final HelpOption help = new HelpOption();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            required = true,
            description = "Agent configuration file, written by the orchestrator.")
    private @Nullable Path config;

    @Option(
            names = "--replace",
            paramLabel = "PID",
            description = "Terminate the running agent with this process ID once the new agent is ready.")
    private @Nullable Long replaced;

    @Override
    public Integer call() {
        var file = Objects.requireNonNull(config);
        return replaced == null ? AgentMain.run(file) : AgentMain.replace(file, replaced);
    }
}
