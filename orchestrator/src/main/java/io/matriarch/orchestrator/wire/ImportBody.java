package io.matriarch.orchestrator.wire;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.logical.ImportOperation;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The import of one database. Its figures are absent while the primary's agent does not report.
 *
 * @param id of the operation that started it
 * @param operation of the command that runs on it, or ran last
 * @param source its host and port
 * @param phase {@code following} is the one from which it can be switched
 * @param tablesDone of those that are being copied or compared
 * @param sourceBytes the size of the database at the source
 * @param targetBytes its size in this cluster
 * @param lagBytes of the source's WAL, which is not applied yet
 * @param retainedBytes of WAL that the slot keeps at the source
 * @param compared whether a valid comparison exists
 * @param trouble what holds it up, and may pass
 * @param broken what blocks a switch
 */
@Schema("Import")
public record ImportBody(
        String id,
        String operation,
        String database,
        String source,

        @OneOf({
            "checking",
            "copying",
            "following",
            "verifying",
            "preparing",
            "switching",
            "opening",
            "reopening",
            "switched",
            "cleaning-up"
        })
        String phase,

        Instant since,
        String waitsFor,
        Optional<Integer> tables,
        Optional<Integer> tablesDone,
        Optional<Long> sourceBytes,
        Optional<Long> targetBytes,
        Optional<Long> lagBytes,
        Optional<Long> retainedBytes,
        boolean compared,
        Optional<String> trouble,
        Optional<String> broken) {

    public static List<ImportBody> all(DecisionContext context) {
        return ImportOperation.in(context).map(ImportBody::of).toList();
    }

    private static ImportBody of(ImportOperation operation) {
        var imported = operation.imported();
        var progress = operation.progress();
        var status = operation.status();
        var known = status.filter(figures -> figures.tables() > 0 || figures.bytes() > 0);
        var isCounting = status.filter(figures -> !figures.activity().isEmpty()).isPresent();
        return new ImportBody(
                imported.id().value(),
                operation.id().value(),
                imported.database(),
                imported.plan().source().server(),
                progress.phase(),
                progress.since(),
                progress.waitsFor(),
                known.map(LinkReport.Status::tables),
                known.map(figures -> isCounting ? figures.tablesDone() : figures.tables()),
                known.map(LinkReport.Status::bytes),
                known.map(LinkReport.Status::bytesCopied),
                status.flatMap(LinkReport.Status::lagBytes).filter(_ -> imported.step() != LinkStep.SWITCHED),
                status.flatMap(LinkReport.Status::retainedBytes),
                status.filter(LinkReport.Status::compared).isPresent(),
                status.flatMap(LinkReport.Status::trouble),
                status.flatMap(LinkReport.Status::broken));
    }
}
