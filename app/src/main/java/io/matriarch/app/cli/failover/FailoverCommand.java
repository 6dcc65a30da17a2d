package io.matriarch.app.cli.failover;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.Query;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.explain.DryRun;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.FailoverRequest;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "failover",
        description = "Promote a replica when the primary is unavailable.",
        footer = {
            "",
            "Examples:",
            "  matriarch failover pg-test",
            "  matriarch failover pg-test --dry-run",
            "  matriarch failover pg-test --candidate pg-test-3 --force"
        })
public final class FailoverCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(
            names = "--candidate",
            paramLabel = "INSTANCE",
            description = "Replica to promote (default: the most advanced eligible replica).")
    private @Nullable InstanceId candidate;

    @Option(
            names = "--force",
            description =
                    "Promote even if replication lag exceeds pg_rpo. The old primary is still fenced first. While apply waits for a member that may have later data, go on without it. While apply waits for the pg_upstream of a standby cluster, promote that cluster.")
    private boolean force;

    public FailoverCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public boolean previews(ServerClient server) {
        DryRun.show(
                this,
                server,
                new Query(Paths.cluster(cluster) + "/preview/failover")
                        .with("candidate", candidate)
                        .with("force", force));
        return true;
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        var body = new FailoverRequest(Optional.ofNullable(candidate).map(InstanceId::value), Optional.of(force));
        return post(server, Paths.cluster(cluster) + "/failover", body, AnswerBody.class);
    }
}
