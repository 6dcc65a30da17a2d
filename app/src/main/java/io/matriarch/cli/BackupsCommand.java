package io.matriarch.cli;

import io.matriarch.http.wire.BackupBody;
import io.matriarch.http.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.text.Amounts;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backups",
        description = "List the backups of a cluster, oldest first.",
        footer = {
            "",
            "The WAL column shows the segments needed to make a backup consistent. Any later point can be restored up to the end of the WAL archive.",
            "",
            "Examples:",
            "  matriarch backups pg-test",
            "  matriarch backups pg-test --output json"
        })
final class BackupsCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    private @Nullable ClusterName cluster;

    @Option(names = "--output", paramLabel = "table|json", description = "Output format (default: ${DEFAULT-VALUE}).")
    private ListCommand.Output output = ListCommand.Output.table;

    BackupsCommand(Shell shell) {
        super(shell);
    }

    @Override
    int run(ServerClient server) {
        var backups = server.get(Paths.backups(Objects.requireNonNull(cluster)), BackupBody[].class);
        switch (output) {
            case json -> shell().say(WireJson.lenient().valueToTree(backups).toPrettyString());
            case table -> {
                var table = new Table("BACKUP", "TYPE", "ENDED", "TOOK", "SIZE", "STORED", "WAL", "FOUND ON");
                for (var backup : backups) {
                    table.add(
                            backup.label(),
                            backup.type(),
                            backup.endedAt().toString(),
                            Amounts.seconds(Duration.between(backup.startedAt(), backup.endedAt())),
                            Amounts.bytes(backup.bytes()),
                            Amounts.bytes(backup.storedBytes()),
                            backup.walStart() + " to " + backup.walStop(),
                            backup.instance());
                }
                table.lines().forEach(shell()::say);
            }
        }
        return ExitCode.DONE;
    }
}
