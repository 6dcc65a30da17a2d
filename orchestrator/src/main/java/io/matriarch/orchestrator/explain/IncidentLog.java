package io.matriarch.orchestrator.explain;

import io.matriarch.core.recovery.TimelineLog;
import io.matriarch.core.text.Amounts;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildRefused;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SettledDecisions;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The incidents of one cluster, folded from its events. It can be fed more events later. Not thread-safe. */
public final class IncidentLog {

    /** Older ones are forgotten, and {@link #sla} begins after them. */
    private static final int MOST_INCIDENTS = 5_000;

    private final List<IncidentEvents> incidents = new ArrayList<>();
    private final SortedMap<InstanceId, IncidentEvents> keeping = new TreeMap<>();
    private final OperationRequests requests = new OperationRequests();
    private ClusterState state;
    private long sequence;
    private TimelineLog timelines = TimelineLog.NONE;
    private Optional<Instant> managedSince = Optional.empty();
    private Optional<Instant> removedAt = Optional.empty();
    private Optional<InstanceId> importedFrom = Optional.empty();
    private int toImport;

    public IncidentLog(ClusterName cluster) {
        state = ClusterState.unknown(cluster);
    }

    /** The number of the last event that was added; 0 before the first. */
    public long sequence() {
        return sequence;
    }

    /** The commands that have started the operations that run. */
    public Map<OperationId, OperationRequests.Request> requests() {
        return requests.all();
    }

    /** Which timeline was live when. */
    public TimelineLog timelines() {
        return timelines;
    }

    /** Adds the next event of the journal. */
    public void add(EventLog.Entry entry) {
        var event = entry.event();
        sequence = entry.sequence();
        var step =
                new IncidentStep(sequence, event, toImport > 0 ? importedFrom : Optional.empty(), entry.attribution());
        toImport = Math.max(0, toImport - 1);
        if (event instanceof AgentDecisionsImported imported) {
            importedFrom = Optional.of(imported.decider());
            toImport = imported.events();
        }
        if (SettledDecisions.include(state, event)
                && open().filter(incident -> !incident.kind().isWait()).isEmpty()) {
            return;
        }
        var before = state;
        state = state.evolve(event);
        noteLifecycle(event);
        timelines = timelines.after(before, event, state);
        requests.add(entry, before, state);
        // The failure or the operation that follows a wait is an incident of its own.
        open().filter(incident -> incident.kind().isWait()
                        && IncidentEvents.Kind.begunBy(event, before).isPresent())
                .ifPresent(incident -> incident.endAt(event.at()));
        if (open().isEmpty() && before.leader().isPresent()) {
            IncidentEvents.Kind.begunBy(event, before)
                    .ifPresent(kind -> incidents.add(new IncidentEvents(kind, before)));
        }
        if (incidents.size() > MOST_INCIDENTS) {
            var forgotten = incidents.removeFirst().endOr(event.at());
            managedSince = managedSince.map(since -> Collections.max(List.of(since, forgotten)));
        }
        SiteIncident.begunBy(event, before).ifPresent(kind -> open().ifPresent(incident -> incident.turnsInto(kind)));
        open().ifPresent(incident -> incident.add(step, state));
        if (event instanceof InstanceJoined joined) {
            noteRejoin(step, joined);
            recovered(joined.instance());
        } else if (event instanceof InstanceRebuildStarted started) {
            noteRebuild(started.instance(), started.rebuild());
        } else if (event instanceof InstanceRebuildRefused refused) {
            noteRebuild(refused.instance(), refused.rebuild());
        } else if (event instanceof FailoverCompleted completed) {
            recovered(completed.leader());
        } else if (event instanceof SiteSwitchEnded ended && ended.succeeded()) {
            endOfWrites().ifPresent(incident -> incident.rejoined(step));
        }
    }

    /** The incident since which this cluster is the standby site. */
    private Optional<IncidentEvents> endOfWrites() {
        return incidents.reversed().stream()
                .takeWhile(incident ->
                        state.isStandby() && !incident.first().event().at().isBefore(managedSince.orElse(Instant.MIN)))
                .filter(SiteIncident::endsWrites)
                .findFirst();
    }

    /**
     * That incident, if it discarded WAL of {@code timeline}. A site that was cut off may have written on several
     * timelines.
     */
    private Optional<IncidentEvents> endOfWrites(Timeline timeline) {
        return endOfWrites()
                .filter(incident -> incident.kind() == IncidentEvents.Kind.SITE_FENCE
                        ? timeline.compareTo(incident.written()) <= 0
                        : timeline.equals(incident.written()));
    }

    /** Discarded WAL belongs to the incident that ended its timeline. What a primary has lost of its own timeline belongs to the last one. */
    private void noteRebuild(InstanceId instance, Rebuild rebuild) {
        var ofSite = rebuild.wal()
                .map(wal -> endOfWrites(wal.timeline()))
                .orElseGet(() -> endOfWrites()
                        .filter(incident -> incident.kind() == IncidentEvents.Kind.SITE_FENCE
                                && incident.rejoin().isEmpty()));
        if (ofSite.isPresent()) {
            ofSite.get().rebuilt(instance, rebuild);
            return;
        }
        var since = managedSince.orElse(Instant.MIN);
        rebuild.wal()
                .flatMap(wal -> incidents.reversed().stream()
                        .takeWhile(incident -> !incident.first().event().at().isBefore(since))
                        .filter(incident -> incident.before().system().equals(state.system()))
                        .filter(incident -> incident.ends(wal.timeline()))
                        .findFirst()
                        .or(() -> last().filter(incident -> wal.beyondDecision()
                                && !incident.first().event().at().isBefore(since))))
                .map(incident -> keeping.getOrDefault(instance, incident))
                .ifPresent(incident -> {
                    incident.rebuilt(instance, rebuild);
                    if (rebuild.method() == Rebuild.Method.KEEP) {
                        keeping.put(instance, incident);
                    }
                });
    }

    private void recovered(InstanceId instance) {
        Optional.ofNullable(keeping.remove(instance)).ifPresent(incident -> incident.recovered(instance));
    }

    private void noteLifecycle(ClusterEvent event) {
        if (event instanceof ClusterRegistered) {
            managedSince = Optional.empty();
            removedAt = Optional.empty();
        } else if (event instanceof ClusterRemovalStarted && removedAt.isEmpty()) {
            removedAt = Optional.of(event.at());
        } else if (managedSince.isEmpty() && state.leader().isPresent()) {
            managedSince = Optional.of(event.at());
        }
    }

    /** An instance may stay away during later incidents. Its WAL belongs to the one that ended its timeline. */
    private void noteRejoin(IncidentStep step, InstanceJoined joined) {
        var since = managedSince.orElse(Instant.MIN);
        var replaced = incidents.reversed().stream()
                .takeWhile(incident -> !incident.first().event().at().isBefore(since))
                .filter(incident -> incident.newPrimary().isPresent())
                .toList();
        replaced.stream()
                .filter(incident -> incident.oldPrimary().equals(joined.instance()))
                .findFirst()
                .ifPresent(incident -> incident.rejoined(step));
        joined.quarantined()
                .ifPresent(wal -> endOfWrites(wal.timeline())
                        .or(() -> replaced.stream()
                                .filter(incident -> incident.leader().timeline().compareTo(wal.timeline()) <= 0)
                                .findFirst())
                        .ifPresent(incident -> incident.quarantined(joined.instance(), wal)));
    }

    private Optional<IncidentEvents> open() {
        return last().filter(IncidentEvents::isOpen);
    }

    private Optional<IncidentEvents> last() {
        return incidents.isEmpty() ? Optional.empty() : Optional.of(incidents.getLast());
    }

    /** The incidents that overlap the period, oldest first. One that is in progress lasts until {@code now}. */
    public List<Incident> between(Instant since, Instant until, Instant now) {
        return incidents.stream()
                .filter(incident -> !incident.endOr(now).isBefore(since)
                        && !incident.startedAt().isAfter(until))
                .map(incident -> IncidentSummary.of(incident, now))
                .toList();
    }

    /** Availability in the part of that period in which the cluster had been bootstrapped and was not removed. */
    public Sla sla(Instant since, Instant until, Instant now) {
        var end = Collections.min(List.of(until, now, removedAt.orElse(now)));
        var start = Collections.min(List.of(end, Collections.max(List.of(since, managedSince.orElse(end)))));
        return Sla.of(state, start, end, start.isBefore(end) ? between(start, end, now) : List.of());
    }

    /** The last incident. */
    public Explanation explainLast(Instant now, Optional<Overrides> whatIf) {
        return explain(last(), List.of(), now, whatIf);
    }

    /** The incident to which that event belongs; empty if it belongs to none. */
    public Optional<Explanation> explainEvent(long event, Instant now, Optional<Overrides> whatIf) {
        return incidents.stream()
                .filter(incident -> incident.contains(event))
                .findFirst()
                .map(incident -> explain(Optional.of(incident), List.of(), now, whatIf));
    }

    /** The incident that was in progress at {@code time}, or else the nearest. */
    public Explanation explainAt(Instant time, Instant now, Optional<Overrides> whatIf) {
        var nearest = incidents.stream().min(Comparator.comparing(incident -> incident.distanceTo(time, now)));
        var notes = nearest.filter(incident -> incident.distanceTo(time, now).isPositive())
                .map(incident ->
                        "No incident was in progress at %s: the journal has no suspicion of the primary then, so there was no failover. This is the nearest, %s %s."
                                .formatted(
                                        time,
                                        Amounts.duration(incident.distanceTo(time, now)),
                                        time.isBefore(incident.startedAt()) ? "later" : "earlier"));
        return explain(nearest, notes.stream().toList(), now, whatIf);
    }

    private Explanation explain(
            Optional<IncidentEvents> incident, List<String> notes, Instant now, Optional<Overrides> whatIf) {
        return incident.map(found -> IncidentDetails.of(found, notes, now, whatIf))
                .orElseGet(() -> IncidentDetails.ofNone(state));
    }
}
