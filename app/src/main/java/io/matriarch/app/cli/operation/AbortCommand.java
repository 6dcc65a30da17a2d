package io.matriarch.app.cli.operation;

import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.request.AbortRequest;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.OperationsBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "abort",
        description = "End a running operation.",
        footer = {
            "",
            "Without --force no acknowledged commit is lost, unless the client canceled it",
            "or lowered synchronous_commit.",
            "",
            "Examples:",
            "  matriarch abort pg-test",
            "  matriarch abort pg-test backup",
            "  matriarch abort pg-test upgrade --force",
            "",
            "`matriarch operations` shows beforehand what an abort would lose.",
            "JSON output is {cluster, status, operation, events}; status is started or completed."
        })
public final class AbortCommand extends OperationCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "OPERATION",
            description = "Id or kind from `operations`; needed if several run.")
    private @Nullable String operation;

    @Option(
            names = "--force",
            description = "Accept the loss that `operations` states, and record that the unreachable hosts are off.")
    private boolean force;

    private List<OperationsBody.Running> before = List.of();

    public AbortCommand(Shell shell) {
        super(shell);
    }

    @Override
    public ClusterName cluster() {
        return cluster;
    }

    @Override
    public String nothingToDo() {
        return "no operation is in progress";
    }

    @Override
    public AnswerBody begin(ServerClient server) {
        before = server.get(Paths.cluster(cluster) + "/operations", OperationsBody.class)
                .operations();
        var answer = post(
                server,
                Paths.cluster(cluster) + "/abort",
                new AbortRequest(Optional.ofNullable(operation), Optional.of(force)),
                AnswerBody.class);
        // Its first step says what is lost, and what is left.
        answer.plans().orElse(List.of()).stream()
                .filter(_ -> !isDryRun())
                .flatMap(plan -> plan.steps().stream().limit(1))
                .forEach(forText()::say);
        return answer;
    }

    /** A release or a failover that the abort has started has to succeed. */
    @Override
    public boolean onlyHasToEnd(OperationId followed) {
        return before.stream().anyMatch(running -> running.id().equals(followed.value()));
    }
}
