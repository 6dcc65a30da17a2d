package io.matriarch.agent.state;

import static io.matriarch.agent.state.AgentWorld.OTHER;
import static io.matriarch.agent.state.AgentWorld.lead;
import static io.matriarch.agent.state.AgentWorld.link;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RpoGuardTest {

    private static final long RPO = 1 << 20;
    private static final Duration STEP = Duration.ofMillis(10);

    private static AgentWorld primary() {
        var world = new AgentWorld().runningStandby().attached();
        world.links = List.of(link(OTHER, 0, world.position.value()));
        return world.told(lead(2)).runs(Duration.ofSeconds(1));
    }

    private static void writes(AgentWorld world, long bytes) {
        world.position = new Lsn(world.position.value() + bytes);
    }

    private static void catchesUp(AgentWorld world) {
        world.links = List.of(link(OTHER, 0, world.position.value()));
    }

    @Test
    void aPrimaryThatIsCutOffAcknowledgesNoMoreThanTheRpo() {
        for (var offset = 0; offset < 100; offset += 7) {
            var world = primary().runs(STEP.multipliedBy(offset));
            var replicated = world.position;
            world.etcdAnswers = false;

            // 1 MB a second.
            for (var step = 0; step < 700 && world.waitsFor().isEmpty(); step++) {
                writes(world, 10_000);
                world.runs(STEP);
            }

            assertThat(world.position.bytesAheadOf(replicated)).isBetween(RPO / 2, RPO);
            assertThat(world.waitsFor()).isEqualTo(StandbySet.of(List.of(OTHER)));
            assertThat(world.report().ailment()).contains(HealthCondition.COMMITS_HELD);
        }
    }

    @Test
    void aLonePrimaryThatReachesEtcdRecordsItsLagAndGoesOn() {
        var world = primary();
        world.links = List.of();

        writes(world, 100 * RPO);
        world.runs(Duration.ofSeconds(1));

        assertThat(world.lagOnRecord).isTrue();
        assertThat(world.waitsFor()).isEqualTo(StandbySet.NONE);

        catchesUp(world);
        assertThat(world.runs(Duration.ofSeconds(1)).lagOnRecord).isFalse();
    }

    @Test
    void commitsGoOnWhenEtcdAnswersAgain() {
        var world = held();

        world.etcdAnswers = true;
        world.runs(Duration.ofSeconds(2));

        assertThat(world.lagOnRecord).isTrue();
        assertThat(world.waitsFor()).isEqualTo(StandbySet.NONE);
    }

    @Test
    void commitsGoOnWhenAStandbyCatchesUp() {
        var world = held();

        catchesUp(world);

        assertThat(world.runs(Duration.ofSeconds(1)).waitsFor()).isEqualTo(StandbySet.NONE);
    }

    @Test
    void aStandbyThatKeepsUpMayLagByAllOfTheRpo() {
        var world = primary().forgetsActions();

        for (var check = 0; check < 40; check++) {
            catchesUp(world);
            writes(world, RPO * 3 / 4);
            world.runs(Duration.ofMillis(250));
        }

        assertThat(world.actions).noneMatch(action -> action instanceof Action.Call(var _, LeaseCall.RecordLag _));
    }

    @Test
    void theLagIsRecordedAgainInAnEtcdThatHasLostIt() {
        var world = primary();
        world.links = List.of();
        writes(world, RPO);
        assertThat(world.runs(Duration.ofSeconds(1)).lagOnRecord).isTrue();

        world.holder = Optional.empty();
        world.recorded = Epoch.NONE;
        world.lagOnRecord = false;

        assertThat(world.runs(Duration.ofSeconds(2)).lagOnRecord).isTrue();
    }

    @Test
    void aRecordThatAnEarlierAgentLeftIsClearedOnlyWhenAStandbyIsSeen() {
        var world = primary();
        world.links = List.of();
        world.lagOnRecord = true;

        assertThat(world.agentRestarts().runs(Duration.ofSeconds(3)).lagOnRecord)
                .isTrue();

        catchesUp(world);
        assertThat(world.runs(Duration.ofSeconds(1)).lagOnRecord).isFalse();
    }

    @Test
    void commitsAreHeldAndReleasedDuringLongWorkOnTheCatalogOrTheConfiguration() {
        for (var work : List.of(ServerWork.Converge.class, ServerWork.Reconfigure.class)) {
            var world = primary().slow(work);
            world.step(new Input.SoftwareInstalled());

            catchesUp(held(world.runs(Duration.ofSeconds(1))));

            assertThat(world.runs(Duration.ofSeconds(1)).waitsFor()).isEqualTo(StandbySet.NONE);
        }
    }

    @Test
    void commitsAreReleasedDuringTheBackoffOfFailedCatalogWork() {
        var world = primary().fails(ServerWork.Converge.class);
        world.step(new Input.SoftwareInstalled());

        catchesUp(held(world.runs(Duration.ofMinutes(1))));

        assertThat(world.runs(Duration.ofMillis(500)).waitsFor()).isEqualTo(StandbySet.NONE);
    }

    private static AgentWorld held() {
        return held(primary());
    }

    private static AgentWorld held(AgentWorld world) {
        world.etcdAnswers = false;
        writes(world, RPO);
        assertThat(world.runs(Duration.ofSeconds(1)).waitsFor().isEmpty()).isFalse();
        return world;
    }
}
