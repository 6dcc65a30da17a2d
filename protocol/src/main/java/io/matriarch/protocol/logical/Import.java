package io.matriarch.protocol.logical;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The import of one database, from its check until its link is removed.
 *
 * @param operation the one that started it, or the command that followed
 * @param serial counts its steps, so that no answer is taken for that of a later one
 * @param failure why the source is being reopened, or the copy removed
 */
public record Import(
        OperationId id,
        OperationId operation,
        ImportPlan plan,
        LinkStep step,
        long serial,
        Instant since,
        Records records,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure) {

    /**
     * What is recorded before either side is changed.
     *
     * @param openTarget the SQL that gives the target its grants and settings back
     * @param kept the objects that the empty target had; an abort drops all others
     * @param reopenSource the same SQL for the source; empty while that is open
     * @param ignoredRoles those whose sessions a switch leaves alone
     * @param maxPause how long the source may be closed before the target opens
     */
    @Withers
    public record Records(
            List<String> openTarget,
            List<String> kept,
            List<String> reopenSource,
            List<String> ignoredRoles,
            Duration maxPause)
            implements ImportRecordsBuilder.With {

        public static final Records NONE = new Records(List.of(), List.of(), List.of(), List.of(), Duration.ZERO);

        public Records {
            openTarget = List.copyOf(openTarget);
            kept = List.copyOf(kept);
            reopenSource = List.copyOf(reopenSource);
            ignoredRoles = List.copyOf(ignoredRoles);
        }
    }

    public String database() {
        return plan.source().database();
    }
}
