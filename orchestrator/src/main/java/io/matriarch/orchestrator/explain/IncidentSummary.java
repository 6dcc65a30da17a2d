package io.matriarch.orchestrator.explain;

import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.PolicyDecision;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.TaskKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Sums an incident up: how it ended, and its outage and loss against the bounds that held when it began. */
final class IncidentSummary {

    private IncidentSummary() {}

    static Incident of(IncidentEvents events, Instant now) {
        var settings = events.before().settings();
        var outcome = outcome(events);
        return new Incident(
                events.first().sequence(),
                events.last().sequence(),
                JsonValues.word(events.kind()),
                outcome,
                sentence(events, outcome),
                events.startedAt(),
                Optional.of(events.endOr(now)).filter(_ -> !events.isOpen()),
                events.oldPrimary().value(),
                events.newPrimary().map(InstanceId::value),
                deciders(events),
                events.steps().stream()
                        .filter(step -> step.equals(events.first()) || step.event() instanceof PolicyDecision)
                        .flatMap(step -> step.caller().stream())
                        .findFirst()
                        .map(Attribution::sentence),
                settings.rto().toSeconds(),
                settings.rpoBytes(),
                outage(events, now),
                IncidentLoss.of(events));
    }

    private static String outcome(IncidentEvents events) {
        if (events.isOpen()) {
            return "in-progress";
        }
        if (events.isInterrupted()) {
            return "interrupted";
        }
        if (UpgradeIncident.isRolledBack(events)) {
            return "rolled-back";
        }
        var replaced = events.newPrimary().isPresent();
        var unaborted = events.events(FailoverAbandoned.class).isEmpty();
        return switch (events.kind()) {
            case RESTORE -> unaborted ? "restored" : replaced ? "failed-over" : "aborted";
            case UPGRADE -> replaced ? "failed-over" : UpgradeIncident.isUpgraded(events) ? "upgraded" : "aborted";
            case COMMIT_WAIT, WRITES_REFUSED -> "recovered";
            case SITE_SWITCH ->
                SiteIncident.isSwitched(events) ? "switched-over" : replaced ? "failed-over" : "aborted";
            case SITE_PROMOTION -> "promoted";
            case SITE_FENCE -> "fenced";
            case PROMOTION -> replaced ? "failed-over" : "promoted";
            case SWITCHOVER ->
                !replaced
                        ? "aborted"
                        : unaborted && events.events(SwitchoverAbandoned.class).isEmpty()
                                ? "switched-over"
                                : "failed-over";
            case MANUAL_FAILOVER, ROLLBACK -> replaced ? "failed-over" : "aborted";
            case RESTART ->
                replaced
                        ? "failed-over"
                        : events.last().event() instanceof InstanceTaskFailed ? "aborted" : "restarted";
            case FAILURE ->
                replaced
                        ? "failed-over"
                        : events.events(LeaderRestartOrdered.class).isEmpty() ? "recovered" : "restarted";
        };
    }

    private static String sentence(IncidentEvents events, String outcome) {
        var old = events.oldPrimary();
        var next = events.newPrimary().orElse(old);
        var what = switch (events.kind()) {
            case FAILURE -> "failure of " + old;
            case MANUAL_FAILOVER -> "manual failover from " + old;
            case SWITCHOVER -> "switchover from " + old;
            case RESTART -> "planned restart of " + old;
            case RESTORE -> "point-in-time recovery";
            case UPGRADE -> "major upgrade on " + old;
            case ROLLBACK -> "rollback of the major upgrade";
            case COMMIT_WAIT -> "commits on %s waited for a synchronous standby".formatted(old);
            case WRITES_REFUSED -> "%s refused writes because a disk was almost full".formatted(old);
            case PROMOTION -> "promotion of the standby leader " + old;
            case SITE_SWITCH, SITE_PROMOTION, SITE_FENCE -> SiteIncident.title(events);
        };
        return switch (outcome) {
            case "in-progress" -> what + ", not resolved yet";
            case "interrupted" -> what + ", whose end is not in the journal";
            case "aborted" ->
                events.kind().isOfSite()
                        ? what + " was aborted"
                        : "%s was aborted; %s remains primary".formatted(what, old);
            case "recovered" ->
                events.kind().isWait() ? what : "%s was suspected and recovered; no failover".formatted(old);
            case "restarted" ->
                events.kind() == IncidentEvents.Kind.RESTART
                        ? what
                        : "%s crashed and was restarted in place; no failover".formatted(old);
            case "restored" -> "%s: %s is primary with the restored data".formatted(what, next);
            case "promoted", "upgraded", "fenced" -> what;
            case "rolled-back" ->
                (events.kind() == IncidentEvents.Kind.ROLLBACK ? "%s to %s" : "%s ended in a rollback to %s")
                        .formatted(what, next);
            case "switched-over" -> events.kind().isOfSite() ? what : "%s to %s".formatted(what, next);
            default ->
                switch (events.kind()) {
                    case FAILURE -> "failover from %s to %s".formatted(old, next);
                    case MANUAL_FAILOVER -> "%s to %s".formatted(what, next);
                    case SWITCHOVER,
                            RESTART,
                            RESTORE,
                            PROMOTION,
                            UPGRADE,
                            ROLLBACK,
                            COMMIT_WAIT,
                            WRITES_REFUSED,
                            SITE_SWITCH,
                            SITE_PROMOTION,
                            SITE_FENCE -> "%s ended in a failover to %s".formatted(what, next);
                };
        };
    }

    private static List<String> deciders(IncidentEvents events) {
        var decisions = events.steps().stream()
                .filter(step -> step.event() instanceof PolicyDecision)
                .toList();
        return (decisions.isEmpty() ? List.of(events.first()) : decisions)
                .stream()
                        .map(step -> step.agent().map(InstanceId::value).orElse("orchestrator"))
                        .distinct()
                        .toList();
    }

    private static Incident.Outage outage(IncidentEvents events, Instant now) {
        var start = events.outageStart();
        var length =
                start.map(from -> Duration.between(from, events.endOr(now))).orElse(Duration.ZERO);
        return new Incident.Outage(
                start,
                JsonValues.seconds(length),
                events.steps().stream().map(IncidentStep::event).anyMatch(IncidentSummary::showsAnOutage)
                        || start.isEmpty()
                        || events.kind().isWait(),
                length.compareTo(events.before().settings().rto()) <= 0);
    }

    /** An unreachable agent says nothing about PostgreSQL. */
    private static boolean showsAnOutage(ClusterEvent event) {
        return switch (event) {
            case LeaderSuspected e -> showAnOutage(e.evidence());
            case FailoverDeferred e -> showAnOutage(e.evidence());
            case FailoverRefused e -> showAnOutage(e.evidence());
            case FailoverStarted _,
                    RevocationStarted _,
                    LeaderRestartOrdered _,
                    SwitchoverPrepared _,
                    SwitchoverLeaderStopped _ -> true;
            case MajorUpgradeAdvanced e -> e.phase().isOffline();
            case InstanceTaskStarted e -> e.kind() == TaskKind.RESTART;
            default -> SiteIncident.stopsWrites(event);
        };
    }

    private static boolean showAnOutage(List<Evidence> evidence) {
        var facts = evidence.stream().map(Evidence::fact).toList();
        return facts.stream().noneMatch(Evidence.StandbyReceives.class::isInstance)
                && facts.stream()
                        .anyMatch(fact -> fact instanceof Evidence.PostgresStopped
                                || fact instanceof Evidence.PostgresUnhealthy
                                || fact instanceof Evidence.FencedOverSsh
                                || fact instanceof Evidence.LeaderKeyAbsent);
    }
}
