package io.matriarch.app.cli.backup;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationCommand;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.StanzaTakeoverPlanBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "take-over",
        description = "Make a recovered cluster the owner of its backup repositories.",
        footer = {
            "",
            "A cluster that was created with pg_pitr writes nothing to the stanza of its source. If the source is gone for good, this command starts WAL archiving and takes a full backup. Recent WAL in the repository means that the source may still be running; it would stop archiving.",
            "",
            "Examples:",
            "  matriarch take-over pg-test --dry-run",
            "  matriarch take-over pg-test"
        })
public final class TakeOverCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    public TakeOverCommand(Shell shell) {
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
    public boolean previews(ServerClient server) {
        var plan = server.get(path() + "/plan", StanzaTakeoverPlanBody.class);
        format().show(
                        shell(),
                        plan,
                        () -> shell().say(
                                        "dry run: %s would take its repositories over; any other cluster would stop archiving there"
                                                .formatted(cluster)));
        show(plan);
        return true;
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        return post(server, path(), new NoBody(), AnswerBody.class);
    }

    private String path() {
        return Paths.cluster(cluster) + "/take-over";
    }
}
