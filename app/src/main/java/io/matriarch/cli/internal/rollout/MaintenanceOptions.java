package io.matriarch.cli.internal.rollout;

import io.matriarch.cli.internal.operation.MaintenanceOutput;
import io.matriarch.cli.internal.operation.StartTime;
import io.matriarch.cli.internal.shell.OutputOption;
import io.matriarch.cli.internal.shell.Shell;
import io.matriarch.protocol.id.ClusterName;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options {@code --at}, {@code --dry-run} and {@code --output} of {@code restart} and {@code upgrade}. */
public final class MaintenanceOptions {

    @Mixin
    private final StartTime start = new StartTime();

    @Option(
            names = "--dry-run",
            description = "Show the plan, and change nothing. Exits with 1 if the command would be refused.")
    private boolean dryRun;

    @Mixin
    private final OutputOption output = new OutputOption();

    public Optional<String> at() {
        return start.text();
    }

    public boolean isDryRun() {
        return dryRun;
    }

    public MaintenanceOutput output(Shell shell, ClusterName cluster, String nothingToDo) {
        return new MaintenanceOutput(shell, cluster, output.isJson(), dryRun, nothingToDo);
    }
}
