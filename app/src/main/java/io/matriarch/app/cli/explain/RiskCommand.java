package io.matriarch.app.cli.explain;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.ClientCommand;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.OutputFormat;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.app.cli.shell.Table;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.orchestrator.risk.Risk;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.ClusterName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "risk",
        description =
                "Show what would happen if the primary failed now: successor, outage, loss, and what would prevent a failover.",
        footer = {
            "",
            "Examples:",
            "  matriarch risk",
            "  matriarch risk pg-test",
            "  matriarch risk pg-test --output json",
            "",
            "The figures are for the loss of the primary's host, which takes longer to detect than a crash of PostgreSQL."
        })
public final class RiskCommand extends ClientCommand {

    private static final List<String> WORST_FIRST = List.of("critical", "unknown", "warning", "ok");

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "Cluster name (default: all clusters, the worst first).")
    private @Nullable ClusterName cluster;

    @Option(names = "--output", paramLabel = "text|json", description = "Output format (default: ${DEFAULT-VALUE}).")
    private OutputFormat output = OutputFormat.text;

    public RiskCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(ServerClient server) {
        var path = cluster == null ? "/v1/risk" : Paths.cluster(cluster) + "/risk";
        if (output == OutputFormat.json) {
            shell().say(server.get(path, JsonNode.class).toPrettyString());
        } else {
            (cluster == null ? fleet(server.get(path, Risk[].class)) : details(server.get(path, Risk.class)))
                    .forEach(shell()::say);
        }
        return ExitCode.DONE;
    }

    private static List<String> fleet(Risk[] risks) {
        var table = new Table("CLUSTER", "RISK", "PRIMARY", "SUCCESSOR", "OUTAGE", "LOSS", "FINDINGS");
        Stream.of(risks)
                .sorted(Comparator.comparingInt(risk -> WORST_FIRST.indexOf(risk.level())))
                .forEach(risk -> table.add(
                        risk.cluster(),
                        risk.level(),
                        risk.primary().orElse("-"),
                        risk.successor().orElse("-"),
                        risk.outageSeconds().map(RiskCommand::estimate).orElse("-"),
                        risk.lossBytes()
                                .map(Amounts::bytes)
                                .map(bytes -> risk.lossNotes().isPresent() ? bytes + " or more" : bytes)
                                .orElse("-"),
                        risk.findings().stream().map(Risk.Finding::code).collect(Collectors.joining(", "))));
        return table.lines();
    }

    private static List<String> details(Risk risk) {
        var lines = new ArrayList<>(List.of("%s: %s".formatted(risk.cluster(), risk.level())));
        risk.findings()
                .forEach(finding ->
                        lines.add("  %s (%s): %s".formatted(finding.severity(), finding.code(), finding.message())));
        risk.backupCopies().ifPresent(copies -> lines.add("  " + copies.sentence()));
        risk.lastProof()
                .ifPresent(proof ->
                        lines.add("  last passed drill: %s ago; backup %s (%s) and %s of WAL were restored in %s"
                                .formatted(
                                        Amounts.duration(proof.ageSeconds()),
                                        proof.backup(),
                                        Amounts.bytes(proof.bytes()),
                                        Amounts.bytes(proof.walBytes()),
                                        Amounts.duration(proof.restoreSeconds()))));
        risk.site()
                .ifPresent(site -> lines.add("  site: %s in generation %d, paired with %s; lag %s, %s; %s"
                        .formatted(
                                site.role(),
                                site.generation(),
                                site.peer(),
                                site.lagBytes().map(Amounts::bytes).orElse("bytes unknown"),
                                site.lagSeconds().map(RiskCommand::estimate).orElse("seconds unknown"),
                                site.refusal()
                                        .map("a switch would be refused: "::concat)
                                        .orElse("this cluster is ready for a switch"))));
        risk.primary().ifPresent(primary -> {
            lines.add("");
            lines.add("If the host of %s were lost now:".formatted(primary));
            lines.addAll(IncidentText.indented(
                    risk.successor().isPresent() ? forecast(risk) : List.of("there would be no automatic failover")));
        });
        if (!risk.candidates().isEmpty()) {
            lines.add("");
            lines.addAll(IncidentText.candidates(risk.candidates()));
        }
        return lines;
    }

    private static List<String> forecast(Risk risk) {
        var possible = new PossibleLoss(risk.lossBytes().orElseThrow(), risk.lossAtMostBytes());
        var notes = risk.lossNotes().orElse(List.of());
        var loss = possible.equals(PossibleLoss.NONE) && !notes.isEmpty()
                ? "only in unlogged tables"
                : EventSentences.words(possible);
        var figures = Stream.of(
                "Successor  " + risk.successor().orElseThrow()
                        + (risk.ties().isEmpty() ? "" : " (tied with %s)".formatted(String.join(", ", risk.ties()))),
                "Outage     about %s (pg_rto %d s)"
                        .formatted(
                                estimate(risk.outageSeconds().orElseThrow()),
                                risk.rtoSeconds().orElseThrow()),
                "Data loss  %s (pg_rpo %s)"
                        .formatted(loss, Amounts.bytes(risk.rpoBytes().orElseThrow())));
        var exceptions = Stream.of("a commit is not protected if its client canceled it or lowered synchronous_commit")
                .filter(_ -> risk.rpoBytes().orElseThrow() == 0);
        return Stream.concat(figures, Stream.concat(notes.stream(), exceptions).map("Note       "::concat))
                .toList();
    }

    private static String estimate(double seconds) {
        return String.format(Locale.ROOT, "%.1f s", seconds);
    }
}
