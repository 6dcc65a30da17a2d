package io.matriarch.core.logical;

import static io.matriarch.core.testing.ModelLinks.ABORT;
import static io.matriarch.core.testing.ModelLinks.FINISH;
import static io.matriarch.core.testing.ModelLinks.START;
import static io.matriarch.core.testing.ModelLinks.SWITCH;
import static io.matriarch.core.testing.ModelLinks.VERIFY;
import static io.matriarch.core.testing.ModelLinks.failingIn;
import static io.matriarch.core.testing.ModelLinks.hangingIn;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.testing.ModelLinks;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ImportEvents.ImportAdvanced;
import io.matriarch.protocol.event.ImportEvents.ImportEnded;
import io.matriarch.protocol.logical.Import;
import io.matriarch.protocol.logical.ImportRequest;
import io.matriarch.protocol.logical.LinkFinding;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ImportProgressTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ClusterCommand FORCE = new ClusterCommand.Abort(Optional.of("import"), true);

    private final ModelCluster cluster = ModelCluster.managed(true);

    /** The length of the journal when the last call of {@link #reach} returned. */
    private int reached;

    /** Takes the shortest way to the first moment of {@code step}. */
    private ModelCluster reach(LinkStep step) {
        switch (step) {
            case CHECK, COPY, FOLLOW -> cluster.commanded(START);
            case VERIFY -> reach(LinkStep.FOLLOW).commanded(VERIFY);
            case PREPARE, FENCE, OPEN, SWITCHED -> reach(LinkStep.FOLLOW).commanded(SWITCH);
            case REOPEN -> reach(LinkStep.FENCE).commanded(ABORT);
            case FINISH -> reach(LinkStep.SWITCHED).commanded(FINISH);
            case CLEAN -> reach(LinkStep.SWITCHED).commanded(ABORT);
            case ABORT -> reach(LinkStep.FOLLOW).commanded(ABORT);
        }
        assertThat(imported().step() == step
                        || cluster.runUntil(MINUTE, () -> imported().step() == step))
                .isTrue();
        reached = cluster.journal().size();
        return cluster;
    }

    private Import imported() {
        return cluster.state().runningImports().getFirst();
    }

    /** The steps and the ends of commands since then. */
    private String story() {
        return cluster.journal().stream()
                .skip(reached)
                .flatMap(event -> switch (event) {
                    case ImportAdvanced e -> Stream.of(e.step().name());
                    case ImportEnded e -> Stream.of((e.succeeded() ? "ok" : "failed") + (e.last() ? " gone" : ""));
                    default -> Stream.empty();
                })
                .collect(Collectors.joining(" "));
    }

    private ImportEnded end() {
        return cluster.journal().reversed().stream()
                .filter(ImportEnded.class::isInstance)
                .map(ImportEnded.class::cast)
                .findFirst()
                .orElseThrow();
    }

    private String refusalOf(ClusterCommand command) {
        var decision = cluster.send(command);
        assertThat(decision).isInstanceOf(Decision.Refused.class);
        return ((Decision.Refused) decision).refusal().sentence();
    }

    @ParameterizedTest
    @CsvSource({
        "CHECK, COPY FOLLOW ok",
        "VERIFY, FOLLOW ok",
        "PREPARE, FENCE OPEN SWITCHED ok",
        "REOPEN, FOLLOW failed",
        "FINISH, ok gone",
        "CLEAN, ok gone",
        "ABORT, failed gone",
        "FOLLOW, ''",
        "SWITCHED, ''"
    })
    void aStepThatSucceedsLeadsToTheNext(LinkStep step, String story) {
        reach(step).runFor(MINUTE);

        assertThat(story()).isEqualTo(story);
    }

    @ParameterizedTest
    @CsvSource({
        "CHECK, failed gone",
        "COPY, ABORT failed gone",
        "VERIFY, FOLLOW failed",
        "PREPARE, FOLLOW failed",
        "FENCE, REOPEN FOLLOW failed",
        "OPEN, REOPEN FOLLOW failed",
        "FINISH, SWITCHED failed"
    })
    void aStepThatFailsIsUndone(LinkStep step, String story) {
        reach(step).linking(failingIn(step)).runFor(MINUTE);

        assertThat(story()).isEqualTo(story);
        assertThat(end().summary()).contains("import of shop", "injected");
    }

    @ParameterizedTest
    @CsvSource({
        "CHECK, failed gone",
        "COPY, ABORT failed gone",
        "FOLLOW, ABORT failed gone",
        "VERIFY, FOLLOW failed",
        "PREPARE, FOLLOW failed",
        "FENCE, REOPEN FOLLOW failed",
        "SWITCHED, CLEAN ok gone",
        "FINISH, CLEAN ok gone"
    })
    void anAbortEndsTheCommandThatRunsOrElseTheImport(LinkStep step, String story) {
        reach(step).commanded(ABORT).runFor(MINUTE);

        assertThat(story()).isEqualTo(story);
    }

    @ParameterizedTest
    @CsvSource({
        "CHECK, COPY FOLLOW ok",
        "COPY, FOLLOW ok",
        "FOLLOW, ''",
        "VERIFY, FOLLOW ok",
        "PREPARE, FENCE OPEN SWITCHED ok",
        "FENCE, REOPEN FOLLOW failed",
        "OPEN, SWITCHED ok",
        "REOPEN, FOLLOW failed",
        "SWITCHED, ''",
        "FINISH, ok gone",
        "ABORT, failed gone"
    })
    void theNextPrimaryGoesOnUnlessTheSwitchWasUndecided(LinkStep step, String story) {
        reach(step).lose(1).runFor(MINUTE.multipliedBy(2));

        assertThat(cluster.state().isLedBy(instance(1))).isFalse();
        assertThat(story()).isEqualTo(story);
    }

    @Test
    void aStandbyReopensTheSourceWithoutAFailover() {
        reach(LinkStep.FENCE).commanded(new ClusterCommand.Pause()).lose(1).runFor(Duration.ofSeconds(4));

        assertThat(cluster.state().isLedBy(instance(1))).isTrue();
        assertThat(end().summary()).contains("the source is open again: the primary was lost");
    }

    @ParameterizedTest
    @CsvSource({"CHECK, 300, failed gone", "FENCE, 40, REOPEN FOLLOW failed"})
    void aCheckAndAClosedSourceHaveADeadline(LinkStep step, int seconds, String story) {
        reach(step).linking(hangingIn(step)).runFor(Duration.ofSeconds(seconds - 2));
        assertThat(story()).isEmpty();

        cluster.runFor(Duration.ofSeconds(4));
        assertThat(story()).isEqualTo(story);
        assertThat(end().summary()).contains("in time");
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "CLEAN", "ABORT"})
    void aStepThatCannotFailIsEndedOnlyByForceAfterItsDeadline(LinkStep step) {
        reach(step).linking(hangingIn(step));
        assertThat(refusalOf(FORCE)).contains("cannot be aborted");

        cluster.runFor(MINUTE);
        assertThat(refusalOf(ABORT)).contains("the import of shop");
        assertThat(story()).isEmpty();

        var name = LinkOrder.nameOf(imported().id());
        cluster.commanded(FORCE);
        assertThat(story()).isEqualTo("failed gone");
        assertThat(end().summary()).contains("db.test:5432 may still have the slot and the publication " + name);
    }

    @Test
    void aSourceThatCannotBeReopenedIsShownWithTheSqlThatDoesIt() {
        reach(LinkStep.REOPEN)
                .linking(ModelLinks.showing(LinkReport.Status.NONE.withTrouble(Optional.of("no route"))))
                .runFor(MINUTE);

        assertThat(new ImportOperation(cluster.context(), imported())
                        .blockedBy()
                        .orElseThrow())
                .contains("no route", ModelLinks.REOPEN_SQL);
        cluster.commanded(FORCE).runFor(MINUTE).commanded(FORCE);
        assertThat(story()).isEqualTo("ABORT failed gone");
        assertThat(end().summary()).contains(ModelLinks.REOPEN_SQL);
    }

    @Test
    void theWayToReopenTheSourceIsRecordedBeforeItIsClosedAndForgottenOnceItIsOpen() {
        reach(LinkStep.FENCE);
        assertThat(imported().records().reopenSource()).containsExactly(ModelLinks.REOPEN_SQL);
        assertThat(imported().records().ignoredRoles()).containsExactly("monitoring");

        cluster.commanded(ABORT).runFor(MINUTE);
        assertThat(imported().records().reopenSource()).isEmpty();
    }

    @Test
    void nothingReopensTheSourceOnceTheTargetIsOpen() {
        reach(LinkStep.SWITCHED).linking(order -> ModelLinks.report(order, LinkReport.Result.failed("injected")));
        cluster.lose(1).runFor(MINUTE).commanded(FINISH).runFor(MINUTE);
        assertThat(refusalOf(SWITCH)).contains("switched already");
        cluster.linking(hangingIn(LinkStep.CLEAN))
                .commanded(FORCE)
                .runFor(MINUTE)
                .commanded(FORCE);

        assertThat(story()).isEqualTo("FINISH SWITCHED failed CLEAN failed gone");
        assertThat(end().summary()).doesNotContain(ModelLinks.REOPEN_SQL);
    }

    @Test
    void theResultOfAnEarlierAttemptAtTheSameStepIsNotTaken() {
        reach(LinkStep.FENCE);
        var late = ModelLinks.succeeding(new LinkOrder.OfImport(imported(), Optional.empty()));
        cluster.commanded(ABORT).runFor(MINUTE);
        cluster.linking(order -> order.step() == LinkStep.FENCE ? late : ModelLinks.succeeding(order));

        cluster.commanded(SWITCH).runFor(MINUTE);

        assertThat(story()).isEqualTo("REOPEN FOLLOW failed PREPARE FENCE REOPEN FOLLOW failed");
    }

    @Test
    void aDryRunEndsWithTheFindingsOfItsCheck() {
        var findings = List.of(LinkFinding.warning("public.cache is unlogged"));
        cluster.linking(order ->
                ModelLinks.report(order, new LinkReport.Result(true, "12 tables", findings, Optional.empty())));

        cluster.commanded(ModelLinks.start("shop", true)).runFor(MINUTE);

        assertThat(story()).isEqualTo("ok gone");
        assertThat(end().findings()).isEqualTo(findings);
    }

    @Test
    void importsRunSideBySideAndACommandThenNamesItsDatabase() {
        reach(LinkStep.FOLLOW).commanded(ModelLinks.start("crm", false)).runFor(MINUTE);
        assertThat(refusalOf(START)).contains("the import of shop");
        assertThat(refusalOf(SWITCH)).contains("--database: shop, crm");
        assertThat(refusalOf(new ClusterCommand.ImportDatabase(new ImportRequest.Abort(Optional.of("other")))))
                .contains("shop, crm");

        cluster.commanded(new ClusterCommand.ImportDatabase(new ImportRequest.Abort(Optional.of("shop"))))
                .runFor(MINUTE);

        assertThat(cluster.state().runningImports())
                .map(one -> one.database() + " " + one.step())
                .containsExactly("crm FOLLOW");
    }

    @Test
    void theNumberOfImportsIsBounded() {
        IntStream.range(0, 16).forEach(number -> cluster.commanded(ModelLinks.start("shop" + number, false)));

        assertThat(refusalOf(START)).contains("16 databases, which is the limit");
    }

    @Test
    void aCommandOutOfItsTurnIsRefused() {
        assertThat(refusalOf(VERIFY)).contains("imports no database");
        reach(LinkStep.COPY);
        assertThat(refusalOf(SWITCH)).contains("the import of shop (copying)");
        cluster.runFor(MINUTE);
        assertThat(refusalOf(FINISH)).contains("not switched yet");
        cluster.commanded(new ClusterCommand.Pause()).lose(1).runFor(MINUTE);
        assertThat(refusalOf(SWITCH)).contains("accepts no writes");
    }

    @Test
    void anImportKeepsOutWhatWouldReplaceItsDatabaseButNoSwitchover() {
        reach(LinkStep.FOLLOW);

        assertThat(List.of(
                        ModelLinks.REVERSIBLE_UPGRADE,
                        new ClusterCommand.Restore(Optional.empty(), RestoreSpec.to(new RecoveryTarget.EndOfWal())),
                        new ClusterCommand.Release(true),
                        new ClusterCommand.RemoveCluster(false)))
                .allSatisfy(command -> assertThat(refusalOf(command)).contains("the import of shop"));
        cluster.commanded(new ClusterCommand.Switchover(Optional.of(instance(2))))
                .runFor(MINUTE);
        assertThat(ImportProgress.orders(cluster.context())).containsOnlyKeys(instance(2));
    }

    @Test
    void noImportStartsBeforeAnUpgradeIsConfirmed() {
        cluster.commanded(ModelLinks.REVERSIBLE_UPGRADE).runFor(MINUTE);

        assertThat(refusalOf(START)).contains("upgrade");
    }
}
