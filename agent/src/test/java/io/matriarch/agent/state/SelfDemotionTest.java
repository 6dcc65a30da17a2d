package io.matriarch.agent.state;

import static io.matriarch.agent.state.AgentWorld.SELF;
import static io.matriarch.agent.state.AgentWorld.bootstrap;
import static io.matriarch.agent.state.AgentWorld.lead;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.ToAgent.Configure;
import io.matriarch.protocol.agent.ToAgent.Work;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An unavailable primary that no orchestrator reaches. */
class SelfDemotionTest {

    private static final Duration SOON = Duration.ofSeconds(19);

    /** The same for a server that answers and waits for its disk. */
    private static final Duration SOONER = Duration.ofSeconds(9);

    /** What hangs is noticed after two seconds. */
    private static final Duration LATER = Duration.ofSeconds(4);

    private final AgentWorld world =
            new AgentWorld().attached().told(bootstrap(1)).settles().forgetsActions();

    /** The first to notice is a commit of its agent. */
    private void hangs() {
        world.diskCommits = false;
        world.runs(Duration.ofSeconds(1));
        world.silent = true;
    }

    @Test
    void killsAServerThatHangsForLongAndGivesTheKeyBack() {
        hangs();
        world.runs(SOON);
        assertThat(world.works()).isEmpty();
        assertThat(world.holder).contains(SELF.value());

        world.runs(LATER);
        assertThat(world.works()).containsExactly("Kill", "Release");
        assertThat(world.holder).isEmpty();
    }

    @Test
    void soItDoesInHalfTheTimeWhenCommitsHang() {
        world.diskCommits = false;
        world.runs(SOONER);
        assertThat(world.works()).isEmpty();

        world.runs(LATER);
        assertThat(world.works()).first().isEqualTo("Kill");
        assertThat(world.holder).isEmpty();
    }

    @Test
    void givesTheKeyBackWhenTheServerCannotBeStarted() {
        world.fails(ServerWork.StartPrimary.class).postmasterDies().runs(SOON);
        assertThat(world.holder).contains(SELF.value());
        world.runs(LATER);
        assertThat(world.holder).isEmpty();
    }

    /** Another member may have it by then. */
    @Test
    void startsNothingAfterItHasPerhapsGivenTheKeyBack() {
        world.saysWhoGaveItBack = false;
        world.fails(ServerWork.StartPrimary.class).postmasterDies().runs(SOON);
        while (world.holder.isPresent()) {
            world.runs(Duration.ofMillis(10));
        }
        world.holder = Optional.of("pg-test-2");
        world.etcdAnswers = false;
        world.succeeds(ServerWork.StartPrimary.class)
                .forgetsActions()
                .told("restart", 1, Work.RESTART)
                .runs(Duration.ofSeconds(30));
        assertThat(world.works()).doesNotContain("StartPrimary");
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void triesAgainAfterALeaseWhenNobodyElseHasComeToLead() {
        hangs();
        world.runs(SOON.plus(LATER));
        world.silent = false;
        world.diskCommits = true;
        world.runs(Duration.ofSeconds(5));
        assertThat(world.holder).isEmpty();
        world.runs(Duration.ofSeconds(6));
        assertThat(world.holder).contains(SELF.value());
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void leavesAServerAloneThatServesAgainInTime() {
        world.heartbeatMillis = SOONER.toMillis();
        world.runs(Duration.ofMinutes(2));
        assertThat(world.works()).isEmpty();
        world.heartbeatMillis = SOONER.plus(LATER).toMillis();
        world.runs(Duration.ofMinutes(2));
        assertThat(world.works()).contains("Kill");
    }

    /** Such as one that has no connection left for it: others have theirs. */
    @Test
    void leavesAServerAloneThatRefusesItsAgent() {
        world.leftovers = true;
        world.runs(Duration.ofMinutes(2));
        assertThat(world.postgres().state()).isEqualTo(ServerState.UNKNOWN);
        assertThat(world.works()).isEmpty();
        assertThat(world.holder).contains(SELF.value());
    }

    @Test
    void leavesAServerAloneThatRecovers() {
        world.postmasterDies().runs(Duration.ofSeconds(1));
        world.starting = true;
        world.runs(Duration.ofMinutes(2));
        assertThat(world.works()).containsExactly("Kill", "StartPrimary");
        assertThat(world.holder).contains(SELF.value());
    }

    @Test
    void leavesAServerAloneThatIsBeingRestarted() {
        hangs();
        world.slow(ServerWork.Stop.class).told("restart", 1, Work.RESTART);
        world.runs(Duration.ofMinutes(2));
        assertThat(world.works()).containsExactly("Stop");
        assertThat(world.holder).contains(SELF.value());
    }

    @Test
    void leavesAServerAloneWhileFailoversArePaused() {
        world.told(new Configure(AgentWorld.paused()));
        hangs();
        world.runs(Duration.ofMinutes(2));
        assertThat(world.works()).doesNotContain("Kill");
        assertThat(world.holder).contains(SELF.value());
    }

    @Test
    void aCandidateThatWaitsForTheKeyHasItsTimeOnceItHasIt() {
        var candidate = new AgentWorld()
                .runningStandby()
                .attached()
                .keyHeld("pg-test-2", 1)
                .told(lead(2));
        candidate.runs(Duration.ofMinutes(1));
        candidate.holder = Optional.empty();
        candidate.runs(Duration.ofSeconds(2));
        assertThat(candidate.isWritable()).isTrue();
        assertThat(candidate.works()).doesNotContain("Kill");
    }

    @Test
    void startsAServerThatWasStoppedForLongWithHandsOff() {
        world.told(new Configure(AgentWorld.paused().withHandsOff())).settles();
        world.postmasterDies().runs(Duration.ofMinutes(2));
        world.told(new Configure(AgentWorld.config())).runs(LATER);
        assertThat(world.works()).doesNotContain("Release");
        assertThat(world.isWritable()).isTrue();
    }
}
