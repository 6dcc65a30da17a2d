package io.matriarch.cli;

import io.matriarch.protocol.id.ClusterName;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options {@code --at}, {@code --dry-run} and {@code --output} of {@code restart} and {@code upgrade}. */
final class MaintenanceOptions {

    @Mixin
    private final StartTime start = new StartTime();

    @Option(
            names = "--dry-run",
            description = "Show the plan, and change nothing. Exits with 1 if the command would be refused.")
    private boolean dryRun;

    @Mixin
    private final OutputOption output = new OutputOption();

    Optional<String> at() {
        return start.text();
    }

    boolean isDryRun() {
        return dryRun;
    }

    MaintenanceOutput output(Shell shell, ClusterName cluster, String nothingToDo) {
        return new MaintenanceOutput(shell, cluster, output.isJson(), dryRun, nothingToDo);
    }
}
