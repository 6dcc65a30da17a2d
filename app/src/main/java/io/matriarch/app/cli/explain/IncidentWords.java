package io.matriarch.app.cli.explain;

import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.explain.DecisionReport;
import io.matriarch.orchestrator.explain.Explanation;
import io.matriarch.orchestrator.explain.Incident;
import io.matriarch.orchestrator.explain.WhatIf;
import io.matriarch.protocol.wal.QuarantinedWal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The phrases that the text and the HTML form of an incident share. */
final class IncidentWords {

    private static final DateTimeFormatter FULL =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS 'UTC'").withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter OF_DAY =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSS").withZone(ZoneOffset.UTC);

    static final List<String> CANDIDATE_COLUMNS =
            List.of("CANDIDATE", "VERDICT", "WAL", "TL", "LAG", "REPORT AGE", "REASON");

    private IncidentWords() {}

    static String time(Instant at) {
        return FULL.format(at);
    }

    static String timeOfDay(Instant at) {
        return OF_DAY.format(at);
    }

    static String title(String cluster, Incident incident) {
        return "%s, incident %d: %s".formatted(cluster, incident.id(), incident.summary());
    }

    /** The figures at the top, by their labels. */
    static Map<String, String> overview(Incident incident) {
        var rows = new LinkedHashMap<String, String>();
        rows.put("Began", time(incident.startedAt()));
        rows.put("Ended", incident.endedAt().map(IncidentWords::time).orElse("not yet"));
        rows.put("Outage", outage(incident));
        rows.put("Data loss", loss(incident));
        rows.put(
                "Decided by",
                incident.decidedBy().stream()
                        .map(who -> who.equals("orchestrator") ? "the orchestrator" : "the agent of " + who)
                        .collect(Collectors.joining(", ")));
        incident.requested().ifPresent(by -> rows.put("Requested", by));
        return rows;
    }

    private static String outage(Incident incident) {
        var outage = incident.outage();
        if (outage.startedAt().isEmpty()) {
            return "none";
        }
        return "%s%s%s, %s pg_rto (%d s)"
                .formatted(
                        outage.confirmed() ? "" : "unconfirmed, at most ",
                        Amounts.duration(outage.seconds()),
                        incident.endedAt().isEmpty() ? " so far" : "",
                        outage.withinRto() ? "within" : "above",
                        incident.rtoSeconds());
    }

    private static String loss(Incident incident) {
        var loss = incident.loss();
        return loss.text()
                + loss.withinRpo()
                        .filter(_ -> !loss.text().startsWith("no"))
                        .map(within -> "; %s pg_rpo (%s)"
                                .formatted(within ? "within" : "above", Amounts.bytes(incident.rpoBytes())))
                        .orElse("");
    }

    static String heading(DecisionReport decision) {
        return "event %d, %s%s: %s%s"
                .formatted(
                        decision.sequence().orElseThrow(),
                        timeOfDay(decision.at()),
                        decision.agent().map(", by the agent of %s"::formatted).orElse(""),
                        decision.headline(),
                        decision.code().map(" (%s)"::formatted).orElse(""));
    }

    static String age(DecisionReport.Fact fact) {
        return Amounts.duration(fact.ageSeconds());
    }

    /** In the order of {@link #CANDIDATE_COLUMNS}. */
    static List<String> cells(DecisionReport.Candidate candidate) {
        return List.of(
                candidate.instance(),
                candidate.verdict(),
                candidate.lsn().orElse("-"),
                candidate.timeline().map(String::valueOf).orElse("-"),
                candidate.lagBytes().map(Amounts::bytes).orElse("-"),
                candidate.reportAgeSeconds().map(Amounts::duration).orElse("-"),
                candidate.reason());
    }

    static String contents(Explanation.Quarantined wal) {
        return wal.transactions()
                .map(count -> "%s to %s of timeline %d, with %d committed transaction%s%s"
                        .formatted(
                                wal.fromLsn().orElseThrow(),
                                wal.toLsn().orElseThrow(),
                                wal.timeline(),
                                count,
                                count == 1 ? "" : "s",
                                wal.lastCommitAt()
                                        .map(at -> ", the last at " + time(at))
                                        .orElse("")))
                .orElseGet(() -> "timeline %d; the agent could not tell which transactions were discarded"
                        .formatted(wal.timeline()));
    }

    /** Where the transactions are that the report does not list. */
    static Optional<String> unlisted(Explanation.Quarantined wal) {
        return wal.transactions()
                .filter(count -> count > wal.listed().size())
                .map(count -> "and %d more in %s/%s"
                        .formatted(count - wal.listed().size(), wal.directory(), QuarantinedWal.TRANSACTIONS_FILE));
    }

    static List<String> cells(Explanation.Transaction commit) {
        return List.of(
                commit.xid() == 0 ? "prepared" : Long.toString(commit.xid()), commit.lsn(), time(commit.committedAt()));
    }

    static String heading(WhatIf.Rerun rerun) {
        return "event %d: %s"
                .formatted(
                        rerun.sequence(),
                        rerun.decision()
                                .map(other -> rerun.result().equals("same")
                                        ? "%s, as recorded".formatted(other.headline())
                                        : "%s instead of %s".formatted(other.headline(), rerun.recorded()))
                                .orElseGet(() -> "no answer: " + rerun.reason().orElse("")));
    }
}
