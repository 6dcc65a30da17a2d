package io.matriarch.app.cli.operation;

import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.Durations;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.InterruptMessage;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Commands that start an operation and follow it to its end. */
public abstract class OperationCommand extends PlannedCommand {

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Durations.class,
            description =
                    "Maximum time to wait, e.g. 90s (default: 2m; 2h for a rolling restart or a minor upgrade, 24h for backup or a major upgrade, 48h for restore or import). The operation continues on the server.")
    private @Nullable Duration timeout;

    @Option(names = "--no-wait", description = "Start the operation and return without waiting.")
    private boolean noWait;

    public OperationCommand(Shell shell) {
        super(shell);
    }

    @Override
    public final int run(ServerClient server) {
        if (isDryRun() && previews(server)) {
            return ExitCode.DONE;
        }
        var answer = begin(server);
        var follower = new OperationFollower(server, forText())
                .endingAnyhow(this::onlyHasToEnd)
                .showingProgress(showsProgress());
        var parting = "the operation continues on the server; see matriarch events " + cluster();
        var exitCode = noWait
                ? follower.begin(answer)
                : InterruptMessage.during(
                        shell(),
                        parting,
                        () -> follower.follow(cluster(), answer, timeout == null ? timeout() : timeout));
        output().result(follower.soFar(answer), !noWait);
        return exitCode;
    }

    public abstract ClusterName cluster();

    /** Shows the plan for {@code --dry-run}. Returns false if the dry run is an operation itself. */
    public boolean previews(ServerClient server) {
        output().plan(begin(server));
        return true;
    }

    /** Whether its operation works for long between two events. */
    public boolean showsProgress() {
        return false;
    }

    /** What an answer without events means. */
    public String nothingToDo() {
        return "it is done already";
    }

    private MaintenanceOutput output() {
        return new MaintenanceOutput(shell(), cluster(), format().isJson(), isDryRun(), nothingToDo());
    }

    /** The default of {@code --timeout}. */
    public Duration timeout() {
        return Duration.ofMinutes(2);
    }

    /** Whether the failure of that operation is what the command was for. */
    public boolean onlyHasToEnd(OperationId followed) {
        return false;
    }

    public abstract AnswerBody begin(ServerClient server);
}
