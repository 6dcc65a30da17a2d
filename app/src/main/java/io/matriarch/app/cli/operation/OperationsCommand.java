package io.matriarch.app.cli.operation;

import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputOption;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.wire.OperationsBody;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "operations",
        description = "Show the running operations: what each waits for, its deadline, and the commands that end it.",
        footer = {
            "",
            "Examples:",
            "  matriarch operations",
            "  matriarch operations pg-test --output json",
            "",
            "JSON output is {operations: [{cluster, id, kind, description, phase, since, ageSeconds, requestedBy, waitsFor, blockedBy, deadline, atDeadline, overdue, exits}]}."
        })
public final class OperationsCommand extends ClientCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Cluster name (default: all clusters).")
    private @Nullable ClusterName cluster;

    @Mixin
    private final OutputOption output = new OutputOption();

    public OperationsCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var body = server.get((cluster == null ? "/v1" : Paths.cluster(cluster)) + "/operations", OperationsBody.class);
        output.show(shell(), body, () -> {
            if (body.operations().isEmpty()) {
                shell().say("no operation is in progress");
            }
            body.operations().forEach(this::print);
        });
        return ExitCode.DONE;
    }

    private void print(OperationsBody.Running operation) {
        shell().say("%s: %s (%s %s)"
                .formatted(operation.cluster(), operation.description(), operation.kind(), operation.id()));
        line("phase", operation.phase());
        line(
                "age",
                Amounts.duration(Duration.ofSeconds(operation.ageSeconds()))
                        + operation.requestedBy().map(", requested by "::concat).orElse(""));
        line("waits for", operation.waitsFor());
        operation.blockedBy().ifPresent(why -> line("blocked", why));
        line(
                "deadline",
                operation.deadline().truncatedTo(ChronoUnit.SECONDS)
                        + (operation.overdue() ? ", OVERDUE" : "; then " + operation.atDeadline()));
        for (var exit : operation.exits()) {
            line("exit", exit.command());
            line("", "  loses " + exit.loses());
        }
        if (operation.exits().isEmpty()) {
            line("exit", "none at the moment");
        }
    }

    private void line(String label, String text) {
        shell().say("  %-10s %s".formatted(label, text));
    }
}
