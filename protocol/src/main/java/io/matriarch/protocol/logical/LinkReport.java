package io.matriarch.protocol.logical;

import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.value.Withers;
import java.util.List;
import java.util.Optional;

/**
 * A link as its agent sees it.
 *
 * @param result of the step of {@code request}, once that has ended
 */
public record LinkReport(OperationId link, String request, Optional<Result> result, Status status) {

    /** The source's owners choose the names that a text quotes. */
    private static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }

    /**
     * How a step has ended.
     *
     * @param summary what it has done, or why it has failed
     * @param records what has to be in the journal before the next step
     */
    public record Result(
            boolean succeeded, String summary, List<LinkFinding> findings, Optional<Import.Records> records) {

        public Result {
            summary = printable(summary);
            findings = List.copyOf(findings);
        }

        public static Result done(String summary) {
            return new Result(true, summary, List.of(), Optional.empty());
        }

        public static Result failed(String why) {
            return new Result(false, why, List.of(), Optional.empty());
        }
    }

    /**
     * @param activity what the step is doing; empty between steps
     * @param tablesDone of those that are being copied or compared
     * @param bytes the size of the source database
     * @param bytesCopied the size of the target database
     * @param lagBytes of the source's WAL, which the target has not applied
     * @param retainedBytes of WAL that the slot keeps at the source
     * @param compared whether a valid comparison exists
     * @param trouble what keeps it from going on, and may pass
     * @param broken why the target can no longer be trusted to have all of the source
     */
    @Withers
    public record Status(
            String activity,
            int tables,
            int tablesDone,
            long bytes,
            long bytesCopied,
            Optional<Long> lagBytes,
            Optional<Long> retainedBytes,
            boolean compared,
            Optional<String> trouble,
            Optional<String> broken)
            implements LinkReportStatusBuilder.With {

        public Status {
            trouble = trouble.map(LinkReport::printable);
            broken = broken.map(LinkReport::printable);
        }

        public static final Status NONE = new Status(
                "", 0, 0, 0, 0, Optional.empty(), Optional.empty(), false, Optional.empty(), Optional.empty());
    }
}
