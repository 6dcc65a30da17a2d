package io.matriarch.core.rollout;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.observation.Servers;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RollingRestartTest {

    private static final ClusterCommand ALL = rolling(RestartScope.ALL);
    private static final ClusterCommand PENDING = rolling(RestartScope.PENDING);
    private static final ClusterCommand UPGRADE = rolling(RestartScope.OUTDATED);

    private final Servers servers = new Servers(aCluster());
    private final Scene scene = servers.scene;

    private static ClusterCommand rolling(RestartScope scope) {
        return new ClusterCommand.Maintain(new Maintenance.RollingRestart(scope));
    }

    @Test
    void restartsEachStandbyOnceAndThenSwitchesOver() {
        scene.commanded(ALL).react();
        assertThat(servers.finishRestart()).isEqualTo(2);
        assertThat(servers.recorded(SwitchoverStarted.class)).isEmpty();
        assertThat(servers.finishRestart()).isEqualTo(3);
        assertThat(servers.recorded(SwitchoverStarted.class))
                .singleElement()
                .satisfies(started -> assertThat(started.reason()).contains("rolling restart"));
    }

    @Test
    void pendingLeavesTheOthersAlone() {
        servers.pending(3).scene.commanded(PENDING).react();
        assertThat(servers.finishRestart()).isEqualTo(3);
        assertThat(servers.recorded(RolloutCompleted.class))
                .singleElement()
                .satisfies(end -> assertThat(end.restarted()).containsExactly(instance(3)));
    }

    @Test
    void recordsNothingIfNoInstanceNeedsIt() {
        var nothing = new Decision.Accepted(Optional.empty(), List.of());
        assertThat(scene.decide(PENDING)).isEqualTo(nothing);
        assertThat(scene.decide(UPGRADE)).isEqualTo(nothing);
    }

    @Test
    void anUpgradeThatWasStoppedGoesOnWithTheInstancesThatAreLeft() {
        servers.install("17.10", 1, 2, 3).scene.commanded(UPGRADE).react().commanded(new ClusterCommand.AbortRestart());
        assertThat(servers.finishRestart()).isEqualTo(2);
        assertThat(servers.recorded(InstanceTaskStarted.class)).hasSize(1);

        scene.commanded(UPGRADE).react();
        assertThat(servers.finishRestart()).isEqualTo(3);
        assertThat(servers.recorded(SwitchoverStarted.class))
                .singleElement()
                .satisfies(started -> assertThat(started.reason()).contains("minor upgrade to PostgreSQL 17.10"));
    }

    @Test
    void anUpgradeNeedsTheSameNewerVersionEverywhere() {
        assertThat(servers.install("17.10", 1, 2).refusal(UPGRADE))
                .contains("17.9 on pg-test-3, 17.10 on pg-test-1 and pg-test-2");
        assertThat(servers.install("", 3).refusal(UPGRADE)).contains("the agent of pg-test-3 has not reported");
        assertThat(servers.install("17.8", 1, 2, 3).refusal(UPGRADE))
                .contains("pg-test-1 runs 17.9, but 17.8 is installed");
    }

    @Test
    void anUpgradeEndsIfThePackagesChangeAgain() {
        servers.install("17.10", 1, 2, 3).scene.commanded(UPGRADE).react();
        servers.install("17.11", 3).finishRestart();
        assertThat(servers.recorded(RolloutAbandoned.class))
                .singleElement()
                .satisfies(end -> assertThat(end.reason()).contains("pg-test-3 now has PostgreSQL 17.11"));
        assertThat(servers.recorded(InstanceTaskStarted.class)).hasSize(1);
    }

    @Test
    void isRefusedWithEveryInstanceThatIsNotReady() {
        scene.agentVanishes(2).stopped(3, Servers.END);
        assertThat(servers.refusal(ALL)).contains("the agent of pg-test-2 is unreachable", "not running on pg-test-3");
    }

    @Test
    void isRefusedDuringAnother() {
        scene.commanded(ALL);
        assertThat(servers.refusal(ALL)).contains("a rolling restart (operation");
    }

    @Test
    void isRefusedAtOnceIfTheSwitchoverWouldBe() {
        scene.etcdFallsSilent();
        assertThat(servers.refusal(ALL)).contains("etcd is unreachable");
    }

    @Test
    void doesNotCompleteWithoutAStandbyThatIsLostMeanwhile() {
        scene.commanded(ALL).happened(new InstanceLost(instance(3), "gone", scene.now()));
        servers.after(RolloutProgress.STEP_TIMEOUT).scene.hostVanishes(3).react();
        assertThat(servers.recorded(RolloutAbandoned.class))
                .singleElement()
                .satisfies(end -> assertThat(end.reason()).contains("pg-test-3 is not ready"));
        assertThat(servers.recorded(InstanceTaskStarted.class)).isEmpty();
    }
}
