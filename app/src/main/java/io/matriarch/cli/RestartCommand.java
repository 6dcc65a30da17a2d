package io.matriarch.cli;

import io.matriarch.http.wire.AnswerBody;
import io.matriarch.http.wire.NoBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "restart",
        description = "Restart PostgreSQL on an instance, keeping its role.",
        footer = {"", "Examples:", "  matriarch restart pg-test pg-test-2"})
final class RestartCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "Instance to restart.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private InstanceId instance;

    RestartCommand(Shell shell) {
        super(shell);
    }

    @Override
    ClusterName cluster() {
        return cluster;
    }

    @Override
    AnswerBody begin(ServerClient server) {
        return server.post(Paths.instance(cluster, instance) + "/restart", new NoBody(), AnswerBody.class);
    }
}
