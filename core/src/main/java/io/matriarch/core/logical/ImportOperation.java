package io.matriarch.core.logical;

import io.matriarch.core.decision.Absence;
import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Exit;
import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The import of one database, with the command that runs on it. */
public record ImportOperation(DecisionContext context, Import imported) implements Operation {

    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(5);

    /** For the checks that the agent makes before it closes the source. */
    private static final Duration BEFORE_FENCE = Duration.ofSeconds(30);

    private static final Duration SHORT = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofDays(7);

    public static Stream<ImportOperation> in(DecisionContext context) {
        return context.state().runningImports().stream().map(one -> new ImportOperation(context, one));
    }

    @Override
    public OperationId id() {
        return imported.operation();
    }

    @Override
    public String kind() {
        return "import";
    }

    @Override
    public String title() {
        return "the import of " + imported.database();
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.IMPORT;
    }

    @Override
    public boolean isIdle() {
        return imported.step() == LinkStep.FOLLOW || imported.step() == LinkStep.SWITCHED;
    }

    /** The primary. Any member can reopen the source, so that this does not wait for a failover. */
    Optional<InstanceId> host() {
        var primary = context.state().leader().map(Leadership::instance);
        return imported.step() == LinkStep.REOPEN
                ? Stream.concat(primary.stream(), context.members(_ -> true).stream())
                        .filter(id -> context.observed().node(id).isAttached())
                        .findFirst()
                : primary;
    }

    LinkOrder order() {
        return new LinkOrder.OfImport(imported, Optional.empty());
    }

    /** Empty while its agent is silent. */
    public Optional<LinkReport.Status> status() {
        return report().map(LinkReport::status);
    }

    Optional<LinkReport.Result> result() {
        return report().filter(report -> report.request().equals(order().request()))
                .flatMap(LinkReport::result);
    }

    private Optional<LinkReport> report() {
        return host().flatMap(id -> context.observed().link(imported.id(), id, context.now()));
    }

    @Override
    public Progress progress() {
        return switch (imported.step()) {
            case CHECK -> ending("checking", "the check of both databases", CHECK_TIMEOUT, "it is refused");
            case COPY -> lasting("copying", work(), LONG);
            case FOLLOW -> lasting("following", "an operator to run `matriarch import switch`", LONG);
            case VERIFY -> lasting("verifying", work(), LONG);
            case PREPARE -> lasting("preparing", work(), LONG);
            case FENCE ->
                ending(
                        "switching",
                        "the last writes of the source",
                        imported.records().maxPause().plus(BEFORE_FENCE),
                        "the source is reopened");
            case OPEN -> lasting("opening", "the primary to open the database", SHORT);
            case REOPEN -> lasting("reopening", "the source to be reopened", SHORT);
            case SWITCHED -> lasting("switched", "an operator to run `matriarch import finish`", Duration.ofDays(1));
            case FINISH, CLEAN, ABORT -> lasting("cleaning-up", "the link to be removed", SHORT);
        };
    }

    private String work() {
        return status().filter(status -> !status.activity().isEmpty())
                .map(status -> "%s (%d of %d tables%s)"
                        .formatted(
                                status.activity(),
                                status.tablesDone(),
                                status.tables(),
                                imported.step() == LinkStep.COPY
                                        ? ", %s of about %s"
                                                .formatted(
                                                        Amounts.bytes(status.bytesCopied()),
                                                        Amounts.bytes(status.bytes()))
                                        : status.lagBytes()
                                                .map(lag -> ", lag " + Amounts.bytes(lag))
                                                .orElse("")))
                .orElse("the primary's agent");
    }

    private Progress ending(String phase, String waitsFor, Duration limit, String then) {
        return new Progress(phase, imported.since(), waitsFor, context.deadline(imported.since(), limit), then);
    }

    private Progress lasting(String phase, String waitsFor, Duration expected) {
        return ending(phase, waitsFor, expected, Progress.OVERDUE);
    }

    /** The steps that cannot fail are repeated until they succeed. */
    @Override
    public Optional<String> blockedBy() {
        return switch (imported.step()) {
            case OPEN, REOPEN, CLEAN, ABORT ->
                status().flatMap(LinkReport.Status::trouble)
                        .filter(_ -> isDue(context.now()))
                        .map(why -> why + "; " + leftAtSource())
                        .or(() -> Absence.ofPrimary(context));
            case CHECK, COPY, VERIFY, PREPARE, FINISH -> Absence.ofPrimary(context);
            case FOLLOW, FENCE, SWITCHED -> Optional.empty();
        };
    }

    private String leftAtSource() {
        var name = LinkOrder.nameOf(imported.id());
        var reopen = imported.step() == LinkStep.CLEAN
                ? List.<String>of()
                : imported.records().reopenSource();
        return "%s may still have the slot and the publication %s%s"
                .formatted(
                        imported.plan().source().server(),
                        name,
                        reopen.isEmpty() ? "" : ", and be closed; this reopens it: " + String.join("; ", reopen));
    }

    /** During a comparison or a switch it ends only that command, so that no copy is lost by mistake. */
    @Override
    public Optional<Ending> abort() {
        var why = Ending.BY_OPERATOR;
        return Optional.ofNullable(
                switch (imported.step()) {
                    case CHECK -> new Ending(Optional.empty(), move().last(false, why, List.of()), Ending.NOTHING);
                    case COPY, FOLLOW -> removing();
                    case VERIFY, PREPARE ->
                        new Ending(
                                Optional.empty(),
                                move().following(false, why),
                                "nothing; the import goes on following its source");
                    case FENCE ->
                        Ending.through(
                                id(),
                                List.of(move().failing(LinkStep.REOPEN, "reopening the source", why)),
                                "nothing; the source is reopened, and the import goes on following it");
                    case SWITCHED, FINISH ->
                        Ending.through(
                                id(),
                                List.of(move().next(LinkStep.CLEAN, "removing the slot and the publication")),
                                "whatever was written to the source after the switch; the target stays as it is");
                    case OPEN, REOPEN, CLEAN, ABORT -> null;
                });
    }

    private Ending removing() {
        return Ending.through(
                id(),
                List.of(move().failing(LinkStep.ABORT, "removing the copy", Ending.BY_OPERATOR)),
                "the copy: database %s is emptied again; the source keeps its data".formatted(imported.database()));
    }

    /** Gives up on a source or a primary that does not come back. */
    @Override
    public Optional<Ending> force() {
        return switch (imported.step()) {
            case REOPEN -> Optional.of(removing());
            case OPEN, CLEAN, ABORT -> {
                var left = leftAtSource()
                        + (context.primaryServes() && imported.step() != LinkStep.OPEN
                                ? ""
                                : "; the target may be closed, and have the subscription and the role of that name");
                yield Optional.of(new Ending(
                                Optional.empty(),
                                move().last(false, "an operator ended it; " + left, List.of()),
                                "the cleanup: " + left))
                        .filter(_ -> isDue(context.now()));
            }
            case CHECK, COPY, FOLLOW, VERIFY, PREPARE, FENCE, SWITCHED, FINISH -> Optional.empty();
        };
    }

    @Override
    public List<Exit> otherExits() {
        return List.of(new Exit(
                new ClusterCommand.ImportDatabase(new ImportRequest.Finish(Optional.of(imported.database()))),
                "matriarch import finish %s --database '%s'"
                        .formatted(context.state().name(), imported.database().replace("'", "'\\''")),
                Ending.NOTHING));
    }

    ImportTransition move() {
        return new ImportTransition(imported, id(), context.now());
    }
}
