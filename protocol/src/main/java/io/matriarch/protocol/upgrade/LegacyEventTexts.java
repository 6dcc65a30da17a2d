package io.matriarch.protocol.upgrade;

import java.util.Optional;

/**
 * Reads from the sentence of a stored event what 0.4.0 and earlier recorded in no field. Ask it only where that field is absent. The texts are
 * those releases', and never follow a change of wording. It is no upcaster, because an event has to be written again byte for byte, and
 * because the events that agents keep in etcd pass through none.
 */
public final class LegacyEventTexts {
    private LegacyEventTexts() {}

    /** Stands in for {@code SwitchoverStarted.closedPrimary}. */
    public static boolean closedPrimary(String reason) {
        return reason.contains("no standby can open a new connection to ");
    }

    /** Stands in for {@code Handover.primaryLost}. */
    public static boolean primaryLost(String problem) {
        return problem.startsWith("the primary is unreachable or stopped: ");
    }

    /** Stands in for {@code MajorUpgrade.clonesDiffering}. */
    public static boolean clonesDiffering(String failure) {
        return failure.endsWith(" will be cloned, upgrade again after that");
    }

    /** Stands in for {@code StepResult.mismatchKind}. */
    public static Optional<DataMismatch> mismatchKind(String failure) {
        return failure.startsWith("data directory mismatch: storage format: ")
                ? Optional.of(DataMismatch.FORMAT)
                : Optional.of(DataMismatch.FILES).filter(_ -> failure.startsWith("data directory mismatch: "));
    }
}
