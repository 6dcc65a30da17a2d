package io.matriarch.orchestrator.explain;

import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.util.Optional;

/** What a major upgrade or its rollback has done during an incident, whatever began that. */
final class UpgradeIncident {

    private UpgradeIncident() {}

    /** The last order to start a primary on either version. */
    static Optional<MajorUpgradeAdvanced> lastStart(IncidentEvents events) {
        return events.events(MajorUpgradeAdvanced.class).reversed().stream()
                .filter(step -> step.phase().isOffline() && step.primary().isPresent())
                .findFirst();
    }

    static boolean isUpgraded(IncidentEvents events) {
        return lastStart(events)
                .filter(start -> start.phase() == UpgradePhase.STARTING)
                .isPresent();
    }

    static boolean isRolledBack(IncidentEvents events) {
        return lastStart(events)
                        .filter(start -> start.phase() == UpgradePhase.RESTARTING)
                        .isPresent()
                && events.events(MajorUpgradeAdvanced.class).stream()
                        .anyMatch(step -> step.phase() == UpgradePhase.ROLLING_BACK);
    }

    private static boolean hasCaughtUp(IncidentEvents events) {
        return events.events(MajorUpgradeAdvanced.class).stream()
                .anyMatch(step -> step.orders().containsValue(UpgradeStep.OPEN));
    }

    /**
     * The loss of a rollback: an operator has accepted it, but the commits were acknowledged. A rollback by an earlier
     * release states no amount.
     */
    static Optional<Incident.Loss> loss(IncidentEvents events) {
        return lastStart(events)
                .flatMap(MajorUpgradeAdvanced::failure)
                .or(() -> Optional.of("all writes since the upgrade")
                        .filter(_ -> isRolledBack(events) && !hasCaughtUp(events)))
                .map(text -> new Incident.Loss(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(false),
                        text));
    }
}
