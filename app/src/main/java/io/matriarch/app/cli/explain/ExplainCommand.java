package io.matriarch.app.cli.explain;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.Query;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Times;
import io.matriarch.orchestrator.explain.Explanation;
import io.matriarch.orchestrator.explain.Overrides;
import io.matriarch.protocol.id.ClusterName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        description =
                "Explain an incident: trigger, evidence, candidates, phases and loss, or why there was no failover.",
        footer = {
            "",
            "Examples:",
            "  matriarch explain pg-test",
            "  matriarch explain pg-test --at 2026-01-31T03:12:00Z",
            "  matriarch explain pg-test --event 17 --output html > incident.html",
            "  matriarch explain pg-test --what-if pg_rpo=64KB",
            "  matriarch explain pg-test --what-if pg-test-2.nofailover=true --what-if pg_rto=60",
            "",
            "'matriarch sla CLUSTER' lists the incidents with their first events."
        })
public final class ExplainCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(
            names = "--event",
            paramLabel = "SEQ",
            description = "The incident that this event belongs to (default: the last incident).")
    private @Nullable Long event;

    @Option(
            names = {"--time", "--at"},
            paramLabel = "TIME",
            converter = Times.class,
            description = "The incident at or nearest to this ISO 8601 time, date or age, e.g. 2h.")
    private @Nullable String at;

    @Option(
            names = "--what-if",
            paramLabel = "KEY=VALUE",
            description =
                    "Repeat its decisions with another pg_rpo, pg_rto, pg_failover_delay or INSTANCE.TAG (nofailover, nosync, failover_priority). Repeatable.")
    private List<String> whatIf = new ArrayList<>();

    @Option(
            names = "--output",
            paramLabel = "text|json|html",
            description = "Output format (default: ${DEFAULT-VALUE}).")
    private Output output = Output.text;

    /** Lower case, as on the command line. */
    enum Output {
        text,
        json,
        html
    }

    public ExplainCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        if (event != null && (at != null || event < 1)) {
            throw CliFailure.usage(
                    at != null ? "--event and --at cannot be used together" : "--event must be 1 or greater");
        }
        whatIf.forEach(this::check);
        var path = new Query(Paths.cluster(cluster) + "/explain")
                .with("event", event)
                .with("at", at)
                .with("what_if", whatIf.isEmpty() ? null : String.join(",", whatIf))
                .toString();
        switch (output) {
            case json -> shell().say(server.get(path, JsonNode.class).toPrettyString());
            case text -> IncidentText.lines(server.get(path, Explanation.class)).forEach(shell()::say);
            case html -> shell().say(IncidentPage.html(server.get(path, Explanation.class)));
        }
        return ExitCode.DONE;
    }

    private void check(String assignment) {
        try {
            Overrides.parse(cluster, assignment);
        } catch (IllegalArgumentException invalid) {
            throw CliFailure.usage("--what-if '%s': %s".formatted(assignment, invalid.getMessage()));
        }
    }
}
