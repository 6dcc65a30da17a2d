package io.matriarch.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.core.cluster.UpgradingAgents;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Rollbacks of a major upgrade with a second fault. pg-test-3 is the fallback. */
final class RollbackExitsTest {

    private static final UpgradeRequest TO_18 =
            new UpgradeRequest.Start(18, Optional.empty(), false, false, false, UpgradeConsent.NONE);
    private static final ClusterCommand FORCE = new ClusterCommand.Abort(Optional.of("upgrade"), true);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @Test
    void theWayBackGivesUpNoHostThatWasLostAfterTheOperatorsWord() {
        var cluster = ModelCluster.managed(false)
                .commanded(new ClusterCommand.UpgradeMajor(TO_18))
                .runFor(MINUTE)
                .commanded(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false)));
        cluster.runUntil(
                MINUTE, () -> cluster.state().majorUpgrade().orElseThrow().awaitsFirstClone());
        cluster.lose(3).runFor(MINUTE).commanded(FORCE).lose(1).runFor(MINUTE.multipliedBy(2));

        assertThat(cluster.acknowledgesCommits()).isFalse();
        assertThat(cluster.commanded(FORCE).runFor(MINUTE).state().isLedBy(Scene.instance(2)))
                .isTrue();
    }

    @Test
    void withoutEtcdAnUnreachableMemberMayHaveBeenPromoted() {
        var cluster = ModelCluster.managed(false)
                .commanded(new ClusterCommand.UpgradeMajor(TO_18))
                .runFor(MINUTE)
                .commanded(new ClusterCommand.UpgradeMajor(new UpgradeRequest.Rollback(false)));
        var now = cluster.lose(2).runFor(Duration.ofSeconds(2)).live().at();
        var observed = RecordedObservations.restore(cluster.live().observed());
        var abort = new ClusterCommand.Abort(Optional.empty(), false);
        IdGenerator ids = () -> new OperationId("abort");

        assertThat(ClusterDecider.decide(cluster.state(), abort, observed, now, ids))
                .isInstanceOf(Decision.Accepted.class);
        assertThat(ClusterDecider.decide(
                        cluster.state(), abort, observed.keySeen(new LeaderKey.Unknown("timed out"), now), now, ids))
                .isInstanceOf(Decision.Refused.class);
    }

    @Test
    void aPrimaryThatHangsInItsShutdownIsNamedAndNotCountedOn() {
        var scene = new UpgradingAgents(true).ask(TO_18).run().ask(new UpgradeRequest.Rollback(false)).scene;
        scene.after(LostHosts.UPGRADE_START_TIMEOUT)
                .ending(1)
                .stopped(2, "0/3000000")
                .stopped(3, "0/3000000")
                .leaseRunsOut();

        assertThat(RunningOperations.of(scene.state(), scene.observed(), scene.now())
                        .getFirst()
                        .exits()
                        .getLast()
                        .loses())
                .contains("PostgreSQL has not stopped on pg-test-1");
        assertThat(LostHosts.available(DecisionContext.preview(scene.state(), scene.observed(), scene.now())))
                .contains(Scene.instance(2))
                .doesNotContain(Scene.instance(1));
    }

    @Test
    void theRemovalOfAMemberThatHangsCanBeForced() {
        var scene = Scene.aCluster()
                .commanded(new ClusterCommand.RemoveInstance(Scene.instance(2), false))
                .ending(2)
                .after(Duration.ofMinutes(6));

        assertThat(scene.commanded(new ClusterCommand.Abort(Optional.of("removal"), true))
                        .state()
                        .instance(Scene.instance(2)))
                .isEmpty();
    }
}
