package io.matriarch.orchestrator.explain;

import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.orchestrator.event.Reconfirmation;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.InstanceEvents.DiskStageReached;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Divides an incident into phases, each begun by one of its events. */
final class IncidentPhases {

    private record Mark(Instant at, String name, String description) {}

    private static final String WAIT = "wait";
    private static final String PROMOTE = "promote";
    private static final String DETACH = "detach";
    private static final String DELAY = "for the primary to return within pg_failover_delay";

    private IncidentPhases() {}

    static List<Explanation.Phase> of(IncidentEvents events, Instant now) {
        var start = events.startedAt();
        var end = events.endOr(now);
        var marks = marks(events, end);
        var phases = new ArrayList<Explanation.Phase>();
        for (var i = 0; i < marks.size(); i++) {
            var mark = i + 1 < marks.size() ? named(marks.get(i), marks.get(i + 1)) : marks.get(i);
            var until = i + 1 < marks.size() ? marks.get(i + 1).at() : end;
            if (mark.at().isBefore(until) || marks.size() == 1) {
                phases.add(new Explanation.Phase(
                        mark.name(),
                        mark.description(),
                        JsonValues.seconds(start, mark.at()),
                        JsonValues.seconds(mark.at(), until),
                        events.outageStart()
                                .filter(from -> !mark.at().isBefore(from))
                                .isPresent()));
            }
        }
        return phases;
    }

    /** By time, not by sequence number: an orchestrator records the end of its own attempt when it imports what agents did since. */
    private static List<Mark> marks(IncidentEvents events, Instant end) {
        var all = new ArrayList<Mark>();
        all.add(new Mark(events.startedAt(), "detect", "from the last healthy report until the primary was suspected"));
        events.steps().forEach(step -> begunBy(step, events).ifPresent(all::add));
        events.events(SwitchoverPrepared.class)
                .forEach(prepared -> drainBefore(prepared, events).ifPresent(all::add));
        all.sort(Comparator.comparing(Mark::at));
        var marks = new ArrayList<Mark>();
        for (var mark : all) {
            var repeats = !marks.isEmpty() && marks.getLast().description().equals(mark.description());
            if (!mark.at().isAfter(end) && !repeats) {
                marks.add(mark);
            }
        }
        return marks;
    }

    /** Its length is measured on the host, so it is kept within the incident. */
    private static Optional<Mark> drainBefore(SwitchoverPrepared prepared, IncidentEvents events) {
        return prepared.drain()
                .map(length -> new Mark(
                        Collections.max(List.of(prepared.at().minus(length), events.startedAt())),
                        "drain",
                        "until the transactions on %s had ended or were overdue".formatted(prepared.from())));
    }

    private static Mark checkpoint(SwitchoverStarted started, IncidentEvents events) {
        var isDrainApart = events.events(SwitchoverPrepared.class).stream()
                .anyMatch(prepared -> prepared.drain().isPresent());
        return new Mark(
                started.at(),
                "checkpoint",
                "with %s on %s, which still accepted writes"
                        .formatted(isDrainApart ? "prewarming" : "prewarming and any drain", started.from()));
    }

    /** A wait that ends in a promotion was the fencing of the old primary. */
    private static Mark named(Mark mark, Mark next) {
        if (mark.description().equals(DELAY)) {
            return mark;
        }
        if (mark.name().equals(WAIT) && next.name().equals(PROMOTE)) {
            return new Mark(
                    mark.at(), "fence", "until the old primary could no longer write and the standbys had reported");
        }
        return mark.name().equals(WAIT) && next.name().equals(DETACH)
                ? new Mark(mark.at(), "confirm", "until the evidence against the primary was sufficient")
                : mark;
    }

    private static Optional<Mark> begunBy(IncidentStep step, IncidentEvents events) {
        var at = step.event().at();
        return Optional.ofNullable(
                switch (step.event()) {
                    case FailoverDeferred e when e.code().equals(FailoverDelay.CODE) -> new Mark(at, WAIT, DELAY);
                    case LeaderSuspected _,
                            FailoverDeferred _,
                            FailoverAbandoned _,
                            RevocationAbandoned _,
                            SwitchoverAbandoned _ ->
                        new Mark(at, WAIT, "waiting for the primary to recover or for grounds to replace it");
                    case FailoverRefused _ -> new Mark(at, "refused", "no standby could be promoted");
                    case LeaderRestartOrdered e -> new Mark(at, "restart", "crash recovery on " + e.leader());
                    case InstanceTaskStarted e
                    when step.equals(events.first()) ->
                        new Mark(at, "restart", "shutdown and start of " + e.instance());
                    case RevocationStarted _ ->
                        new Mark(at, DETACH, "until enough synchronous standbys had detached from the old primary");
                    case SiteSwitchAdvanced e ->
                        new Mark(at, JsonValues.word(e.step().phase()), e.summary());
                    case SiteRoleChanged e
                    when SiteIncident.stopsWrites(e) -> new Mark(at, "fence", "until the primary was a standby leader");
                    case FailoverStarted e when SiteIncident.isDemotion(e, events) -> null;
                    case FailoverStarted e
                    when events.kind() == IncidentEvents.Kind.SWITCHOVER && Reconfirmation.isBegunBy(e) ->
                        new Mark(at, "confirm", "until %s went on as primary in a new epoch".formatted(e.to()));
                    case FailoverStarted e
                    when isAborted(e, events) ->
                        new Mark(at, PROMOTE, "attempt to promote %s, which was aborted".formatted(e.to()));
                    case FailoverStarted e ->
                        new Mark(at, PROMOTE, "until %s held the leader key and was primary".formatted(e.to()));
                    case MajorUpgradeAdvanced e
                    when e.phase().isOffline() -> new Mark(at, JsonValues.word(e.phase()), e.summary());
                    case MajorUpgradeAdvanced e
                    when e.primary().isPresent() -> new Mark(at, "first-write", "until a synchronous standby streamed");
                    case InstanceHealthChanged _
                    when step.equals(events.first()) ->
                        new Mark(events.startedAt(), WAIT, "until a synchronous standby streamed");
                    case DiskStageReached _
                    when step.equals(events.first()) ->
                        new Mark(events.startedAt(), WAIT, "until there was free disk space");
                    case PromotionStarted e -> new Mark(at, PROMOTE, "until %s was primary".formatted(e.leader()));
                    case LeaderPromoted e ->
                        new Mark(at, "first-write", "until %s acknowledged a write".formatted(e.leader()));
                    case SwitchoverStarted e -> checkpoint(e, events);
                    case SwitchoverPrepared e ->
                        new Mark(at, "stop", "until %s had shipped its WAL and stopped".formatted(e.from()));
                    case SwitchoverLeaderStopped _ -> new Mark(at, PROMOTE, "until the new primary accepted writes");
                    default -> null;
                });
    }

    private static boolean isAborted(FailoverStarted failover, IncidentEvents events) {
        return events.events(FailoverAbandoned.class).stream()
                .anyMatch(end ->
                        end.epoch().equals(failover.epoch()) && end.candidate().equals(failover.to()));
    }
}
