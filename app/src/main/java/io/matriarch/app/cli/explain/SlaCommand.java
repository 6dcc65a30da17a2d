package io.matriarch.app.cli.explain;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.Query;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputFormat;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.app.cli.shell.Times;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.explain.Incident;
import io.matriarch.orchestrator.explain.Sla;
import io.matriarch.protocol.id.ClusterName;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "sla",
        description = "Show the write availability of a cluster, and each incident against pg_rto and pg_rpo.",
        footer = {
            "",
            "Examples:",
            "  matriarch sla pg-test",
            "  matriarch sla pg-test --since 7d",
            "  matriarch sla pg-test --since 2026-01-01 --until 2026-02-01 --output json",
            "",
            "'matriarch explain CLUSTER --event SEQ' explains an incident."
        })
public final class SlaCommand extends ClientCommand {

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "Cluster name.")
    @SuppressWarnings("NullAway.Init") // picocli fills it in
    private ClusterName cluster;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            converter = Times.class,
            description = "Start of the period: an ISO 8601 time, a date or an age (default: 30 days before its end).")
    private @Nullable String since;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Times.class,
            description = "End of the period (default: now).")
    private @Nullable String until;

    @Option(names = "--output", paramLabel = "text|json", description = "Output format (default: ${DEFAULT-VALUE}).")
    private OutputFormat output = OutputFormat.text;

    public SlaCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var path = new Query(Paths.cluster(cluster) + "/sla")
                .with("since", since)
                .with("until", until)
                .toString();
        switch (output) {
            case json -> shell().say(server.get(path, JsonNode.class).toPrettyString());
            case text -> lines(server.get(path, Sla.class)).forEach(shell()::say);
        }
        return ExitCode.DONE;
    }

    private static List<String> lines(Sla sla) {
        if (sla.availabilityPercent().isEmpty()) {
            return List.of("%s had no primary under management in that period".formatted(sla.cluster()));
        }
        var lines = new ArrayList<>(List.of(
                "%s, %s to %s"
                        .formatted(sla.cluster(), IncidentWords.time(sla.since()), IncidentWords.time(sla.until())),
                "",
                "Availability  %s %%"
                        .formatted(BigDecimal.valueOf(sla.availabilityPercent().get())
                                .setScale(4, RoundingMode.DOWN)),
                "Outage        %s unplanned, %s planned%s"
                        .formatted(
                                Amounts.duration(sla.unplannedSeconds()),
                                Amounts.duration(sla.plannedSeconds()),
                                sla.unconfirmedSeconds() > 0
                                        ? "; %s unconfirmed and not counted"
                                                .formatted(Amounts.duration(sla.unconfirmedSeconds()))
                                        : ""),
                "pg_rto        %d s, exceeded in %d of %d incidents"
                        .formatted(
                                sla.rtoSeconds(),
                                sla.rtoBreaches(),
                                sla.incidents().size()),
                "pg_rpo        %s, exceeded in %d%s"
                        .formatted(
                                Amounts.bytes(sla.rpoBytes()),
                                sla.rpoBreaches(),
                                sla.rpoUnknown() > 0 ? ", unknown in " + sla.rpoUnknown() : "")));
        if (!sla.incidents().isEmpty()) {
            var table = new Table("EVENT", "BEGAN", "OUTAGE", "RTO", "LOSS", "RPO", "INCIDENT");
            sla.incidents()
                    .forEach(incident -> table.add(
                            Long.toString(incident.id()),
                            incident.startedAt().truncatedTo(ChronoUnit.SECONDS).toString(),
                            Amounts.duration(incident.outage().seconds()),
                            incident.outage().confirmed()
                                    ? verdict(incident.outage().withinRto())
                                    : "unconfirmed",
                            loss(incident.loss()),
                            incident.loss().withinRpo().map(SlaCommand::verdict).orElse("unknown"),
                            incident.summary()));
            lines.add("");
            lines.addAll(table.lines());
        }
        return List.copyOf(lines);
    }

    private static String verdict(boolean met) {
        return met ? "met" : "EXCEEDED";
    }

    private static String loss(Incident.Loss loss) {
        if (loss.atMostBytes().equals(Optional.of(0L))) {
            return Amounts.bytes(0);
        }
        return loss.committedBytes()
                .map(Amounts::bytes)
                .or(() -> loss.knownBytes()
                        .map(known ->
                                (loss.atMostBytes().equals(loss.knownBytes()) ? "" : ">= ") + Amounts.bytes(known)))
                .orElse("-");
    }
}
