package io.matriarch.orchestrator.explain;

import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.event.EventNarrator;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.persistence.serialization.EventManifests;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.QuarantinedWal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the {@link Explanation} of an incident. */
final class IncidentDetails {

    private IncidentDetails() {}

    static Explanation of(IncidentEvents events, List<String> firstNotes, Instant now, Optional<Overrides> whatIf) {
        var incident = IncidentSummary.of(events, now);
        var decisions = events.steps().stream()
                .filter(step -> !SiteIncident.isDemotion(step.event(), events))
                .flatMap(step -> PolicyOutcome.of(step.event()).map(ruling -> DecisionReport.of(step, ruling)).stream())
                .toList();
        var notes = new ArrayList<>(firstNotes);
        notes.addAll(notes(events, incident));
        return new Explanation(
                events.before().name().value(),
                Optional.of(incident),
                Optional.of(trigger(events)),
                whyNoFailover(events, incident),
                IncidentPhases.of(events, now),
                decisions,
                events.quarantine().entrySet().stream()
                        .map(kept -> quarantined(kept.getKey(), kept.getValue()))
                        .toList(),
                lines(events),
                notes,
                whatIf.map(overrides -> WhatIf.of(events, overrides)));
    }

    static Explanation ofNone(ClusterState state) {
        var note = state.leader()
                .map(leader ->
                        "%s has had no incident: %s has been primary since %s and was never suspected, so there was no failover."
                                .formatted(
                                        state.name(),
                                        leader.instance(),
                                        leader.since().truncatedTo(ChronoUnit.SECONDS)))
                .orElseGet(() -> "%s has had no primary yet.".formatted(state.name()));
        return new Explanation(
                state.name().value(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(note),
                Optional.empty());
    }

    private static Explanation.Trigger trigger(IncidentEvents events) {
        var first = events.first();
        var observedNext = events.steps().stream()
                .flatMap(step -> step.inputs().stream())
                .findFirst()
                .map(DecisionInputs::observed);
        var event = first.event();
        var evidence = event instanceof LeaderSuspected suspected ? suspected.evidence() : List.<Evidence>of();
        return new Explanation.Trigger(
                first.sequence(),
                event.at(),
                EventSentences.sentence(event),
                DecisionReport.facts(evidence, event.at(), observedNext));
    }

    private static List<Explanation.Line> lines(IncidentEvents events) {
        var narrator = new EventNarrator();
        return Stream.concat(events.steps().stream(), events.rejoin().stream())
                .distinct()
                .map(step -> new Explanation.Line(
                        step.sequence(),
                        step.event().at(),
                        EventManifests.of(step.event()).name(),
                        narrator.sentence(step.event())))
                .toList();
    }

    private static Optional<String> whyNoFailover(IncidentEvents events, Incident incident) {
        if (events.newPrimary().isPresent()
                || events.kind().isOfSite()
                || events.events(LeaderSuspected.class).isEmpty()) {
            return Optional.empty();
        }
        var obstacle = events.steps().reversed().stream()
                .flatMap(step -> obstacle(step.event(), events).stream())
                .findFirst()
                .or(() -> Optional.of("The cluster was paused.")
                        .filter(_ -> events.before().paused()));
        if (events.isOpen() || events.isInterrupted()) {
            return obstacle.or(() -> Optional.of("The evidence against the primary has not sufficed so far."));
        }
        var back = "%s was healthy again after %s"
                .formatted(
                        events.oldPrimary(), Amounts.duration(incident.outage().seconds()));
        return Optional.of(obstacle.map(why -> "%s %s.".formatted(why, back))
                .orElseGet(() -> back + ", before there were grounds to replace it."));
    }

    private static Optional<String> obstacle(ClusterEvent event, IncidentEvents events) {
        return Optional.ofNullable(
                switch (event) {
                    case FailoverDeferred e -> "Failover was deferred: %s.".formatted(e.reason());
                    case FailoverRefused e -> "Failover was refused: %s.".formatted(e.reason());
                    case LeaderRestartOrdered e ->
                        "A restart in place was preferred, which loses nothing: %s.".formatted(e.reason());
                    case FailoverAbandoned e ->
                        "The failover to %s was aborted: %s.".formatted(e.candidate(), e.reason());
                    case RevocationAbandoned e ->
                        "Detaching the synchronous standbys was aborted: %s.".formatted(e.reason());
                    case FailoverStarted e
                    when events.isOpen() && !e.to().equals(events.oldPrimary()) ->
                        "The failover to %s is in progress.".formatted(e.to());
                    case MajorUpgradeAdvanced e
                    when e.phase().isOffline() -> "The major upgrade chooses the primary: %s.".formatted(e.summary());
                    case RevocationStarted _ when events.isOpen() -> "The synchronous standbys are being detached.";
                    default -> null;
                });
    }

    private static Explanation.Quarantined quarantined(InstanceId instance, QuarantinedWal wal) {
        var contents = wal.contents();
        return new Explanation.Quarantined(
                instance.value(),
                wal.directory(),
                wal.timeline().value(),
                contents.map(found -> found.from().toString()),
                contents.map(found -> found.to().toString()),
                contents.map(QuarantinedWal.Contents::commits),
                contents.stream()
                        .flatMap(found -> found.first().stream())
                        .map(commit -> new Explanation.Transaction(
                                commit.xid(), commit.lsn().toString(), commit.at()))
                        .toList(),
                contents.flatMap(QuarantinedWal.Contents::last).map(QuarantinedWal.Commit::at),
                contents.map(found -> "pg_waldump --path=%s --timeline=%s --start=%s --end=%s"
                        .formatted(shellWord(wal.directory()), wal.timeline(), found.from(), found.to())));
    }

    private static String shellWord(String text) {
        return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    private static List<String> notes(IncidentEvents events, Incident incident) {
        var notes = new ArrayList<String>();
        var old = events.oldPrimary();
        if (events.steps().stream().anyMatch(step -> step.agent().isPresent())) {
            notes.add(
                    "Agents decided while no orchestrator could. Those events bear the deciding agent's clock, and an outage counts from when it first saw the failure.");
        }
        if (!incident.outage().confirmed()) {
            notes.add("Only the contact with the agent of %s was lost. PostgreSQL may have served clients throughout."
                    .formatted(old));
        }
        if (events.kind().isOfSite() && events.before().isStandby()) {
            notes.add(
                    "The outage counts from this cluster's first step. Writes stopped earlier, at the other site, whose journal has that time.");
        }
        var mayHaveDiverged = events.newPrimary().isPresent()
                && UpgradeIncident.lastStart(events).isEmpty()
                && !incident.loss().atMostBytes().equals(Optional.of(0L));
        if (mayHaveDiverged
                && !events.quarantine().containsKey(old)
                && !events.rebuilds().containsKey(old)) {
            notes.add(
                    events.rejoin().isEmpty()
                            ? "%s has not rejoined. Which transactions only it has is known once it has been rewound."
                                    .formatted(old)
                            : "%s rejoined and reported no quarantined WAL: it needed no rewind, was rebuilt, or had an agent of an earlier release."
                                    .formatted(old));
        }
        if (events.isOpen()) {
            notes.add("`matriarch operations %s` lists the commands that are accepted now, and what each would lose."
                    .formatted(events.before().name()));
        }
        return notes;
    }
}
