package io.matriarch.protocol.internal.condition;

import java.util.stream.Stream;

import java.util.List;
import java.util.Optional;

/**
 * Reads from a sentence what release 0.4.0 recorded in no field. Ask it only where that field is absent. The texts are that release's, and never
 * follow a change of today's wording.
 */
public final class OlderSentences {

    private OlderSentences() {}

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

    /** Stands in for {@code Catalog.laterTablespace}. */
    public static boolean laterTablespace(String obstacle) {
        return obstacle.contains("a tablespace was created after backup");
    }

    /** Stands in for {@code ParameterReport.overridden}. */
    public static List<String> overridden(List<String> altered) {
        return altered.stream()
                .filter(sentence -> sentence.startsWith("ALTER SYSTEM overrides "))
                .map(sentence -> sentence.replaceAll("^ALTER SYSTEM overrides | on this instance$", ""))
                .flatMap(names -> Stream.of(names.split("[, ]+")))
                .toList();
    }
}
