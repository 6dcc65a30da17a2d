package io.matriarch.app.cli.explain;

import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.explain.DecisionReport;
import io.matriarch.orchestrator.explain.Explanation;
import io.matriarch.orchestrator.explain.Incident;
import io.matriarch.orchestrator.explain.WhatIf;
import io.matriarch.simulator.html.Markup;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/** An incident as one page of HTML that needs no other file, no network and no script. */
final class IncidentPage {

    private static final String STYLE = """
            :root { color-scheme: light dark; --text: #1b2330; --muted: #566173; --line: #d9dee6; --card: #f5f7fa; --page: #fff;
              --good: #16693a; --bad: #b3261e; --bar: #c2410c; --calm: #2563eb; }
            @media (prefers-color-scheme: dark) { :root { --text: #e5e9f0; --muted: #a3adbd; --line: #364050; --card: #1c232e; --page: #12171f;
              --good: #6fd497; --bad: #ff9a91; --bar: #fb923c; --calm: #7aa7ff; } }
            body { font: 15px/1.5 system-ui, sans-serif; color: var(--text); background: var(--page); max-width: 68rem; margin: 2rem auto; padding: 0 1rem; }
            h1 { font-size: 1.5rem; line-height: 1.25; } h2 { font-size: 1.15rem; margin: 2rem 0 .5rem; } h3 { font-size: 1rem; margin: 0; }
            p { margin: .4rem 0; } p, td, dd, code { overflow-wrap: anywhere; }
            dl, article { background: var(--card); border: 1px solid var(--line); border-radius: 6px; padding: .8rem 1rem; margin: .8rem 0; }
            dl { display: grid; grid-template-columns: max-content 1fr; gap: .2rem 1.5rem; } dt, th, .note { color: var(--muted); } dd { margin: 0; }
            table { border-collapse: collapse; width: 100%; margin: .5rem 0; font-variant-numeric: tabular-nums; }
            th { font-size: .75rem; font-weight: 600; letter-spacing: .03em; }
            th, td { text-align: left; vertical-align: top; padding: .3rem 1rem .3rem 0; border-bottom: 1px solid var(--line); }
            th:not(:last-child), td:not(:last-child) { white-space: nowrap; width: 1%; }
            .chosen { color: var(--good); font-weight: 600; } .rejected, .breach { color: var(--bad); font-weight: 600; }
            .track { width: 22rem; max-width: 30vw; padding-top: .25rem; }
            .bar { height: .9rem; min-width: 2px; border-radius: 2px; background: var(--calm); print-color-adjust: exact; }
            .outage { background: var(--bar); } article { break-inside: avoid; }
            """;

    private final Markup page = new Markup();

    private IncidentPage() {}

    static String html(Explanation explanation) {
        return "<!DOCTYPE html>\n" + new IncidentPage().write(explanation);
    }

    private Markup write(Explanation explanation) {
        var title = explanation
                .incident()
                .map(incident -> IncidentWords.title(explanation.cluster(), incident))
                .orElseGet(() -> explanation.cluster() + ": no incident");
        page.open("html", "lang", "en").open("head").empty("meta", "charset", "utf-8");
        page.empty("meta", "name", "viewport", "content", "width=device-width, initial-scale=1");
        page.empty(
                "meta",
                "http-equiv",
                "Content-Security-Policy",
                "content",
                "default-src 'none'; style-src 'unsafe-inline'");
        page.leaf("title", title)
                .source("style", STYLE)
                .close()
                .open("body")
                .open("main")
                .leaf("h1", title);
        explanation.incident().ifPresent(this::overview);
        explanation.notes().forEach(note -> page.leaf("p", note, "class", "note"));
        explanation
                .whyNoFailover()
                .ifPresent(why -> page.leaf("h2", "Why there was no failover").leaf("p", why));
        section("Phases", explanation.phases(), this::waterfall);
        explanation.quarantine().forEach(this::quarantined);
        explanation.trigger().ifPresent(trigger -> {
            page.leaf("h2", "Trigger")
                    .leaf(
                            "p",
                            "event %d, %s: %s"
                                    .formatted(
                                            trigger.sequence(), IncidentWords.timeOfDay(trigger.at()), trigger.text()));
            evidence(trigger.evidence());
        });
        section(
                "Decisions",
                explanation.decisions(),
                all -> all.forEach(one -> decision(IncidentWords.heading(one), Optional.of(one))));
        explanation.whatIf().ifPresent(this::whatIf);

        section(
                "Events",
                explanation.events(),
                all -> table(
                        List.of("TIME (UTC)", "EVENT", "WHAT HAPPENED"),
                        all.stream()
                                .map(line -> List.of(
                                        IncidentWords.timeOfDay(line.at()),
                                        Long.toString(line.sequence()),
                                        line.text()))
                                .toList()));
        return page.close().close().close();
    }

    private <T> void section(String heading, List<T> items, Consumer<List<T>> body) {
        if (!items.isEmpty()) {
            page.leaf("h2", heading);
            body.accept(items);
        }
    }

    private void overview(Incident incident) {
        page.open("dl");
        IncidentWords.overview(incident)
                .forEach((label, value) -> page.leaf("dt", label)
                        .leaf("dd", value, "class", value.contains(" above pg_") ? "breach" : "figure"));
        page.close();
    }

    private void waterfall(List<Explanation.Phase> phases) {
        var total = Math.max(
                0.001, phases.stream().mapToDouble(Explanation.Phase::seconds).sum());
        head(List.of("PHASE", "TOOK", "WHEN", "MEANING"));
        for (var phase : phases) {
            var place = String.format(
                    Locale.ROOT,
                    "margin-left: %.2f%%; width: %.2f%%",
                    100 * phase.offsetSeconds() / total,
                    100 * phase.seconds() / total);
            page.open("tr").leaf("td", phase.name()).leaf("td", Amounts.duration(phase.seconds()));
            page.open("td").open("div", "class", "track");
            page.leaf("div", "", "class", phase.outage() ? "bar outage" : "bar", "style", place)
                    .close()
                    .close();
            page.leaf("td", phase.description()).close();
        }
        page.close();
    }

    private void decision(String heading, Optional<DecisionReport> report) {
        page.open("article").leaf("h3", heading);
        report.ifPresent(decision -> {
            page.leaf("p", "Because " + decision.reason() + ".");
            evidence(decision.evidence());
            table(
                    IncidentWords.CANDIDATE_COLUMNS,
                    decision.candidates().stream().map(IncidentWords::cells).toList());
            decision.possibleLoss().ifPresent(loss -> page.leaf("p", "Possible loss: " + loss + "."));
        });
        page.close();
    }

    private void whatIf(WhatIf whatIf) {
        page.leaf("h2", "What if " + String.join(", ", whatIf.changes())).leaf("p", whatIf.summary());
        whatIf.decisions()
                .forEach(rerun -> decision(
                        IncidentWords.heading(rerun),
                        rerun.decision().filter(_ -> !rerun.result().equals("same"))));
        whatIf.notes().forEach(note -> page.leaf("p", note, "class", "note"));
    }

    private void quarantined(Explanation.Quarantined wal) {
        page.leaf("h2", "Quarantined WAL on " + wal.instance()).leaf("p", IncidentWords.contents(wal));
        table(
                List.of("XID", "COMMIT LSN", "COMMITTED"),
                wal.listed().stream().map(IncidentWords::cells).toList());
        IncidentWords.unlisted(wal).ifPresent(rest -> page.leaf("p", rest));
        page.open("p").leaf("code", wal.command().orElse(wal.directory())).close();
    }

    private void evidence(List<DecisionReport.Fact> facts) {
        table(
                List.of("AGE", "EVIDENCE"),
                facts.stream()
                        .map(fact -> List.of(IncidentWords.age(fact), fact.text()))
                        .toList());
    }

    private void table(List<String> columns, List<List<String>> rows) {
        if (rows.isEmpty()) {
            return;
        }
        head(columns);
        for (var row : rows) {
            page.open("tr");
            for (var i = 0; i < row.size(); i++) {
                var isVerdict = columns.get(i).equals("VERDICT");
                page.leaf("td", row.get(i), isVerdict ? new String[] {"class", row.get(i)} : new String[0]);
            }
            page.close();
        }
        page.close();
    }

    /** Leaves the table open. */
    private void head(List<String> columns) {
        page.open("table").open("tr");
        columns.forEach(column -> page.leaf("th", column, "scope", "col"));
        page.close();
    }
}
