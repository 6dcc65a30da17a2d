package io.matriarch.app.cli.job;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.JobRequests;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "check",
        description = "Check tables, indexes and page checksums of running instances with pg_amcheck.",
        footer = {
            "",
            "Runs at low priority, on one instance at a time, and creates the extension amcheck in each database that lacks it. Exits with 1 if it finds damage or cannot finish.",
            "",
            "Examples:",
            "  matriarch check pg-test",
            "  matriarch check pg-test pg-test-2 --output json",
            "",
            JobCommand.JSON_HELP
        })
public final class CheckCommand extends JobCommand {

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "INSTANCE",
            description = "Instance to check (default: all that run).")
    private @Nullable InstanceId instance;

    public CheckCommand(Shell shell) {
        super(shell);
    }

    @Override
    AnswerBody begin(ServerClient server, ClusterName cluster) {
        return post(
                server,
                Paths.cluster(cluster) + "/checks",
                new JobRequests.Check(Optional.ofNullable(instance).map(InstanceId::value), Optional.empty()),
                AnswerBody.class);
    }
}
