package io.matriarch.app.cli.explain;

import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.Query;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.DestroysText;
import io.matriarch.app.cli.shell.PlanText;
import io.matriarch.orchestrator.explain.Preview;
import java.util.List;

/** The dry run of {@code switchover} and {@code failover}, which also shows how the candidate is chosen. A viewer may ask for it. */
public final class DryRun {

    private DryRun() {}

    public static void show(PlannedCommand command, ServerClient server, Query query) {
        var shell = command.shell();
        var preview = server.get(query.toString(), Preview.class);
        var decision = preview.decision();
        command.format().show(shell, preview, () -> {
            if (preview.accepted()) {
                shell.say("dry run: would %s; the primary is %s"
                        .formatted(decision.headline(), preview.primary().orElse("unknown")));
                IncidentText.body(decision).forEach(shell::say);
                PlanText.lines(preview.plans().orElse(List.of()), true).forEach(shell::say);
                DestroysText.lines(preview.destroys()).forEach(shell::say);
            }
        });
        if (!preview.accepted()) {
            throw CliFailure.failed("dry run: would be refused (%s): %s"
                    .formatted(decision.code().orElse(""), decision.reason()));
        }
    }
}
