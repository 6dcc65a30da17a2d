package io.matriarch.agent.rules;

import static io.matriarch.agent.state.AgentWorld.OTHER;
import static io.matriarch.agent.state.AgentWorld.follow;
import static io.matriarch.agent.state.AgentWorld.lead;
import static io.matriarch.agent.state.AgentWorld.leadCounting;
import static io.matriarch.agent.state.AgentWorld.link;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What follows from small transactions that come back, and from those that do not. */
class HeartbeatTest {

    private static final StandbySet ONE = StandbySet.of(List.of(OTHER));
    private static final Duration LONG = Duration.ofMinutes(2);

    @Test
    void aLeaderThatStandbysVouchForGoesOnWithoutEtcd() {
        var world = counting();
        world.etcdAnswers = false;
        world.forgetsActions().runs(LONG);
        assertThat(world.isWritable()).isTrue();
        assertThat(world.works()).doesNotContain("Kill");
        assertThat(world.report().heldEpoch()).contains(new Epoch(2));
        assertThat(world.report().authority()).isPositive();
        assertThat(world.state.writeDeadlineNanos().orElseThrow() - world.now).isPositive();
    }

    @Test
    void itEndsWithItsAuthorityWhenNobodyVouchesForItEither() {
        var world = counting();
        world.etcdAnswers = false;
        world.runs(LONG);
        world.standbysAcknowledge = false;
        world.runs(AgentWorld.TIMINGS.lease().ttl());
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void whatStandbysSaidCountsFromWhenTheyWereAsked() {
        var world = counting();
        world.etcdAnswers = false;
        world.heartbeatMillis = 3_500;
        world.runs(LONG);
        assertThat(world.isWritable()).isTrue();
        world.heartbeatMillis = 4_500;
        world.runs(LONG);
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void inModeAsyncNobodyVouches() {
        var world = new AgentWorld().runningStandby().attached().told(lead(2)).settles();
        world.etcdAnswers = false;
        world.runs(AgentWorld.TIMINGS.lease().ttl());
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void nobodyVouchesWhileTheSetOfNobodyIsInForce() {
        // Its standbys lag behind the barrier, so the empty set stays on record.
        var world = new AgentWorld().runningStandby();
        world.attached().told(leadCounting(2, ONE)).runs(Duration.ofSeconds(5));
        assertThat(world.standbys.orElseThrow().record().inForce()).contains(StandbySet.NONE);
        world.etcdAnswers = false;
        world.runs(AgentWorld.TIMINGS.lease().ttl());
        assertThat(world.isWritable()).isFalse();
    }

    /** From then on the others wait for its lease alone, so that has to be the last to end. */
    @Test
    void countsOnUntilItsLeaseLastsAsLongAsWhatStandbysHaveSaid() {
        var world = counting();
        world.renews = false;
        world.runs(Duration.ofSeconds(4)).told(lead(2)).runs(Duration.ofSeconds(2));
        assertThat(world.standbys.orElseThrow().record().inForce()).containsExactly(ONE);
        world.renews = true;
        world.runs(Duration.ofSeconds(3));
        assertThat(world.standbys.orElseThrow().record().current()).isEqualTo(StandbySet.NONE);
    }

    @Test
    void itShowsTheKeyAgainOnceEtcdIsBack() {
        var world = counting();
        world.etcdAnswers = false;
        world.runs(LONG);
        world.holder = Optional.empty();
        world.etcdAnswers = true;
        world.forgetsActions().runs(Duration.ofSeconds(3));
        assertThat(world.works()).startsWith("Acquire 2").doesNotContain("Kill");
        assertThat(world.holder).contains(AgentWorld.SELF.value());
        assertThat(world.standbys.orElseThrow().record().inForce()).containsExactly(ONE);
    }

    @Test
    void itEndsAtOnceWhenEtcdSaysThatAnotherLeads() {
        var world = counting();
        world.etcdAnswers = false;
        world.runs(LONG);
        world.keyHeld(OTHER.value(), 3);
        world.etcdAnswers = true;
        world.forgetsActions().runs(Duration.ofSeconds(3));
        assertThat(world.works()).contains("Kill");
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void whatStandbysSaidOutlivesACrash() {
        var world = counting();
        world.etcdAnswers = false;
        world.runs(LONG);
        world.postmasterDies().runs(Duration.ofSeconds(4));
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void aNewAgentIsVouchedForAgain() {
        var world = counting();
        world.agentRestarts().attached().runs(Duration.ofSeconds(3));
        world.etcdAnswers = false;
        world.forgetsActions().runs(LONG);
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void tellsThatCommitsHangAndNotWhenTheyOnlyWaitForStandbys() {
        var world = counting();
        assertThat(world.report().ailment()).isEmpty();
        world.standbysAcknowledge = false;
        world.runs(Duration.ofSeconds(5));
        assertThat(world.report().ailment()).contains(HealthCondition.COMMITS_WAIT);
        world.diskCommits = false;
        world.runs(Duration.ofSeconds(5));
        assertThat(world.report().ailment()).isEmpty();
        world.runs(Duration.ofSeconds(4));
        assertThat(world.report().ailment()).contains(HealthCondition.COMMITS_HANG);
    }

    @Test
    void aCommitThatIsLateDoesNotHangWhileWalIsFlushed() {
        var world = new AgentWorld().runningStandby().attached().told(lead(2)).settles();
        world.diskCommits = false;

        for (var step = 1; step <= 20; step++) {
            world.position = new Lsn(step * 100_000L);
            world.links = List.of(AgentWorld.link(AgentWorld.OTHER, 0, step * 100_000L));
            assertThat(world.runs(Duration.ofSeconds(3)).report().servesWrites())
                    .isTrue();
        }
    }

    @Test
    void discardsWhatItMeasuredWhileItWasPausedItself() {
        var world = new AgentWorld().runningStandby().attached().told(lead(2)).settles();
        world.diskCommits = false;

        world.runs(Duration.ofSeconds(4)).freezes(Duration.ofSeconds(5)).settles();

        assertThat(world.report().servesWrites()).isTrue();
    }

    @Test
    void awaitsItsFirstWriteUntilAStandbyHasAcknowledgedOne() {
        var world = new AgentWorld().runningStandby().attached();
        world.standbysAcknowledge = false;
        assertThat(world.told(lead(2)).settles().report().awaitsFirstWrite()).isEmpty();

        world.told(AgentWorld.leadCounting(3, StandbySet.of(List.of(AgentWorld.OTHER))))
                .runs(Duration.ofSeconds(3));

        assertThat(world.isWritable()).isTrue();
        assertThat(world.report().awaitsFirstWrite()).contains(new Epoch(3));
        assertThat(counting().report().awaitsFirstWrite()).isEmpty();
    }

    @Test
    void tellsThatCommitsHangInModeAsync() {
        var world = new AgentWorld().runningStandby().attached().told(lead(2)).settles();
        world.runs(Duration.ofSeconds(5));
        assertThat(world.report().ailment()).isEmpty();
        world.diskCommits = false;
        world.runs(Duration.ofSeconds(5));
        assertThat(world.report().ailment()).isEmpty();
        world.runs(Duration.ofSeconds(4));
        assertThat(world.report().ailment()).contains(HealthCondition.COMMITS_HANG);
        assertThat(world.report().servesWrites()).isFalse();
        assertThat(world.isWritable())
                .as("whether it is replaced is not for the agent to say")
                .isTrue();
    }

    @Test
    void aServerWhoseDiskHangsIsKilledWhenAnotherShallLeadThoughThatCannotBeWrittenDown() {
        var world = new AgentWorld().runningStandby().attached().told(lead(2)).settles();
        world.diskCommits = false;
        world.diskWorks = false;
        world.runs(Duration.ofSeconds(5));
        world.forgetsActions().told(follow(3)).runs(Duration.ofSeconds(2));
        assertThat(world.works()).contains("Kill");
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void aServerThatHangsWhileItsInsideIsMadeIsKilledWhenAnotherShallLead() {
        var world = new AgentWorld().runningStandby().attached();
        world.slow.add(ServerWork.Converge.class);
        world.told(lead(2)).settles();
        world.diskCommits = false;
        world.silent = true;
        world.runs(Duration.ofSeconds(5));
        world.forgetsActions().told(follow(3)).runs(Duration.ofSeconds(2));
        assertThat(world.works()).contains("Kill");
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void aStandbyThatReceivesAndDoesNotApplySaysSo() {
        var world = new AgentWorld().runningStandby().attached().told(follow(2)).settles();
        world.applied = Optional.of(new Lsn(500));
        world.runs(Duration.ofSeconds(30));
        assertThat(world.report().ailment()).as("a query may hold it up").isEmpty();
        world.runs(Duration.ofSeconds(30));
        assertThat(world.report().ailment()).contains(HealthCondition.REPLAY_STANDS_STILL);
        world.applied = Optional.of(new Lsn(600));
        world.runs(Duration.ofSeconds(2));
        assertThat(world.report().ailment()).isEmpty();
    }

    /** A primary of epoch 2 with one synchronous standby. */
    private static AgentWorld counting() {
        var world = new AgentWorld().runningStandby();
        world.links = List.of(link(OTHER, 2, 1000));
        world.attached().told(leadCounting(2, ONE)).runs(Duration.ofSeconds(5));
        assertThat(world.standbys.orElseThrow().record().inForce()).containsExactly(ONE);
        return world;
    }
}
