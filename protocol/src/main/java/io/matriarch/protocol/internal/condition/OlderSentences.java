package io.matriarch.protocol.internal.condition;

import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.internal.ClosedPrimary;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads from a sentence what release 0.4.0 recorded in no field. Ask it only where that field is absent. The texts are that release's, and never
 * follow a change of today's wording.
 */
public final class OlderSentences {

    private static final Pattern CLOSED =
            Pattern.compile("cannot open a new connection to the primary ([^ ;]+)(?:; it can to (.+))?");
    private static final Pattern BROKEN_PROXY =
            Pattern.compile("(haproxy|pgbouncer|pgbouncer-leader):? (?!is not installed)");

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

    /** The condition that an entry of {@link AgentReport#troubles} from an agent up to 0.4.0 stands for. */
    public static Condition condition(String trouble) {
        var closed = CLOSED.matcher(trouble);
        var proxy = BROKEN_PROXY.matcher(trouble);
        if (trouble.equals(AgentReport.HANDS_OFF)) {
            return Condition.of(Condition.Code.HANDS_OFF, trouble);
        } else if (trouble.startsWith(AgentReport.ADVICE)) {
            return Condition.of(Condition.Code.ADVICE, trouble.substring(AgentReport.ADVICE.length()));
        } else if (closed.matches()) {
            return Condition.of(Condition.Code.PRIMARY_CLOSED, trouble)
                    .with(ClosedPrimary.PRIMARY, closed.group(1))
                    .with(ClosedPrimary.REACHED, Objects.requireNonNullElse(closed.group(2), ""));
        }
        return proxy.lookingAt()
                ? Condition.about(Condition.Code.SIDECAR_FAILING, proxy.group(1), trouble)
                : Condition.of(Condition.Code.OTHER, trouble);
    }

    /** Stands in for {@code Shortfall.object}. */
    public static boolean isAbout(String shortfall, String object) {
        return shortfall.startsWith(object + ": ");
    }

    /** Stands in for the {@code conditions} of a row from an older server. */
    public static boolean confirmsHandsOff(String note) {
        return note.contains(AgentReport.HANDS_OFF);
    }
}
