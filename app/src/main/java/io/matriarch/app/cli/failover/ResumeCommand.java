package io.matriarch.app.cli.failover;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationFollower;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "resume",
        description = "Resume automatic failover after pause.",
        footer = {"", "Examples:", "  matriarch resume pg-test"})
public final class ResumeCommand extends PlannedCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    public ResumeCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var answer = post(server, Paths.cluster(cluster) + "/resume", new NoBody(), AnswerBody.class);
        OperationFollower.tellAtOnce(this, server, cluster, answer);
        return ExitCode.DONE;
    }
}
