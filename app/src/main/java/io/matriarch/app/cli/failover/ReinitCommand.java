package io.matriarch.app.cli.failover;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "reinit",
        description =
                "Reinitialize a replica from a new base backup of the primary. Commits that only it has are discarded, and their WAL goes to quarantine.",
        footer = {"", "Examples:", "  matriarch reinit pg-test pg-test-2"})
public final class ReinitCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "Replica to reinitialize.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private InstanceId instance;

    @Option(
            names = "--force",
            description =
                    "Go on although this is the last synchronous standby and another one is drained. Commits then wait.")
    private boolean force;

    public ReinitCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        return post(
                server,
                Paths.instance(cluster, instance) + "/reinit" + (force ? "?force=true" : ""),
                new NoBody(),
                AnswerBody.class);
    }
}
