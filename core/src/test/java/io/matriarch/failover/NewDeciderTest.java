package io.matriarch.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.testing.Scene;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An orchestrator or agent that has just begun to decide, and has not heard the primary. */
final class NewDeciderTest {

    private static final Duration SILENCE = Duration.ofSeconds(1);

    private final Scene scene = Scene.aQuorumCluster().after(Duration.ofMinutes(1));

    NewDeciderTest() {
        var stored = scene.seen().key().standbys().orElseThrow();
        scene.anotherOrchestratorStarts()
                .recorded(stored.record(), 7)
                .attached(2)
                .attached(3);
    }

    @Test
    void waitsOnlyTheUsualSilenceForAPrimaryThatNoStandbyCanConnectTo() {
        scene.cutOffStandbyAt(2, "0/3000000").cutOffStandbyAt(3, "0/3000000");
        assertThat(condition()).isInstanceOf(LeaderCondition.Well.class);

        scene.after(SILENCE).cutOffStandbyAt(2, "0/3000000").cutOffStandbyAt(3, "0/3000000");
        assertThat(condition()).isInstanceOf(LeaderCondition.Unreachable.class);
    }

    @Test
    void waitsWhileAStandbyIsUnheardOrGetsAHandshake() {
        scene.after(SILENCE).cutOffStandbyAt(2, "0/3000000");
        assertThat(condition()).isInstanceOf(LeaderCondition.Well.class);

        scene.silentStandbyAt(3, "0/3000000", HostProbe.Result.ACCEPTED);
        assertThat(condition()).isInstanceOf(LeaderCondition.Well.class);
    }

    @Test
    void waitsForTheAgentOfAHostOnWhichPostgresMayOnlyBeRestarting() {
        scene.after(SILENCE)
                .silentStandbyAt(2, "0/3000000", HostProbe.Result.REFUSED)
                .silentStandbyAt(3, "0/3000000", HostProbe.Result.REFUSED);

        assertThat(condition()).isInstanceOf(LeaderCondition.Well.class);
    }

    private LeaderCondition condition() {
        var state = scene.state();
        return LeaderCondition.of(
                state, state.leader().orElseThrow(), scene.seen(), Timings.of(state.settings()), scene.now());
    }
}
