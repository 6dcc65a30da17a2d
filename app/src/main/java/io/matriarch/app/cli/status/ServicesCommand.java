package io.matriarch.app.cli.status;

import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.orchestrator.wire.ServiceBody;
import io.matriarch.protocol.id.ClusterName;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "services",
        description = "List the services of a cluster: their ports and the instances they route to.",
        footer = {
            "",
            "Examples:",
            "  matriarch services pg-test",
            "  matriarch services pg-test --output json",
            "  psql 'host=10.10.10.12 port=5433 dbname=app user=app'    # reaches the primary through any host"
        })
public final class ServicesCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    private @Nullable ClusterName cluster;

    @Mixin
    private final OutputOption output = new OutputOption();

    public ServicesCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var services = server.get(Paths.services(Objects.requireNonNull(cluster)), ServiceBody[].class);
        output.show(shell(), services, () -> {
            var table = new Table("SERVICE", "PORT", "LEADS TO", "MEMBERS", "CHECK");
            for (var service : services) {
                table.add(
                        service.service(),
                        Integer.toString(service.port()),
                        service.leadsTo().isEmpty() ? "none" : String.join(", ", service.leadsTo()),
                        members(service),
                        service.check());
            }
            table.lines().forEach(shell()::say);
        });
        return ExitCode.DONE;
    }

    private static String members(ServiceBody service) {
        return String.join(
                ", ",
                service.members().stream()
                        .map(member -> service.backups().contains(member) ? member + " (backup)" : member)
                        .toList());
    }
}
