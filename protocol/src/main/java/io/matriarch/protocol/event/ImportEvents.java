package io.matriarch.protocol.event;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.ImportPlan;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.logical.LinkStep;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The events of an import. In each, {@code link} is the operation that started it. */
public interface ImportEvents {

    /** An import, or its dry run, begins with a check of both sides. */
    record ImportStarted(OperationId operation, ImportPlan plan, Instant at) implements ClusterEvent {}

    /**
     * An import has entered {@code step}.
     *
     * @param records from now on; absent if they stay
     * @param failure why the source is reopened, or the copy removed
     */
    record ImportAdvanced(
            OperationId link,
            OperationId operation,
            LinkStep step,
            String summary,
            List<LinkFinding> findings,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Import.Records> records,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure,
            Instant at)
            implements ClusterEvent {

        public ImportAdvanced {
            findings = List.copyOf(findings);
        }
    }

    /**
     * A command of an import has ended, as {@code summary} says.
     *
     * @param last whether the import has ended with it
     */
    record ImportEnded(
            OperationId link,
            OperationId operation,
            boolean succeeded,
            String summary,
            List<LinkFinding> findings,
            boolean last,
            Instant at)
            implements ClusterEvent {

        public ImportEnded {
            findings = List.copyOf(findings);
        }
    }
}
