package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.observation.Timings;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WalProgressTest {
    private static final String END = "0/3000000";

    /** A decider has just started, and has reports of the primary and one of two standbys. */
    private static Scene takeoverAfter(int unhealthySeconds) {
        var scene = aQuorumCluster().after(Duration.ofHours(1));
        return scene.happened(
                        new LeaderSuspected(scene.state().epoch(), instance(1), scene.now(), List.of(), scene.now()))
                .after(Duration.ofSeconds(unhealthySeconds))
                .anotherOrchestratorStarts()
                .after(Duration.ofMillis(100))
                .attached(1)
                .attached(2)
                .attached(3)
                .comingUp(1)
                .standbyAt(2, END);
    }

    private static boolean isHung(Scene scene, int... withoutNewWal) {
        var seen = scene.observed();
        for (var member : withoutNewWal) {
            seen = seen.with(
                    instance(member),
                    node -> node.withWalUnchangedSince(scene.now().minusSeconds(600)));
        }
        var state = scene.state();
        return WalProgress.isHung(state, state.leader().orElseThrow(), seen, Timings.of(state.settings()), scene.now());
    }

    @Test
    void anEarlierSuspicionReplacesTheWatch() {
        assertThat(isHung(takeoverAfter(20).standbyAt(3, END), 1, 2, 3)).isTrue();
    }

    @Test
    void aPrimaryIsOnlySlowWhileAStandbyReceivesWal() {
        assertThat(isHung(takeoverAfter(20).standbyAt(3, END), 1, 2)).isFalse();
    }

    @Test
    void anIdlePrimaryThatWasHealthyLatelyIsWatched() {
        assertThat(isHung(takeoverAfter(10).standbyAt(3, END), 1, 2, 3)).isFalse();
    }

    @Test
    void aStandbyWithoutAPositionMayStillReceiveWal() {
        assertThat(isHung(takeoverAfter(20), 1, 2)).isFalse();
        assertThat(isHung(takeoverAfter(20).comingUp(3), 1, 2, 3)).isFalse();
    }
}
