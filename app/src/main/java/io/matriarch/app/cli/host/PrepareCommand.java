package io.matriarch.app.cli.host;

import io.matriarch.app.cli.handover.PatroniMembers;
import io.matriarch.app.cli.inventory.CallerSecrets;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.DestroysText;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.HelpOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Subcommand;
import io.matriarch.app.runtime.WallClock;
import io.matriarch.orchestrator.inventory.InventoryParser;
import io.matriarch.orchestrator.inventory.InventoryReading;
import io.matriarch.orchestrator.prepare.Prepare;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.InventorySource;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.wal.Destruction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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
            "  sudo matriarch prepare --patroni http://10.10.10.11:8008",
            "  sudo matriarch prepare inventory.yml --for-adoption",
            "",
            "Runs on the orchestrator's machine. It checks all hosts before it changes any, can be repeated,"
                    + " and never touches an existing PostgreSQL cluster, or an etcd that it has not set up."
        })
public final class PrepareCommand implements Subcommand, Callable<Integer> {

    @Mixin
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private HostOptions shared;

    @Mixin
    final HelpOption help = new HelpOption();

    @Parameters(paramLabel = "INVENTORY", arity = "0..1", description = "Inventory file (YAML).")
    private @Nullable Path inventory;

    @Option(
            names = "--patroni",
            paramLabel = "URL",
            description = "Instead of an inventory: prepare the members of this Patroni cluster for `adopt`.")
    private @Nullable String patroni;

    @Option(
            names = "--name",
            paramLabel = "CLUSTER",
            description = "With --patroni: the cluster's name, as for `adopt` (default: Patroni's scope).")
    private @Nullable ClusterName name;

    @Option(
            names = "--for-adoption",
            description = "The inventory's servers run already, without Patroni, and `adopt` is to take them over.")
    private boolean forAdoption;

    @Option(names = "--dry-run", description = "Check the hosts and print the steps without running them.")
    private boolean dryRun;

    @Option(
            names = "--accept-new-host-keys",
            description = "Trust and record the SSH keys of hosts that are not known yet. Changed keys are refused.")
    private boolean acceptNewHostKeys;

    @Option(
            names = "--remove-etcd-members",
            description = "Remove the etcd members that are not in the inventory's group etcd.")
    private boolean removeEtcdMembers;

    @Override
    public Integer call() throws InterruptedException {
        var shell = shared.shell();
        Prepare.Result result;
        try {
            result = Prepare.run(
                    new Prepare.Request(
                            shared.options(),
                            source(shell),
                            dryRun,
                            acceptNewHostKeys,
                            shell::say,
                            WallClock.system(),
                            shell.sleeper()),
                    removeEtcdMembers,
                    forAdoption);
        } catch (IOException failed) {
            throw CliFailure.failed("cannot use a temporary file: " + failed);
        }
        FindingLines.text(result.findings().stream()
                        .filter(finding -> finding.severity() != Finding.Severity.OK)
                        .toList())
                .forEach(shell::say);
        if (result.stage() == Prepare.Stage.PLANNED) {
            DestroysText.listing(
                            result.destroys().stream().map(Destruction::what).toList())
                    .forEach(shell::say);
        }
        shell.say(conclusion(result));
        return ExitCode.DONE;
    }

    private InventorySource source(Shell shell) {
        if (inventory != null && patroni == null && name == null) {
            return shared.inventory(inventory);
        }
        if (inventory != null || patroni == null) {
            throw CliFailure.usage("expected either INVENTORY, or --patroni URL [--name CLUSTER]");
        }
        var text = new PatroniMembers(patroni, shell::say).inventory(name);
        return switch (InventoryParser.parse("Patroni's members", text, new TreeMap<>())) {
            case InventoryReading.Accepted(var members) -> new InventorySource(members, text);
            case InventoryReading.Refused(var errors) -> throw CallerSecrets.invalid(errors);
        };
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
                yield "the hosts are ready; %s. Next: matriarch %s"
                        .formatted(
                                done,
                                patroni == null
                                        ? (forAdoption ? "adopt " : "apply ") + inventory
                                        : "adopt --patroni URL --out FILE");
            }
        };
    }
}
