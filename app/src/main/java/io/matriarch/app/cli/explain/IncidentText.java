package io.matriarch.app.cli.explain;

import io.matriarch.app.cli.shell.Table;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.explain.DecisionReport;
import io.matriarch.orchestrator.explain.Explanation;
import io.matriarch.orchestrator.explain.Incident;
import io.matriarch.orchestrator.explain.WhatIf;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** An incident on a terminal. */
final class IncidentText {

    private static final int BAR_WIDTH = 30;
    private static final String INDENT = "  ";

    private final List<String> lines = new ArrayList<>();

    private IncidentText() {}

    static List<String> lines(Explanation explanation) {
        if (explanation.incident().isEmpty()) {
            return explanation.notes();
        }
        var text = new IncidentText();
        text.write(explanation, explanation.incident().get());
        return text.lines;
    }

    /** A decision below its heading: reason, evidence, candidates and loss. */
    static List<String> body(DecisionReport decision) {
        var body = new ArrayList<String>();
        body.add("because " + decision.reason());
        body.addAll(evidence(decision.evidence()));
        body.addAll(candidates(decision.candidates()));
        decision.possibleLoss().ifPresent(loss -> body.add("possible loss: " + loss));
        return indented(body);
    }

    static List<String> candidates(List<DecisionReport.Candidate> candidates) {
        return table(IncidentWords.CANDIDATE_COLUMNS, candidates.stream().map(IncidentWords::cells));
    }

    static List<String> indented(List<String> lines) {
        return lines.stream().map(line -> INDENT + line).toList();
    }

    private void write(Explanation explanation, Incident incident) {
        lines.add(IncidentWords.title(explanation.cluster(), incident));
        lines.add("");
        IncidentWords.overview(incident).forEach((label, value) -> lines.add("%-11s %s".formatted(label, value)));
        section(
                "Why there was no failover",
                explanation.whyNoFailover().stream().toList());
        explanation
                .trigger()
                .ifPresent(trigger -> section(
                        "Trigger (event %d, %s)".formatted(trigger.sequence(), IncidentWords.timeOfDay(trigger.at())),
                        Stream.concat(Stream.of(trigger.text()), evidence(trigger.evidence()).stream())
                                .toList()));
        explanation.decisions().forEach(decision -> {
            lines.add("");
            lines.add("Decision at " + IncidentWords.heading(decision));
            lines.addAll(body(decision));
        });
        section("Phases", phases(explanation.phases()));
        explanation.quarantine().forEach(wal -> section("Quarantined WAL on " + wal.instance(), quarantined(wal)));
        section(
                "Events",
                explanation.events().stream()
                        .map(line -> "%s %5d  %s"
                                .formatted(IncidentWords.timeOfDay(line.at()), line.sequence(), line.text()))
                        .toList());
        section("Notes", explanation.notes());
        explanation
                .whatIf()
                .ifPresent(whatIf -> section("What if " + String.join(", ", whatIf.changes()), whatIf(whatIf)));
    }

    private void section(String heading, List<String> body) {
        if (!body.isEmpty()) {
            lines.add("");
            lines.add(heading);
            lines.addAll(indented(body));
        }
    }

    private static List<String> evidence(List<DecisionReport.Fact> facts) {
        return table(
                List.of("AGE", "EVIDENCE"), facts.stream().map(fact -> List.of(IncidentWords.age(fact), fact.text())));
    }

    private static List<String> phases(List<Explanation.Phase> phases) {
        var total = Math.max(
                0.001, phases.stream().mapToDouble(Explanation.Phase::seconds).sum());
        return table(List.of("PHASE", "TOOK", "", ""), phases.stream().map(phase -> {
            var from = (int) Math.min(BAR_WIDTH - 1, Math.round(phase.offsetSeconds() / total * BAR_WIDTH));
            var width = Math.clamp(Math.round(phase.seconds() / total * BAR_WIDTH), 1, BAR_WIDTH - from);
            var bar = ".".repeat(from)
                    + (phase.outage() ? "#" : "=").repeat(width)
                    + ".".repeat(BAR_WIDTH - from - width);
            return List.of(phase.name(), Amounts.duration(phase.seconds()), bar, phase.description());
        }));
    }

    private static List<String> quarantined(Explanation.Quarantined wal) {
        var body = new ArrayList<>(List.of(IncidentWords.contents(wal)));
        body.addAll(table(
                List.of("XID", "COMMIT LSN", "COMMITTED"), wal.listed().stream().map(IncidentWords::cells)));
        IncidentWords.unlisted(wal).ifPresent(body::add);
        body.add(wal.command()
                .map("to read it on that host: %s"::formatted)
                .orElseGet(() -> "kept in " + wal.directory()));
        return body;
    }

    private static List<String> whatIf(WhatIf whatIf) {
        var body = new ArrayList<>(List.of(whatIf.summary()));
        if (whatIf.decisions().stream().anyMatch(rerun -> rerun.decision().isPresent())) {
            for (var rerun : whatIf.decisions()) {
                body.add(IncidentWords.heading(rerun));
                rerun.decision()
                        .filter(other ->
                                !rerun.result().equals("same") || other.target().isPresent())
                        .ifPresent(other -> {
                            body.add(INDENT + "because " + other.reason());
                            body.addAll(indented(candidates(other.candidates())));
                            other.possibleLoss().ifPresent(loss -> body.add(INDENT + "possible loss: " + loss));
                        });
            }
        }
        whatIf.notes().forEach(note -> body.add("note: " + note));
        return body;
    }

    /** Nothing at all without rows. */
    private static List<String> table(List<String> head, Stream<List<String>> rows) {
        var table = new Table(head.toArray(String[]::new));
        rows.forEach(row -> table.add(row.toArray(String[]::new)));
        var lines = table.lines();
        return lines.size() > 1 ? lines : List.of();
    }
}
