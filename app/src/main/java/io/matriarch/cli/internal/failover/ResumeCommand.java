package io.matriarch.cli.internal.failover;

import io.matriarch.cli.internal.client.Paths;
import io.matriarch.cli.internal.client.PlannedCommand;
import io.matriarch.cli.internal.client.ServerClient;
import io.matriarch.cli.internal.operation.OperationFollower;
import io.matriarch.cli.internal.shell.ExitCode;
import io.matriarch.cli.internal.shell.Shell;
import io.matriarch.http.wire.AnswerBody;
import io.matriarch.http.wire.NoBody;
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
