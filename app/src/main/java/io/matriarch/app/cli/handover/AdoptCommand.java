package io.matriarch.app.cli.handover;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.inventory.CallerSecrets;
import io.matriarch.app.cli.inventory.NamedFiles;
import io.matriarch.app.cli.inventory.VaultOptions;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.ApplyRequest;
import io.matriarch.orchestrator.request.SurveyRequest;
import io.matriarch.orchestrator.wire.HandoverBody;
import io.matriarch.orchestrator.wire.SurveyBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "adopt",
        description =
                "Take over a running cluster in place, from Patroni or from plain streaming replication, without a restart.",
        footer = {
            "",
            "Examples:",
            "  matriarch adopt --patroni http://10.10.10.11:8008 --out pg-test.yml",
            "  matriarch adopt --hosts 10.10.10.11,10.10.10.12 --name pg-test --out pg-test.yml",
            "  matriarch adopt pg-test.yml --dry-run",
            "  matriarch adopt pg-test.yml",
            "",
            "With --out it only reads, and writes the cluster's inventory. `matriarch prepare --patroni URL` lets the server log in to every host."
        })
public final class AdoptCommand extends PlannedCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description = "Inventory of the cluster to take over.")
    private @Nullable Path file;

    @Option(
            names = "--patroni",
            paramLabel = "URL",
            description = "REST API of any member of the Patroni cluster to write an inventory for.")
    private @Nullable String patroni;

    @Option(
            names = "--hosts",
            paramLabel = "ADDRESS",
            split = ",",
            description = "Instead of --patroni: the addresses of all servers.")
    private @Nullable List<String> hosts;

    @Option(names = "--port", paramLabel = "PORT", description = "PostgreSQL's port on --hosts (default: 5432).")
    private @Nullable Integer port;

    @Option(
            names = "--name",
            paramLabel = "CLUSTER",
            description = "Cluster name in the inventory (default: Patroni's scope).")
    private @Nullable ClusterName name;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Where to write the inventory. The file must not exist.")
    private @Nullable Path out;

    @Mixin
    private final HandoverOptions options = new HandoverOptions();

    @Mixin
    private final VaultOptions vault = new VaultOptions();

    public AdoptCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        if (file != null && Stream.of(patroni, hosts, port, name, out).allMatch(option -> option == null)) {
            return adopt(server, file);
        }
        if (file != null || out == null || (patroni == null) == (hosts == null) || (patroni != null && port != null)) {
            throw CliFailure.usage(
                    "expected either FILE alone, or --out FILE with --patroni URL or with --hosts [--port]");
        }
        return writeInventory(server, out);
    }

    private int adopt(ServerClient server, Path inventory) {
        var secrets = new CallerSecrets(inventory, vault, shell().environment());
        var text = secrets.inventoryText();
        var files = NamedFiles.of(inventory, text);
        var request = new ApplyRequest(inventory.toString(), text, Optional.empty(), Optional.of(files))
                .withSecrets(secrets.neededBy(text, files));
        return options.follow(this, server, post(server, "/v1/adopt", request, HandoverBody.class));
    }

    private int writeInventory(ServerClient server, Path target) {
        if (Files.exists(target)) {
            throw CliFailure.failed("%s already exists; remove it or choose another --out".formatted(target));
        }
        var servers = patroni != null
                ? new PatroniMembers(patroni, forText()::say).servers()
                : new SurveyRequest(
                        Optional.ofNullable(hosts).orElseThrow(), Optional.ofNullable(port), Optional.empty());
        var request = new SurveyRequest(
                servers.hosts(), servers.port(), Optional.ofNullable(name).map(ClusterName::value));
        var found = server.post("/v1/adopt/inventory", request, SurveyBody.class);
        var text = forText();
        found.notes().forEach(note -> text.say("note: " + note));
        if (isDryRun()) {
            text.say(found.inventory() + "dry run: nothing was written");
        } else {
            write(target, found.inventory());
            text.say("wrote the inventory of %s to %s; next: matriarch adopt %2$s --dry-run"
                    .formatted(found.cluster(), target));
        }
        format().show(
                        shell(),
                        WireJson.lenient().<ObjectNode>valueToTree(found).put("file", target.toString()),
                        () -> {});
        return ExitCode.DONE;
    }

    private static void write(Path target, String inventory) {
        try {
            Files.writeString(target, inventory, StandardOpenOption.CREATE_NEW);
        } catch (IOException failed) {
            throw CliFailure.failed("cannot write %s: %s".formatted(target, failed));
        }
    }
}
