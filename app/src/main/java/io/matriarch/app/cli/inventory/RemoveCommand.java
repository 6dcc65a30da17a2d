package io.matriarch.app.cli.inventory;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.Query;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove",
        description = "Remove an instance or a whole cluster: stop PostgreSQL and the agents.",
        footer = {
            "",
            "Examples:",
            "  matriarch remove pg-test pg-test-3",
            "  matriarch remove pg-test --dry-run",
            "  matriarch remove pg-test --delete-data --yes",
            "",
            "Data directories are kept unless --delete-data is given, which is complete once every host has deleted its data.",
            "To complete it without a host that is permanently down, run remove again without --delete-data.",
            "pg_safeguard: true in the inventory refuses --delete-data, but not a removal that keeps the data.",
            "Typed at a terminal, the removal of a whole cluster asks for its name."
        })
public final class RemoveCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "INSTANCE",
            description = "Instance to remove (default: the whole cluster).")
    private @Nullable InstanceId instance;

    @Option(names = "--delete-data", description = "Also delete the data directories. In a script it requires --yes.")
    private boolean deleteData;

    @Option(
            names = "--force",
            description =
                    "Go on although this is the last synchronous standby and another one is drained. Commits then wait.")
    private boolean force;

    public RemoveCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        if (deleteData) {
            requireConsent("--delete-data permanently deletes the data directories; confirm with --yes");
        }
        var path = instance == null ? Paths.cluster(cluster) : Paths.instance(cluster, instance);
        return delete(
                server,
                new Query(path)
                        .with("deleteData", deleteData ? true : null)
                        .with("force", (force && instance != null) ? true : null)
                        .toString());
    }
}
