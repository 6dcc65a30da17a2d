package io.matriarch.app.cli.host;

import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.runtime.WallClock;
import io.matriarch.orchestrator.prepare.Prepare;
import io.matriarch.orchestrator.request.HostRequests;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostSpec;
import io.matriarch.orchestrator.survey.InventorySource;
import io.matriarch.orchestrator.survey.Topology;
import io.matriarch.orchestrator.wire.HostsBody;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code matriarch host replace}. The orchestrator is not root on the hosts, so {@code prepare} changes etcd from here. */
@Command(
        name = "replace",
        description =
                "Build a member on NEW, then remove that of OLD, which may be gone. Prints the change to the inventory.",
        footer = {
            "",
            "Examples:",
            "  matriarch host replace 10.10.10.12 10.10.10.14 --inventory inventory.yml --dry-run",
            "  matriarch host replace 10.10.10.12 10.10.10.14 --inventory inventory.yml --accept-new-host-keys",
            "",
            "With --inventory it runs where `prepare` does, prepares NEW, and moves the etcd member of OLD there. The file and the data on OLD are not changed."
        })
final class HostReplaceCommand extends HostChangeCommand {

    @Parameters(index = "0", paramLabel = "OLD", description = "The host to replace, as the inventory names it.")
    private String oldHost = "";

    @Parameters(index = "1", paramLabel = "NEW", description = "The new host.")
    private String newHost = "";

    @Option(
            names = "--inventory",
            paramLabel = "FILE",
            description = "The present inventory. Needed unless NEW is prepared and OLD has no etcd member.")
    private @Nullable Path inventory;

    @Option(names = "--accept-new-host-keys", description = "Trust and record the SSH key of NEW.")
    private boolean acceptNewHostKeys;

    @Option(
            names = "--force",
            description = "Go on although OLD has the last synchronous standby and another one is drained.")
    private boolean force;

    @Mixin
    private final HostOptions logins = new HostOptions();

    HostReplaceCommand(Shell shell) {
        super(shell);
    }

    @Override
    HostsBody begin(ServerClient server) {
        var path = HostCommand.HOSTS + "/replace" + (force ? "?force=true" : "");
        var request = new HostRequests.Replace(oldHost, newHost, Optional.empty());
        var plan = server.post(path, new HostRequests.Replace(oldHost, newHost, Optional.of(true)), HostsBody.class);
        review(server, () -> plan);
        var old = plan.hosts().getFirst();
        var successor = InstanceId.parse(old.successor().orElseThrow());
        var oldSeq = InstanceId.parse(old.instance()).seq();
        var lines = new ArrayList<String>();
        if (inventory != null) {
            prepare(
                    logins.inventory(inventory, text -> {
                        var change = InventoryChange.of(
                                text,
                                oldHost.equals(old.instance()) ? old.host() : oldHost,
                                oldSeq,
                                newHost,
                                successor.seq());
                        lines.addAll(change.lines());
                        return change.after();
                    }),
                    old,
                    successor);
        } else if (old.etcd().isPresent()) {
            throw CliFailure.usage(
                    old.host() + " has a member of etcd: add --inventory FILE, so that it is replaced too");
        } else {
            lines.add("- %s: { pg_seq: %d }".formatted(old.host(), oldSeq));
            lines.add("+ %s: { pg_seq: %d }".formatted(newHost, successor.seq()));
        }
        var begun = isDryRun() ? plan : post(server, path, request, HostsBody.class);
        say("%s on %s replaces %s. Change the inventory as follows, and apply it afterwards:"
                .formatted(successor, newHost, old.instance()));
        lines.forEach(this::say);
        return begun;
    }

    private void prepare(InventorySource changed, HostsBody.Entry old, InstanceId successor) {
        var topology = Topology.of(changed, Map.of());
        if (topology.instances()
                .noneMatch(one -> one.id().equals(successor)
                        && one.settings()
                                .value(NamedSetting.SSH_HOST)
                                .filter(host -> !host.equals(newHost))
                                .isEmpty())) {
            throw CliFailure.usage("%s: expected the host %s with a pg_seq of its own and no ansible_host"
                    .formatted(inventory, oldHost));
        }
        var group = topology.etcdHosts().stream().map(HostSpec::name).toList();
        var unknown = old.etcdHosts().stream()
                .filter(host -> !host.equals(old.host()) && !group.contains(host))
                .toList();
        if (!unknown.isEmpty()) {
            throw CliFailure.usage("%s: the group etcd lacks the members %s; is this the present inventory?"
                    .formatted(inventory, unknown));
        }
        try {
            var findings = Prepare.run(
                            new Prepare.Request(
                                    logins.options(),
                                    changed,
                                    isDryRun(),
                                    acceptNewHostKeys,
                                    this::say,
                                    WallClock.system(),
                                    shell().sleeper()),
                            old.etcd().isPresent())
                    .findings();
            FindingLines.text(findings.stream()
                            .filter(finding -> finding.severity() != Finding.Severity.OK)
                            .toList())
                    .forEach(this::say);
            if (Finding.anyError(findings)) {
                throw CliFailure.failed(FindingLines.summary(findings) + "; fix that, and run this command again");
            }
        } catch (IOException e) {
            throw CliFailure.failed("cannot use a temporary file: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CliFailure.failed("interrupted; run this command again");
        }
    }
}
