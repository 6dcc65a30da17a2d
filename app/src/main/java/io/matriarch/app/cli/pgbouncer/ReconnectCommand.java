package io.matriarch.app.cli.pgbouncer;

import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.wire.ReconnectionBody;
import io.matriarch.protocol.id.ClusterName;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "reconnect",
        description = "Renew the server connections of PgBouncer's transaction pools, without an error for any client.",
        footer = {
            "",
            "Examples:",
            "  matriarch reconnect pg-test    # after a migration, or ALTER ROLE ... SET",
            "",
            "A connection is closed when its transaction has ended. A client in session pooling keeps its own."
        })
public final class ReconnectCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Mixin
    private final OutputOption output = new OutputOption();

    public ReconnectCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var members = server.post(Paths.cluster(cluster) + "/reconnect", new NoBody(), ReconnectionBody[].class);
        output.show(shell(), members, () -> {
            if (members.length == 0) {
                shell().say(cluster + " has no PgBouncer");
            }
            for (var member : members) {
                shell().say(member.instance() + ": "
                        + member.problem().map(why -> "not confirmed: " + why).orElse("pools renewed"));
            }
        });
        return Stream.of(members).allMatch(ReconnectionBody::renewed) ? ExitCode.DONE : ExitCode.FAILED;
    }
}
