package io.matriarch.core.upgrade;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.Assignments;
import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ClusterReactions;
import io.matriarch.core.cluster.UpgradingAgents;
import io.matriarch.core.cluster.UpgradingAgents.Data;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.failover.DetachedStandbys;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeEnded;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStepEnded;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.upgrade.StepResult;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeMessage;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MajorUpgradeProgressTest {

    private static final UpgradeRequest TO_18 =
            new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE);

    private static UpgradingAgents started(boolean quorum) {
        return new UpgradingAgents(quorum).ask(TO_18);
    }

    private static String refusal(Scene scene, ClusterCommand command) {
        return ((Decision.Refused) scene.decide(command)).refusal().sentence();
    }

    private static String refusal(Scene scene, UpgradeRequest request) {
        return refusal(scene, new ClusterCommand.UpgradeMajor(request));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheFallbackOnTheOldVersionUntilConfirmed(boolean quorum) {
        var agents = started(quorum).run();

        assertThat(agents.end().succeeded()).isTrue();
        assertThat(agents.data.values()).containsExactly(Data.NEW, Data.NEW, Data.OLD);
        var state = agents.scene.state();
        assertThat(state.settings().majorVersion()).contains(18);
        assertThat(state.former()).isEqualTo(Scene.aCluster().state().system());
        assertThat(state.standbys().standbys()).isEqualTo(quorum ? Set.of(instance(2)) : Set.of());
        assertThat(refusal(agents.scene, new ClusterCommand.Reinit(instance(3))))
                .contains("keeps pg-test-3 stopped");
        assertThat(refusal(agents.scene, TO_18)).contains("confirm the upgrade");

        agents.ask(new UpgradeRequest.Confirm()).run();
        assertThat(agents.data.values()).containsOnly(Data.NEW);
        assertThat(agents.phase()).isEmpty();
        assertThat(refusal(agents.scene, new UpgradeRequest.Rollback(false))).contains("no major upgrade");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRollbackPromotesTheFallbackOnAnUnusedTimeline(boolean quorum) {
        var agents =
                started(quorum).run().ask(new UpgradeRequest.Rollback(false)).run();

        assertThat(agents.end().succeeded()).isTrue();
        assertThat(agents.isOnOldVersion()).isTrue();
        assertThat(agents.data.values()).containsOnly(Data.OLD);
        var leader = agents.scene.state().leader().orElseThrow();
        assertThat(leader.instance()).isEqualTo(instance(3));
        assertThat(leader.timeline()).isEqualTo(new Timeline(2));
        assertThat(agents.scene.state().settings().majorVersion()).contains(15);
    }

    @Test
    void aFailoverNeverChoosesTheFallbackAndARollbackSupersedesIt() {
        var agents = started(true).run();
        var scene = agents.scene;
        var before = StandbySet.of(List.of(instance(2), instance(3)));
        var record = new StandbyRecord(scene.state().epoch(), scene.state().standbys(), List.of(before));
        var now = scene.now();
        scene.happened(new RevocationStarted(
                new OperationId("fence"),
                scene.state().epoch().next(),
                instance(1),
                record,
                7,
                "stopped",
                now,
                now,
                List.of(),
                now));
        scene.detachedStoppedAt(2, "0/3000000").detachedStoppedAt(3, "0/4000000");

        assertThat(new DetachedStandbys(
                                scene.state(),
                                instance(1),
                                scene.observed(),
                                scene.state().epoch())
                        .best(record))
                .isNotEqualTo(Optional.of(instance(3)));
        assertThat(agents.ask(new UpgradeRequest.Rollback(false)).run().end().succeeded())
                .isTrue();
        assertThat(scene.state().change()).isEmpty();
    }

    @Test
    void aRollbackWaitsForTheLeaseOfAnUnreachableCandidate() {
        var agents = started(true).run();
        var state = agents.scene.state();
        var now = agents.scene.now();
        agents.scene.happened(new RevocationStarted(
                new OperationId("fence"),
                state.epoch().next(),
                instance(1),
                StandbyRecord.settled(state.epoch(), state.standbys()),
                7,
                "stopped",
                now,
                now,
                List.of(),
                now));
        agents.scene.leaderKeyHeldBy(2);
        agents.lose(2);
        assertThat(agents.ask(new UpgradeRequest.Rollback(false)).run().phase()).contains(UpgradePhase.ROLLING_BACK);

        agents.scene.leaseRunsOut();
        assertThat(agents.run().scene.state().isLedBy(instance(3))).isTrue();
    }

    @Test
    void anAbortOnTheNewVersionNamesTheSkippedStepsAndTheFallback() {
        var agents = started(true);
        agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.ANALYZING)))
                .scene
                .commanded(new ClusterCommand.Abort(Optional.empty(), false));

        assertThat(agents.end().summary()).contains("ANALYZE, ALTER EXTENSION", "the fallback pg-test-3 stays stopped");
    }

    @Test
    void aForcedAbortRollsBackOnlyAnUpgradeThatItNames() {
        var agents = started(true).run();
        var scene = agents.scene;
        assertThat(ClusterDecider.decide(
                        scene.state(),
                        new ClusterCommand.Abort(Optional.empty(), true),
                        scene.observed(),
                        scene.now(),
                        () -> new OperationId("unused")))
                .isInstanceOf(Decision.Refused.class);

        scene.commanded(new ClusterCommand.Abort(Optional.of("upgrade"), true));
        assertThat(agents.phase()).contains(UpgradePhase.ROLLING_BACK);
    }

    @Test
    void aRollbackWaitsForTheLeaseOfAnUnreachablePrimary() {
        var agents = started(true).run();
        agents.lose(1);
        assertThat(agents.ask(new UpgradeRequest.Rollback(false)).run().phase()).contains(UpgradePhase.ROLLING_BACK);

        agents.scene.leaseRunsOut();
        assertThat(agents.run().scene.state().isLedBy(instance(3))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "CHECK 2,      15, 15",
        "REHEARSE 1,   15, 15",
        "UPGRADE 1,    15, 15",
        "VERIFY 3,     15, 15",
        "LINK 2,       18, 15",
        "ANALYZE 1,    18, 18",
        "EXTENSIONS 1, 18, 18"
    })
    void aFailedStepLeavesAllMembersOnOneVersion(String step, int inAsyncMode, int inQuorumMode) {
        for (var quorum : List.of(false, true)) {
            var agents = started(quorum);
            agents.failing.add(step);
            agents.run();

            var isUpgraded = (quorum ? inQuorumMode : inAsyncMode) == 18;
            assertThat(agents.newVersionStarted).isEqualTo(isUpgraded);
            assertThat(agents.end().succeeded()).isEqualTo(isUpgraded && step.startsWith("LINK"));
            assertThat(agents.scene.state().isLedBy(instance(1))).isTrue();
            if (isUpgraded) {
                agents.ask(new UpgradeRequest.Confirm()).run();
            }
            assertThat(agents.data.values()).containsOnly(isUpgraded ? Data.NEW : Data.OLD);
            assertThat(agents.phase()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"LINK, 2, false, true", "LINK, 2, true, false", "VERIFY, 3, false, false", "VERIFY, 3, true, false"})
    void aStandbyThatDiffersIsCloned(UpgradeStep step, int seq, boolean quorum, boolean isUpgraded) {
        var agents = started(quorum);
        agents.mismatching.add(step + " " + seq);
        agents.run();

        assertThat(agents.cloned).containsExactly(seq);
        assertThat(agents.newVersionStarted).isEqualTo(isUpgraded);
        assertThat(agents.scene.recorded().toString())
                .contains("will be cloned instead: data directory mismatch: base/5/100 is missing");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noStandbyIsClonedFromAPrimaryThatDiffersFromAll(boolean quorum) {
        var agents = started(quorum);
        agents.mismatching.addAll(List.of("LINK 2", "VERIFY 3"));

        assertThat(agents.run().end().summary()).contains("base/5/100 is missing", "matriarch reinit");
        assertThat(agents.cloned).isEmpty();
        assertThat(agents.phase()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"reworded, true, true", "'pg-test-3 will be cloned, upgrade again after that', , true", "other, , false"
    })
    void anAbortClonesByItsFlagOrByTheFailureInAnOlderJournal(String failure, @Nullable Boolean flag, boolean clones) {
        var agents = started(false);
        agents.mismatching.add("VERIFY 3");
        var scene = agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.ABORTING))).scene;
        var abort = (MajorUpgradeAdvanced) scene.recorded().getLast();
        assertThat(abort.clonesDiffering()).contains(true);

        // The state keeps an operation's first failure, so an event of another operation has to come between.
        for (var operation : List.of(new OperationId("other"), abort.operation())) {
            scene.happened(new MajorUpgradeAdvanced(
                    operation,
                    abort.phase(),
                    abort.epoch(),
                    abort.held(),
                    abort.orders(),
                    abort.summary(),
                    abort.endOfWal(),
                    Optional.of(failure),
                    abort.primary(),
                    abort.at(),
                    Optional.ofNullable(flag)));
        }

        assertThat(agents.run().cloned.contains(3)).isEqualTo(clones);
    }

    @Test
    void withoutAFallbackNoStandbyIsClonedFromAPrimaryThatDiffersFromAll() {
        var agents = new UpgradingAgents(false)
                .ask(new UpgradeRequest.Start(18, Optional.empty(), true, false, false, UpgradeConsent.NONE));
        agents.mismatching.addAll(List.of("LINK 2", "LINK 3"));

        assertThat(agents.run().end().summary()).contains("no standby has the same files", "matriarch reinit");
        assertThat(agents.newVersionStarted).isFalse();
        assertThat(agents.cloned).isEmpty();
    }

    @Test
    void aStandbyThatDiffersDoesNotReplaceALostPrimary() {
        var agents = started(false);
        agents.mismatching.add("LINK 2");
        agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.LINKING)))
                .lose(1);

        assertThat(agents.run().scene.state().isLedBy(instance(3))).isTrue();
        assertThat(agents.cloned).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ifAllStandbysDifferOnlyAnOperatorReplacesALostPrimary(boolean returns) {
        var agents = started(false);
        agents.mismatching.addAll(List.of("LINK 2", "VERIFY 3"));
        agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.LINKING)))
                .lose(1);

        assertThat(agents.run().phase()).contains(UpgradePhase.ABORTING);

        if (returns) {
            agents.bringBack();
        } else {
            agents.ask(new UpgradeRequest.Rollback(false));
        }

        assertThat(agents.run().scene.state().isLedBy(instance(1))).isEqualTo(returns);
        assertThat(agents.end().succeeded()).isFalse();
        assertThat(agents.cloned).isEmpty();
    }

    @Test
    void theSuccessorOfAnAbortCanBeAnOlderCopyOnlyOnceItHasBeenPromoted() {
        var agents = started(false);
        agents.failing.add("UPGRADE 1");
        agents.mismatching.add("UNDO 1");
        var scene = agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.RESTARTING))).scene;

        scene.paused()
                .after(LostHosts.UPGRADE_START_TIMEOUT)
                .stopped(2, "0/3000000")
                .react();

        assertThat(agents.phase()).contains(UpgradePhase.CLOSING);
        assertThat(UpgradeOrders.outstanding(scene.state())).doesNotContainKey(instance(2));
        assertThat(((Assignment.Lead) Assignments.of(scene.state(), instance(2)).orElseThrow()).history())
                .isEmpty();

        scene.leaderKeyHeldBy(2).primaryAt(2, "0/3000000").react();

        assertThat(agents.run().phase()).isEmpty();
        assertThat(((Assignment.Lead) Assignments.of(scene.state(), instance(2)).orElseThrow()).history())
                .isPresent();
    }

    @Test
    void anAbortDoesNotWaitForEverForStandbysToReplaceASuspectPrimary() {
        var agents = started(false);
        agents.failing.addAll(List.of("UPGRADE 1", "UNDO 2"));
        agents.mismatching.add("UNDO 1");
        agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.UPGRADING)))
                .lose(3);

        assertThat(agents.run().end().summary()).contains("pg-test-1 is primary", "may be damaged");
    }

    @Test
    void aPrimaryThatWasWrittenAfterLinkingIsReplacedAndCloned() {
        var agents = started(true);
        agents.failing.add("UPGRADE 1");
        agents.mismatching.add("UNDO 1");

        assertThat(agents.run().scene.state().isLedBy(instance(2))).isTrue();
        assertThat(agents.cloned).containsExactly(1);
        assertThat(agents.phase()).isEmpty();
    }

    @Test
    void aPrimaryThatWasWrittenAfterLinkingRestartsWithAWarningIfAllStandbysLackWal() {
        var agents = started(false);
        agents.failing.add("UPGRADE 1");
        agents.mismatching.add("UNDO 1");
        agents.behind.addAll(List.of(2, 3));

        assertThat(agents.run().end().summary()).contains("pg-test-1 is primary", "may be damaged");
        assertThat(agents.cloned).isEmpty();
    }

    @Test
    void aPrimaryThatCannotBeUndoneStaysStoppedAndAStandbyTakesOver() {
        var agents = started(true);
        agents.failing.addAll(List.of("UPGRADE 1", "UNDO 1"));
        var state = agents.run().scene.state();

        assertThat(state.isLedBy(instance(2))).isTrue();
        assertThat(Assignments.of(state, instance(1)).orElseThrow()).isInstanceOf(Assignment.Rest.class);
        var removed = state.evolve(new InstanceRemoved(instance(1), false, agents.scene.now()));
        assertThat(removed.majorUpgrade()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"CHECKING", "REHEARSING", "UPGRADING", "LINKING"})
    void canBeCancelledWithoutALossIn(UpgradePhase phase) {
        var agents = started(true);
        agents.runUntil(() -> agents.phase().equals(Optional.of(phase)))
                .ask(new UpgradeRequest.Rollback(false))
                .run();

        assertThat(agents.end().summary()).contains("an operator cancelled it");
        assertThat(agents.data.values()).containsOnly(Data.OLD);
        assertThat(agents.scene.state().isLedBy(instance(1))).isTrue();
    }

    @Test
    void aFallbackThatCannotBeLinkedIsCloned() {
        var agents = started(false).run();
        agents.failing.add("LINK 3");

        assertThat(agents.ask(new UpgradeRequest.Confirm()).run().end().succeeded())
                .isTrue();
        assertThat(agents.data.values()).containsOnly(Data.NEW);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "CHECKING",
                "REHEARSING",
                "STOPPING",
                "UPGRADING",
                "LINKING",
                "STARTING",
                "ANALYZING",
                "EXTENSIONS",
                "BACKUP"
            })
    void survivesTheLossOfAnyHostOrOfTheOrchestratorIn(UpgradePhase phase) {
        for (var quorum : List.of(false, true)) {
            for (var lost = 0; lost <= 3; lost++) {
                var agents = started(quorum);
                agents.runUntil(() -> agents.phase().equals(Optional.of(phase)));
                assertThat(agents.phase()).contains(phase);
                if (lost == 0) {
                    agents.replaceOrchestrator();
                    assertThat(agents.run().end().succeeded()).isTrue();
                } else {
                    agents.lose(lost);
                    assertThat(agents.run().scene.state().isOfflineForUpgrade()).isFalse();
                    agents.bringBack();
                    agents.run();
                }
                if (agents.phase().isPresent()) {
                    agents.ask(new UpgradeRequest.Confirm()).run();
                }
                assertThat(agents.phase()).isEmpty();
                assertThat(agents.data.values()).containsOnly(agents.isOnOldVersion() ? Data.OLD : Data.NEW);
            }
        }
    }

    @Test
    void aStandbyThatLacksWalIsNotPromotedAfterAnAbort() {
        var agents = started(false);
        agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.UPGRADING)));
        agents.lose(1);
        agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.ABORTING)));
        var scene = agents.scene.stopped(2, "0/2000000").stopped(3, "0/3000000");
        for (var seq : List.of(2, 3)) {
            var undone = StepResult.done(UpgradeStep.UNDO, List.of());
            scene.happened(new MajorUpgradeStepEnded(new OperationId("op-1"), instance(seq), undone, scene.now()));
        }

        assertThat(scene.react().state().isLedBy(instance(3))).isTrue();
    }

    @Test
    void subscriptionsThatLoseTheirPositionsNeedAConsentOfTheirOwn() {
        for (var resets : List.of(false, true)) {
            var agents = new UpgradingAgents(false)
                    .ask(new UpgradeRequest.Start(
                            18,
                            Optional.empty(),
                            false,
                            false,
                            true,
                            new UpgradeConsent(List.of(), resets, Optional.empty())));
            agents.lostSubscriptions.add("feed in the database app");
            agents.run();

            assertThat(agents.newVersionStarted).isEqualTo(resets);
            assertThat(agents.end()
                            .summary()
                            .contains("feed in the database app; drop them, or accept that with --reset-subscriptions"))
                    .isEqualTo(!resets);
        }
    }

    @Test
    void slotsThatCannotCarryOverAreNamedAndNeedConsent() {
        for (var request : List.of(
                TO_18,
                new UpgradeRequest.Start(18, Optional.empty(), false, true, false, UpgradeConsent.NONE),
                new UpgradeRequest.Start(18, Optional.empty(), false, false, true, UpgradeConsent.NONE))) {
            var agents = new UpgradingAgents(false).ask(request);
            agents.lostSlots.add("feed (logical)");
            agents.run();

            var consents = ((UpgradeRequest.Start) request).dropSlots();
            assertThat(agents.newVersionStarted).isEqualTo(consents);
            assertThat(agents.end().summary().contains("feed (logical)")).isEqualTo(!consents);
        }
    }

    @Test
    void withoutAFallbackThereIsNothingToConfirm() {
        var agents = new UpgradingAgents(true)
                .ask(new UpgradeRequest.Start(18, Optional.empty(), true, false, false, UpgradeConsent.NONE))
                .run();

        assertThat(agents.data.values()).containsOnly(Data.NEW);
        assertThat(agents.phase()).isEmpty();
    }

    @Test
    void endsWithAFullBackupWhoseFailureIsReported() {
        var agents = new UpgradingAgents(false);
        var scene = agents.scene;
        var backups = SidecarSettings.NONE.withBackups(Optional.of(BackupSpec.LOCAL));
        scene.happened(new ClusterReconfigured(scene.state().settings().withPeriphery(backups), scene.now()));
        agents.ask(TO_18).run();
        assertThat(agents.phase()).contains(UpgradePhase.BACKUP);
        var task = scene.state().instance(instance(1)).orElseThrow().task().orElseThrow();
        assertThat(task.kind()).isEqualTo(TaskKind.BACKUP_FULL);

        scene.workEnded(1, task.operation(), Optional.of("no space")).react();
        assertThat(agents.end().succeeded()).isFalse();
        assertThat(agents.end().summary()).contains("is upgraded to PostgreSQL 18, but the backup failed: no space");
    }

    @Test
    void anAgentThatNeverAnswersIsNamed() {
        var scene = started(false).scene.after(MajorUpgradeProgress.CHECK_TIMEOUT);
        var events = ClusterReactions.react(scene.state(), scene.observed(), scene.now(), () -> new OperationId("next"))
                .events();
        events.forEach(scene::happened);

        assertThat(((MajorUpgradeEnded) events.getLast()).summary())
                .contains("pg-test-1", "a release without major upgrades");
        assertThat(scene.state().majorUpgrade()).isEmpty();
    }

    @Test
    void isRefusedWithReasons() {
        var scene = Scene.aCluster();
        assertThat(refusal(
                        scene,
                        new UpgradeRequest.Start(15, Optional.empty(), false, false, false, UpgradeConsent.NONE)))
                .contains("already runs PostgreSQL 15");
        assertThat(refusal(
                        scene,
                        new UpgradeRequest.Start(14, Optional.empty(), false, false, false, UpgradeConsent.NONE)))
                .contains("cannot downgrade");
        assertThat(refusal(
                        scene,
                        new UpgradeRequest.Start(
                                18, Optional.of(instance(1)), false, false, false, UpgradeConsent.NONE)))
                .contains("pg-test-1 cannot be the fallback");
        assertThat(refusal(scene.hostVanishes(2).etcdFallsSilent(), TO_18))
                .contains("etcd is unreachable", "the agent of pg-test-2 is unreachable");

        var pair = Scene.aQuorumCluster();
        pair.happened(new InstanceRemoved(instance(3), false, pair.now()))
                .happened(new StandbySetChosen(new Epoch(1), StandbySet.of(List.of(instance(2))), "alone", pair.now()));
        assertThat(refusal(pair, TO_18)).contains("a synchronous standby besides the fallback");
    }

    @Test
    void whileOfflineOtherCommandsAreRefusedAndTheArchiveGoesOnlyToWhoReadsIt() {
        var agents = started(false);
        var scene = agents.runUntil(() -> agents.phase().equals(Optional.of(UpgradePhase.LINKING))).scene;
        assertThat(refusal(scene, new ClusterCommand.Failover(Optional.empty(), true)))
                .contains("the upgrade to PostgreSQL 18");

        var id = scene.state().majorUpgrade().orElseThrow().id();
        assertThat(UpgradeOrders.recipient(scene.state(), instance(2), new UpgradeMessage.Fetch(id, instance(2), 0)))
                .contains(instance(1));
        assertThat(UpgradeOrders.recipient(
                        scene.state(), instance(1), new UpgradeMessage.Chunk(id, instance(2), 0, "")))
                .contains(instance(2));
        assertThat(UpgradeOrders.recipient(
                        scene.state(), instance(1), new UpgradeMessage.Chunk(id, instance(3), 0, "")))
                .contains(instance(3));
        scene.happened(new MajorUpgradeStepEnded(
                id, instance(3), StepResult.done(UpgradeStep.VERIFY, List.of()), scene.now()));
        assertThat(UpgradeOrders.recipient(
                        scene.state(), instance(1), new UpgradeMessage.Chunk(id, instance(3), 0, "")))
                .isEmpty();
    }
}
