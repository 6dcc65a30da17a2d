package io.matriarch.cli.internal.rotation;

import io.matriarch.cli.internal.client.Paths;
import io.matriarch.cli.internal.client.ServerClient;
import io.matriarch.cli.internal.operation.OperationCommand;
import io.matriarch.cli.internal.shell.Shell;
import io.matriarch.http.wire.AnswerBody;
import io.matriarch.http.wire.NoBody;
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
