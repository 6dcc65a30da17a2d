package io.matriarch.app.cli.job;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.MaintenanceOutput;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Durations;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.InterruptMessage;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that start a check, a drill or a branch, and follow it. */
abstract class JobCommand extends PlannedCommand {

    static final String JSON_HELP =
            "JSON output is {cluster, status, operation, events}, in a dry run with destroys; status is dry-run, started, completed or failed.";

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Durations.class,
            description = "Maximum time to wait (default: 48h). The operation continues on the server.")
    private Duration timeout = Duration.ofDays(2);

    @Option(names = "--no-wait", description = "Start the operation and return without waiting.")
    private boolean noWait;

    JobCommand(Shell shell) {
        super(shell);
    }

    abstract AnswerBody begin(ServerClient server, ClusterName cluster);

    /** After a success: adds to the JSON result, and returns the last lines of the text. */
    List<String> completed(ServerClient server, ClusterName cluster, String operation, ObjectNode result) {
        return List.of();
    }

    @Override
    public final int run(ServerClient server) {
        var answer = begin(server, cluster);
        var output = new MaintenanceOutput(shell(), cluster, format().isJson(), isDryRun(), "");
        if (isDryRun()) {
            output.plan(answer);
            return ExitCode.DONE;
        }
        var operation = answer.operation().orElseThrow();
        var follower = new JobFollower(server, forText(), cluster, answer);
        var exitCode = noWait
                ? follower.begin()
                : InterruptMessage.during(
                        shell(),
                        "the operation continues on the server; `matriarch abort %s %s` ends it"
                                .formatted(cluster, operation),
                        () -> follower.follow(timeout));
        var hasFailed = exitCode != ExitCode.DONE;
        var result = WireJson.lenient()
                .createObjectNode()
                .put("cluster", cluster.value())
                .put("status", noWait ? "started" : hasFailed ? "failed" : "completed")
                .put("operation", operation);
        var lines = noWait || hasFailed ? List.<String>of() : completed(server, cluster, operation, result);
        result.putArray("events").addAll(follower.events());
        format().show(shell(), result, () -> lines.forEach(shell()::say));
        if (hasFailed) {
            throw CliFailure.failed(String.join("; ", follower.failures()));
        }
        return exitCode;
    }
}
