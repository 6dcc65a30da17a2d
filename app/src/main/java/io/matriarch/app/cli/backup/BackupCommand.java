package io.matriarch.app.cli.backup;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.BackupRequest;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Take a pgBackRest backup of the primary.",
        footer = {
            "",
            "The first backup in a repository is always a full backup. Check progress with matriarch list CLUSTER.",
            "",
            "Examples:",
            "  matriarch backup pg-test",
            "  matriarch backup pg-test --type full --no-wait"
        })
public final class BackupCommand extends OperationCommand {

    /** As pgBackRest calls them. */
    enum Type {
        full,
        diff,
        incr
    }

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(
            names = "--type",
            paramLabel = "full|diff|incr",
            description = "Backup type: full, differential or incremental (default: ${DEFAULT-VALUE}).")
    private Type type = Type.incr;

    public BackupCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public Duration timeout() {
        return Duration.ofHours(24);
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        return post(server, Paths.backups(cluster), new BackupRequest(Optional.of(type.name())), AnswerBody.class);
    }
}
