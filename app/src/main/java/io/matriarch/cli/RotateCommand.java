package io.matriarch.cli;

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
final class RotateCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    RotateCommand(Shell shell) {
        super(shell);
    }

    @Override
    ClusterName cluster() {
        return cluster;
    }

    @Override
    AnswerBody begin(ServerClient server) {
        return server.post(Paths.cluster(cluster) + "/rotate", new NoBody(), AnswerBody.class);
    }
}
