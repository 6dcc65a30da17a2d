package io.matriarch.cli.internal.operation;

import io.matriarch.cli.internal.client.ChangeCommand;
import io.matriarch.cli.internal.client.ServerClient;
import io.matriarch.cli.internal.shell.Durations;
import io.matriarch.cli.internal.shell.ExitCode;
import io.matriarch.cli.internal.shell.Parting;
import io.matriarch.cli.internal.shell.Shell;
import io.matriarch.http.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Commands that begin something on a cluster and tell how it ends. */
public abstract class OperationCommand extends ChangeCommand {

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Durations.class,
            description =
                    "Maximum time to wait, e.g. 90s (default: 2m; 2h for a rolling restart or a minor upgrade, 24h for backup or a major upgrade, 48h for restore). The operation continues on the server.")
    private @Nullable Duration timeout;

    @Option(names = "--no-wait", description = "Start the operation and return without waiting.")
    private boolean noWait;

    public OperationCommand(Shell shell) {
        super(shell);
    }

    @Override
    public final int run(ServerClient server) {
        if (previews(server)) {
            return ExitCode.DONE;
        }
        var answer = begin(server);
        answer.warning().ifPresent(warning -> shell().warn("matriarch: warning: " + warning));
        var story = new OperationStory(
                        server, output().map(MaintenanceOutput::progress).orElse(shell()))
                .endingAnyhow(this::onlyHasToEnd);
        var parting = "the operation continues on the server; see matriarch events " + cluster();
        var exitCode = noWait
                ? story.begin(answer)
                : Parting.during(
                        shell(),
                        parting,
                        () -> story.follow(cluster(), answer, timeout == null ? patience() : timeout));
        output().ifPresent(output -> output.result(story.soFar(answer), !noWait));
        return exitCode;
    }

    public abstract ClusterName cluster();

    /** Shows what would happen if only that was asked for, and says whether it was. */
    public boolean previews(ServerClient server) {
        return false;
    }

    /** Present if the command prints a result after its progress. */
    public Optional<MaintenanceOutput> output() {
        return Optional.empty();
    }

    /** How long it is waited for when nobody says so. */
    public Duration patience() {
        return Duration.ofMinutes(2);
    }

    /** Whether the failure of that operation is what the command was for. */
    boolean onlyHasToEnd(OperationId followed) {
        return false;
    }

    public abstract AnswerBody begin(ServerClient server);
}
