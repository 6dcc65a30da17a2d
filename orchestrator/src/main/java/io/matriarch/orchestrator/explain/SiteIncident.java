package io.matriarch.orchestrator.explain;

import io.matriarch.orchestrator.event.SiteTransition;
import io.matriarch.orchestrator.explain.IncidentEvents.Kind;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import java.util.Optional;

/** One cluster's part in a planned switch of sites, its forced promotion, or its fencing after that of the other site. */
final class SiteIncident {

    private SiteIncident() {}

    static Optional<Kind> begunBy(ClusterEvent event, ClusterState before) {
        return Optional.ofNullable(
                switch (event) {
                    case SiteRoleChanged e
                    when e.record().role() == SiteRole.FENCED && !before.isStandby() -> Kind.SITE_FENCE;
                    // A promotion with a token is part of a running switch, and a record that is read from the hosts
                    // uses no new timeline.
                    case SiteRoleChanged e
                    when e.spentTimeline().isPresent() && before.siteSwitch().isEmpty() -> Kind.SITE_PROMOTION;
                    case SiteSwitchAdvanced e
                    when e.step().phase() == Phase.PROMOTING && e.step().token().isEmpty() -> Kind.SITE_PROMOTION;
                    case SiteSwitchAdvanced e
                    when before.siteSwitch().isEmpty() && e.step().phase() != Phase.REJOINING -> Kind.SITE_SWITCH;
                    default -> null;
                });
    }

    /** From then on the other site takes the writes. */
    static boolean handsOver(ClusterEvent event) {
        return event instanceof SiteSwitchAdvanced e && e.step().phase() == Phase.FOLLOWING;
    }

    static boolean stopsWrites(ClusterEvent event) {
        return switch (event) {
            case SiteRoleChanged e -> e.record().role() == SiteRole.FENCED;
            case SiteSwitchAdvanced e ->
                switch (e.step().phase()) {
                    case STOPPING, DEMOTED, WITHDRAWING, CATCHING_UP, PROMOTING -> true;
                    case CHECKPOINT, FOLLOWING, REJOINING -> false;
                };
            default -> false;
        };
    }

    /** Whether it is the failover by which the primary becomes the standby leader. */
    static boolean isDemotion(ClusterEvent event, IncidentEvents events) {
        return event instanceof FailoverStarted started
                && events.events(SiteRoleChanged.class).stream()
                        .anyMatch(changed -> changed.record().role() != SiteRole.WRITABLE
                                && SiteTransition.follows(changed, started));
    }

    /** Whether the cluster has become the standby site in this incident. */
    static boolean endsWrites(IncidentEvents events) {
        return events.kind() == Kind.SITE_FENCE || handsOver(events.last().event());
    }

    static boolean isSwitched(IncidentEvents events) {
        return endsWrites(events)
                || events.events(SiteSwitchEnded.class).stream().anyMatch(SiteSwitchEnded::succeeded);
    }

    static String title(IncidentEvents events) {
        var before = events.before();
        var peer = SitePair.of(before.settings())
                .map(SitePair::peer)
                .filter(name -> !name.equals(before.name()))
                .map(ClusterName::value)
                .orElse("the other site");
        if (events.kind() == Kind.SITE_SWITCH) {
            return (before.isStandby() ? "site switch from %2$s to %1$s" : "site switch from %s to %s")
                    .formatted(before.name(), peer);
        }
        return (events.kind() == Kind.SITE_FENCE
                        ? "fencing of %s after the promotion of %s"
                        : "forced promotion of %s in place of %s")
                .formatted(before.name(), peer);
    }

    /** Only the other site can count it, when it rejoins. */
    static Incident.Loss forcedLoss(IncidentEvents events) {
        var known = events.events(FailoverStarted.class).stream()
                .flatMap(started -> started.possibleLoss().stream())
                .mapToLong(PossibleLoss::knownBytes)
                .sum();
        return new Incident.Loss(
                Optional.of(known),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(false)
                        .filter(_ -> known > events.before().settings().rpoBytes()),
                events.events(SiteRoleChanged.class).getLast().reason());
    }
}
