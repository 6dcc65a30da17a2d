package io.matriarch.app.cli.failover;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationFollower;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.decision.Absence;
import io.matriarch.orchestrator.request.PauseRequest;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.ClusterBody;
import io.matriarch.orchestrator.wire.RowBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.report.Condition;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "pause",
        description = "Suspend automatic failover until resume.",
        footer = {"", "Examples:", "  matriarch pause pg-test", "  matriarch pause pg-test --hands-off"})
public final class PauseCommand extends PlannedCommand {

    private static final Duration CONFIRMATION = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(100);

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(
            names = "--hands-off",
            description =
                    "Also stop the agents from starting or reconfiguring PostgreSQL, for manual maintenance; only the synchronous standbys are still maintained. Returns once all agents have confirmed.")
    private boolean handsOff;

    public PauseCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var answer = post(
                server,
                Paths.cluster(cluster) + "/pause",
                new PauseRequest(Optional.of(handsOff).filter(on -> on)),
                AnswerBody.class);
        OperationFollower.tellAtOnce(this, server, cluster, answer);
        return handsOff && !isDryRun() ? awaitAgents(server) : ExitCode.DONE;
    }

    private int awaitAgents(ServerClient server) {
        var deadline = shell().deadline(CONFIRMATION);
        while (true) {
            var body = server.get(Paths.cluster(cluster), ClusterBody.class);
            var missing = body.rows().stream()
                    .filter(row -> row.conditions().stream()
                            .noneMatch(one -> one.code().equals(Condition.Code.HANDS_OFF.word())))
                    .map(RowBody::instance)
                    .toList();
            if (missing.isEmpty()) {
                forText().say("all agents have confirmed");
                return ExitCode.DONE;
            }
            var areLost = body.absent().stream()
                    .filter(member -> !member.is(Absence.DRAINED))
                    .map(ClusterBody.AbsentBody::instance)
                    .toList()
                    .containsAll(missing);
            if (areLost || shell().isPast(deadline)) {
                var why = areLost
                        ? "are unreachable"
                        : "have not confirmed within %d s".formatted(CONFIRMATION.toSeconds());
                shell().warn(
                                "matriarch: the cluster is paused, but the agents of %s %s and may still start PostgreSQL; see matriarch list"
                                        .formatted(String.join(", ", missing), why));
                return ExitCode.FAILED;
            }
            shell().rest(POLL);
        }
    }
}
