package io.matriarch.app.cli.handover;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.ReleaseRequest;
import io.matriarch.orchestrator.wire.HandoverBody;
import io.matriarch.protocol.id.ClusterName;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "release",
        description = "Stop managing a cluster and leave PostgreSQL running, or hand it back to Patroni.",
        footer = {
            "",
            "Examples:",
            "  matriarch release pg-test --to-patroni --dry-run",
            "  matriarch release pg-test --to-patroni",
            "  matriarch release pg-test",
            "",
            "Without --to-patroni the cluster has no failover afterwards. An adoption in progress is aborted."
        })
public final class ReleaseCommand extends PlannedCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(
            names = "--to-patroni",
            description =
                    "Restore the files and keys of the Patroni that the cluster was adopted from, then start and resume it.")
    private boolean toPatroni;

    @Mixin
    private final HandoverOptions options = new HandoverOptions();

    public ReleaseCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var request = new ReleaseRequest(Optional.of(toPatroni), Optional.empty());
        return options.follow(
                this, server, post(server, Paths.cluster(cluster) + "/release", request, HandoverBody.class));
    }
}
