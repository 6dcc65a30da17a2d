package io.matriarch.cli;

import io.matriarch.host.Finding;
import io.matriarch.host.Prepare;
import io.matriarch.runtime.WallClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code matriarch prepare}. */
@Command(
        name = "prepare",
        description = "Set up the Debian hosts of an inventory: packages, account, directories, units and etcd.",
        footer = {
            "",
            "Examples:",
            "  sudo matriarch prepare inventory.yml --dry-run",
            "  sudo matriarch prepare inventory.yml --ssh-user admin --accept-new-host-keys",
            "",
            "Runs on the orchestrator's machine. It checks all hosts before it changes any, can be repeated,"
                    + " and never touches an existing PostgreSQL cluster or etcd."
        })
public final class PrepareCommand implements Subcommand, Callable<Integer> {

    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private HostOptions shared;

    @Parameters(paramLabel = "INVENTORY", description = "Inventory file (YAML).")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Path inventory;

    @Option(names = "--dry-run", description = "Check the hosts and print the steps without running them.")
    private boolean dryRun;

    @Option(
            names = "--accept-new-host-keys",
            description = "Trust and record the SSH keys of hosts that are not known yet. Changed keys are refused.")
    private boolean acceptNewHostKeys;

    @Override
    public Integer call() throws InterruptedException {
        var shell = shared.shell();
        Prepare.Result result;
        try {
            result = Prepare.run(new Prepare.Request(
                    shared.options(),
                    shared.inventory(inventory),
                    dryRun,
                    acceptNewHostKeys,
                    shell::say,
                    WallClock.system(),
                    shell.sleeper()));
        } catch (IOException failed) {
            throw CliFailure.failed("cannot use a temporary file: " + failed);
        }
        FindingLines.text(result.findings().stream()
                        .filter(finding -> finding.severity() != Finding.Severity.OK)
                        .toList())
                .forEach(shell::say);
        shell.say(conclusion(result));
        return ExitCode.DONE;
    }

    private String conclusion(Prepare.Result result) {
        var summary = FindingLines.summary(result.findings());
        var steps = FindingLines.plural(result.steps(), "step");
        return switch (result.stage()) {
            case REFUSED -> throw CliFailure.failed(summary + "; nothing was changed");
            case INCOMPLETE -> throw CliFailure.failed(summary + "; the hosts are partly prepared");
            case PLANNED -> steps + " planned; nothing was changed";
            case APPLIED -> {
                var done = result.steps() == 0 ? "nothing was changed" : steps + " done";
                if (Finding.anyError(result.findings())) {
                    throw CliFailure.failed("%s, but the hosts are not ready: %s".formatted(done, summary));
                }
                yield "the hosts are ready; %s. Next: matriarch apply %s".formatted(done, inventory);
            }
        };
    }
}
