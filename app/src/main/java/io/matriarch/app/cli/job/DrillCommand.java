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
import picocli.CommandLine.Option;

@Command(
        name = "drill",
        description = "Prove that a backup restores: recover a copy to the present, check it and delete it.",
        footer = {
            "",
            "The copy is made from the repository alone, at low priority, and is checked with pg_checksums, pg_amcheck and the inventory's pg_drill_assertions. Exits with 1 unless everything passes.",
            "",
            "Examples:",
            "  matriarch drill pg-test",
            "  matriarch drill pg-test --backup oldest --repository 2",
            "  matriarch drill pg-test --dry-run",
            "",
            JobCommand.JSON_HELP
        })
public final class DrillCommand extends JobCommand {

    /** Lower case, as on the command line. */
    enum Which {
        newest,
        oldest
    }

    @Option(
            names = "--instance",
            paramLabel = "INSTANCE",
            description =
                    "Instance on whose host the copy is made (default: a standby that can read the repository, else the primary).")
    private @Nullable InstanceId instance;

    @Option(
            names = "--backup",
            paramLabel = "newest|oldest",
            description = "Backup to start from (default: each in turn; a failed drill is repeated).")
    private @Nullable Which backup;

    @Option(
            names = "--repository",
            paramLabel = "1|2",
            description = "Repository to restore from (default: each in turn).")
    private @Nullable Integer repository;

    public DrillCommand(Shell shell) {
        super(shell);
    }

    @Override
    AnswerBody begin(ServerClient server, ClusterName cluster) {
        return post(
                server,
                Paths.cluster(cluster) + "/drills",
                new JobRequests.Drill(
                        Optional.ofNullable(instance).map(InstanceId::value),
                        Optional.ofNullable(backup).map(Which::name),
                        Optional.ofNullable(repository),
                        Optional.empty()),
                AnswerBody.class);
    }
}
