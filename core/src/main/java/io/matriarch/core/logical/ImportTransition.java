package io.matriarch.core.logical;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.event.ImportEvents.ImportEnded;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Makes the events of one import. */
record ImportTransition(Import imported, OperationId operation, Instant now) {

    ClusterEvent next(LinkStep step, String summary) {
        return advanced(step, summary, List.of(), Optional.empty(), Optional.empty());
    }

    ClusterEvent next(LinkStep step, String summary, Import.Records records) {
        return advanced(step, summary, List.of(), Optional.of(records), Optional.empty());
    }

    ClusterEvent next(LinkStep step, String summary, LinkReport.Result before) {
        return advanced(step, summary, before.findings(), before.records(), Optional.empty());
    }

    ClusterEvent failing(LinkStep step, String summary, String why) {
        return advanced(step, summary + ": " + why, List.of(), Optional.empty(), Optional.of(why));
    }

    /** Ends the command. The source is open. */
    List<ClusterEvent> following(boolean succeeded, String summary) {
        return List.of(
                next(LinkStep.FOLLOW, "following the source", imported.records().withReopenSource(List.of())),
                ended(succeeded, summary, List.of(), false));
    }

    /** Ends the command. The target is open. */
    List<ClusterEvent> switched(boolean succeeded, String summary) {
        return List.of(
                next(LinkStep.SWITCHED, "the source stays closed, and keeps the slot until `import finish`"),
                ended(succeeded, summary, List.of(), false));
    }

    /** Ends the import. */
    List<ClusterEvent> last(boolean succeeded, String summary, List<LinkFinding> findings) {
        return List.of(ended(succeeded, summary, findings, true));
    }

    private ClusterEvent advanced(
            LinkStep step,
            String summary,
            List<LinkFinding> findings,
            Optional<Import.Records> records,
            Optional<String> failure) {
        return new ImportAdvanced(imported.id(), operation, step, about(summary), findings, records, failure, now);
    }

    private ClusterEvent ended(boolean succeeded, String summary, List<LinkFinding> findings, boolean last) {
        return new ImportEnded(imported.id(), operation, succeeded, about(summary), findings, last, now);
    }

    private String about(String summary) {
        return "import of %s: %s".formatted(imported.database(), summary);
    }
}
