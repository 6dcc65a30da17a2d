package io.matriarch.core.upgrade;

import static io.matriarch.core.testing.ModelLinks.FOLLOWING;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.InstanceRows;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.leadership.ModelHost;
import io.matriarch.core.testing.ModelLinks;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** pg-test-1 is the primary, and pg-test-3 the fallback. */
final class WayBackTest {

    private static final Duration LONG = Duration.ofMinutes(3);
    private static final ClusterCommand ROLLBACK = new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false));
    private static final ClusterCommand FORCED = new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(true));
    private static final LinkReport.Status BROKEN = FOLLOWING.withBroken(Optional.of("a table was created"));

    private final ModelCluster cluster = upgraded(false);
    private final int unconfirmed = cluster.journal().size();

    private static ModelCluster upgraded(boolean quorum) {
        return ModelCluster.managed(quorum)
                .commanded(ModelLinks.REVERSIBLE_UPGRADE)
                .runFor(Duration.ofMinutes(1));
    }

    private UpgradePhase phase() {
        return cluster.state().majorUpgrade().orElseThrow().phase();
    }

    private ModelCluster rollBackUntil(UpgradePhase phase) {
        cluster.commanded(ROLLBACK);
        assertThat(phase() == phase || cluster.runUntil(LONG, () -> phase() == phase))
                .isTrue();
        return cluster;
    }

    private <T> Stream<T> later(Class<T> type) {
        return cluster.journal().stream()
                .skip(unconfirmed)
                .filter(type::isInstance)
                .map(type::cast);
    }

    private List<String> steps() {
        return later(MajorUpgradeStepEnded.class)
                .map(e -> e.result().step() + " " + e.instance().seq())
                .toList();
    }

    private MajorUpgradeEnded end() {
        return later(MajorUpgradeEnded.class).findFirst().orElseThrow();
    }

    private Optional<String> note() {
        return InstanceRows.of(cluster.state(), cluster.context().observed())
                .getLast()
                .note();
    }

    private void assertStaysOnNewVersion(String why) {
        assertThat(end().succeeded()).isFalse();
        assertThat(end().summary()).contains(why);
        assertThat(cluster.state().system().orElseThrow()).isNotEqualTo(ModelHost.OLD);
        assertThat(phase()).isEqualTo(UpgradePhase.UNCONFIRMED);
        assertThat(cluster.acknowledgesCommits()).isTrue();
    }

    private static void assertRolledBack(ModelCluster cluster) {
        assertThat(cluster.state().system()).contains(ModelHost.OLD);
        assertThat(cluster.state().isLedBy(instance(3))).isTrue();
        assertThat(cluster.acknowledgesCommits()).isTrue();
    }

    private static String refusal(Decision decision) {
        assertThat(decision).isInstanceOf(Decision.Refused.class);
        return ((Decision.Refused) decision).refusal().sentence();
    }

    @Test
    void theFallbackFollowsAndExtensionsAreNotUpdated() {
        assertThat(phase()).isEqualTo(UpgradePhase.UNCONFIRMED);
        assertThat(note().orElseThrow()).contains("the fallback follows the primary on PostgreSQL 15, lag 64");
        assertThat(cluster.journal())
                .noneMatch(event ->
                        event instanceof MajorUpgradeAdvanced e && e.orders().containsValue(UpgradeStep.EXTENSIONS));
    }

    @Test
    void aReversibleUpgradeNeedsAFallback() {
        var start = new UpgradeRequest.Start(
                18, Optional.empty(), true, false, false, new UpgradeConsent(List.of(), false, Optional.of(true)));

        assertThat(refusal(ModelCluster.managed(false).send(new ClusterCommand.UpgradeMajor(start))))
                .contains("--reversible needs a fallback");
    }

    @Test
    void aRollbackComparesThenCatchesUpAndLosesNothing() {
        cluster.commanded(ROLLBACK).runFor(LONG);

        assertRolledBack(cluster);
        assertThat(later(MajorUpgradeAdvanced.class)
                        .map(MajorUpgradeAdvanced::phase)
                        .distinct())
                .containsExactly(
                        UpgradePhase.COMPARING,
                        UpgradePhase.CATCHING_UP,
                        UpgradePhase.ROLLING_BACK,
                        UpgradePhase.RESTARTING,
                        UpgradePhase.CLOSING);
        assertThat(later(MajorUpgradeAdvanced.class)).allMatch(e -> e.failure().isEmpty());
        assertThat(steps()).startsWith("SERVE 1", "RETURN 1", "OPEN 3");
        assertThat(end().succeeded()).isTrue();
        assertThat(cluster.operations()).isEmpty();
    }

    @Test
    void soDoesOneInQuorumMode() {
        assertRolledBack(upgraded(true).commanded(ROLLBACK).runFor(LONG));
    }

    @Test
    void aClosedWayBackIsShownAndRecordedOnceAndRefusesARollback() {
        cluster.linking(ModelLinks.showing(BROKEN)).runFor(LONG);

        assertThat(note().orElseThrow()).contains("the way back is closed: a table was created");
        assertThat(later(MajorUpgradeAdvanced.class).map(MajorUpgradeAdvanced::summary))
                .containsExactly("the way back is closed: a table was created");
        assertThat(refusal(cluster.send(ROLLBACK))).contains("a table was created", "--force");
        assertThat(cluster.operations().getFirst().exits())
                .map(Operation.Exit::command)
                .contains(FORCED)
                .doesNotContain(ROLLBACK);
    }

    @Test
    void troubleThatMayPassRefusesNoRollback() {
        cluster.linking(ModelLinks.showing(FOLLOWING.withTrouble(Optional.of("no route"))))
                .runFor(LONG);

        assertThat(note().orElseThrow()).contains("no route");
        assertRolledBack(
                cluster.commanded(ROLLBACK).linking(ModelLinks::succeeding).runFor(LONG));
    }

    @ParameterizedTest
    @CsvSource({"1, its primary accepts no writes", "3, the agent of pg-test-3 is unreachable"})
    void aRollbackNeedsThePrimaryAndTheFallback(int lost, String why) {
        cluster.lose(lost).runFor(Duration.ofSeconds(2));

        assertThat(refusal(cluster.send(ROLLBACK))).contains(why);
    }

    @Test
    void aForcedRollbackEndsTheLinkOnlyAfterThePrimaryHasStoppedAndRecordsItsLoss() {
        cluster.linking(ModelLinks.showing(BROKEN)).runFor(LONG).commanded(FORCED);
        assertThat(cluster.state().majorUpgrade().orElseThrow().orders()).isEmpty();

        assertRolledBack(cluster.runFor(LONG));
        assertThat(steps()).startsWith("FORCE 3").doesNotContain("SERVE 1", "OPEN 3");
        assertThat(later(MajorUpgradeAdvanced.class).flatMap(e -> e.failure().stream()))
                .contains("the writes and the DDL that have not arrived at the fallback");
    }

    @ParameterizedTest
    @CsvSource({"PREPARE, 'refused, and nothing is lost: injected'", "FENCE, cancelled: injected"})
    void aDifferenceKeepsTheNewVersionAndALaterRollbackSucceeds(LinkStep step, String why) {
        cluster.linking(ModelLinks.failingIn(step)).commanded(ROLLBACK).runFor(LONG);

        assertStaysOnNewVersion(why);
        assertRolledBack(
                cluster.linking(ModelLinks::succeeding).commanded(ROLLBACK).runFor(LONG));
    }

    @Test
    void clientsWaitForTheFallbackOnlyUntilTheDeadline() {
        cluster.linking(ModelLinks.hangingIn(LinkStep.FENCE));
        rollBackUntil(UpgradePhase.CATCHING_UP).runFor(WayBack.CATCH_UP_TIMEOUT.plusSeconds(6));
        assertThat(cluster.acknowledgesCommits()).isTrue();

        cluster.runFor(LONG);
        assertStaysOnNewVersion("has not caught up in time");
    }

    @Test
    void theResultOfAnEarlierRollbackIsNotTaken() {
        rollBackUntil(UpgradePhase.CATCHING_UP);
        var late = ModelLinks.succeeding(
                WayBack.of(cluster.context()).flatMap(WayBack::order).orElseThrow());
        cluster.commanded(new ClusterCommand.Abort(Optional.empty(), false)).runFor(LONG);

        cluster.linking(order -> order.step() == LinkStep.FENCE ? late : ModelLinks.succeeding(order));
        cluster.commanded(ROLLBACK).runFor(LONG);

        assertThat(steps()).doesNotContain("OPEN 3");
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPARING", "CATCHING_UP"})
    void anAbortKeepsTheNewVersion(UpgradePhase phase) {
        rollBackUntil(phase)
                .commanded(new ClusterCommand.Abort(Optional.empty(), false))
                .runFor(LONG);

        assertStaysOnNewVersion("an operator aborted it");
    }

    @Test
    void noAbortStartsAPrimaryWhoseDataDirectoryIsNotBackInPlace() {
        rollBackUntil(UpgradePhase.ROLLING_BACK);

        assertThat(refusal(cluster.send(new ClusterCommand.Abort(Optional.empty(), false))))
                .contains("cannot be aborted");
        assertRolledBack(cluster.runFor(LONG));
    }

    @Test
    void aFallbackThatWasLostWhileItEndedItsLinkIsClonedOnlyAfterAConfirmation() {
        rollBackUntil(UpgradePhase.ROLLING_BACK).lose(3).runFor(LONG);
        assertThat(steps()).doesNotContain("CLEAN 1");

        cluster.commanded(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm()));

        assertThat(cluster.state().majorUpgrade().orElseThrow().orders())
                .containsEntry(instance(3), UpgradeStep.DISCARD);
    }

    @ParameterizedTest
    @CsvSource({"COMPARING, 1", "COMPARING, 3", "CATCHING_UP, 1", "CATCHING_UP, 3", "ROLLING_BACK, 3"})
    void aLostHostKeepsTheNewVersion(UpgradePhase phase, int lost) {
        rollBackUntil(phase).lose(lost).runFor(LONG);

        assertStaysOnNewVersion("the rollback was");
        assertThat(cluster.state().isLedBy(instance(lost == 1 ? 2 : 1))).isTrue();
    }

    @Test
    void aFallbackThatHasEveryWriteNeedsThePrimaryNoLonger() {
        assertRolledBack(rollBackUntil(UpgradePhase.ROLLING_BACK).lose(1).runFor(LONG));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPrimaryThatIsLostWhileItReturnsFromACancelledRollbackIsReplaced(boolean quorum) {
        var model = upgraded(quorum).commanded(ROLLBACK);
        assertThat(model.runUntil(
                        LONG, () -> model.state().majorUpgrade().orElseThrow().phase() == UpgradePhase.CATCHING_UP))
                .isTrue();
        model.commanded(new ClusterCommand.Abort(Optional.empty(), false));
        assertThat(model.runUntil(
                        LONG, () -> model.state().majorUpgrade().orElseThrow().phase() == UpgradePhase.STARTING))
                .isTrue();

        model.lose(1).runFor(LONG.multipliedBy(2));

        assertThat(model.state().isLedBy(instance(2))).isTrue();
    }

    @Test
    void noRotationClosesTheWayBack() {
        assertThat(refusal(cluster.send(new ClusterCommand.Rotate()))).contains("would close the way back");
    }

    @Test
    void theFallbackFollowsTheNextPrimaryAndIsComparedAgain() {
        var before = WayBack.of(cluster.context())
                .flatMap(WayBack::order)
                .orElseThrow()
                .request();
        cluster.lose(1).runFor(LONG);

        assertThat(WayBack.of(cluster.context())
                        .flatMap(WayBack::order)
                        .orElseThrow()
                        .request())
                .isNotEqualTo(before);
        assertThat(WayBack.of(cluster.context()).flatMap(WayBack::order).orElseThrow())
                .isInstanceOfSatisfying(
                        LinkOrder.OfFallback.class,
                        order -> assertThat(order.primary()).isEqualTo(instance(2)));
        assertRolledBack(cluster.commanded(ROLLBACK).runFor(LONG));
    }

    @Test
    void aConfirmationClonesTheFallbackAndUpdatesTheExtensions() {
        cluster.commanded(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Confirm()));
        assertThat(WayBack.of(cluster.context())).isEmpty();

        cluster.runFor(LONG);
        assertThat(steps()).containsOnlyOnce("DISCARD 3", "EXTENSIONS 1").doesNotContain("LINK 3");
        assertThat(end().succeeded()).isTrue();
        assertThat(cluster.operations()).isEmpty();
    }
}
