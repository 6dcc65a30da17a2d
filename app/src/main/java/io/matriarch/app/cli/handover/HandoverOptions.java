package io.matriarch.app.cli.handover;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationFollower;
import io.matriarch.app.cli.shell.DestroysText;
import io.matriarch.app.cli.shell.Durations;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.InterruptMessage;
import io.matriarch.app.cli.shell.PlanText;
import io.matriarch.orchestrator.wire.HandoverBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that {@code adopt} and {@code release} share, and how both show a plan and its progress. */
final class HandoverOptions {

    @Option(names = "--no-wait", description = "Start the operation and return without waiting.")
    private boolean noWait;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "10m",
            converter = Durations.class,
            description =
                    "Maximum time to wait, e.g. 90s (default: ${DEFAULT-VALUE}). The operation continues on the server.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private Duration timeout;

    int follow(PlannedCommand command, ServerClient server, HandoverBody plan) {
        var text = command.forText();
        var cluster = new ClusterName(plan.cluster());
        plan.members().forEach(text::say);
        plan.notes().forEach(note -> text.say("note: " + note));
        if (plan.answer().isEmpty()) {
            plan.steps().forEach(step -> text.say("step: " + step));
            PlanText.lines(plan.plans().orElse(List.of()), false).forEach(text::say);
        }
        DestroysText.lines(plan.destroys()).forEach(text::say);
        if (plan.answer().isEmpty()) {
            text.say("dry run: nothing was changed");
        } else if (noWait) {
            new OperationFollower(server, text).begin(plan.answer().get());
        } else {
            InterruptMessage.during(
                    text,
                    "the operation continues on the server; see matriarch events " + cluster,
                    () -> new OperationFollower(server, text)
                            .follow(cluster, plan.answer().get(), timeout));
        }
        command.format()
                .show(
                        command.shell(),
                        WireJson.lenient()
                                .<ObjectNode>valueToTree(plan)
                                .put("completed", plan.answer().isPresent() && !noWait),
                        () -> {});
        return ExitCode.DONE;
    }
}
