package io.matriarch.app.cli.rotation;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "rotate",
        description = "Replace the generated passwords of postgres, the replication role and the monitoring role.",
        footer = {
            "",
            "Examples:",
            "  matriarch rotate pg-test",
            "",
            "Nothing is restarted but the exporter. An instance that is down gets the new passwords when it returns."
        })
public final class RotateCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    public RotateCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        return post(server, Paths.cluster(cluster) + "/rotate", new NoBody(), AnswerBody.class);
    }
}
