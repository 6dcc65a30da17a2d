package io.matriarch.agent.rules;

import static io.matriarch.agent.state.AgentWorld.TIMINGS;
import static io.matriarch.agent.state.AgentWorld.bootstrap;
import static io.matriarch.agent.state.AgentWorld.directory;
import static io.matriarch.agent.state.AgentWorld.follow;
import static io.matriarch.agent.state.AgentWorld.lead;
import static io.matriarch.agent.state.AgentWorld.persisted;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A1: a server is writable only until its write deadline; and what a restarted agent may assume. */
class FencingTest {

    private static final Duration AUTHORITY =
            TIMINGS.lease().ttl().minus(TIMINGS.lease().margin());

    private static AgentWorld leader() {
        return new AgentWorld().attached().told(bootstrap(1)).settles();
    }

    @Test
    void freezesTheServerWhenEtcdHasNotAnsweredForTheTtlLessTheMargin() {
        var world = leader();
        world.etcdAnswers = false;
        world.runs(AUTHORITY.minus(TIMINGS.lease().renewEvery()).minusMillis(300));
        assertThat(world.isWritable()).isTrue();
        world.runs(TIMINGS.lease().renewEvery().plusMillis(300));
        assertThat(world.isFrozen()).isTrue();
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void countsAuthorityFromWhenAKeepaliveWasSentAndNotFromItsAnswer() {
        var world = leader();
        var sent = world.now;
        world.etcdAnswers = false;
        world.runs(AUTHORITY);
        assertThat(world.isWritable()).isFalse();
        assertThat(world.now - sent).isEqualTo(AUTHORITY.toNanos());
    }

    @Test
    void killsBeforeAnythingElseWhenItWakesFromALongFreeze() {
        var world = leader();
        world.freezes(Duration.ofMinutes(1));
        var step = world.step(new Input.Tick());
        assertThat(step.actions().getFirst()).isInstanceOf(Action.Kill.class);
    }

    @Test
    void namesTheReasonForAKill() {
        assertThat(reasonToKill(leader().freezes(Duration.ofMinutes(1)), new Input.Tick()))
                .contains("not renewed in time");
        assertThat(reasonToKill(leader(), new Input.PostmasterExited())).contains("crashed");
    }

    private static String reasonToKill(AgentWorld world, Input input) {
        var step = world.step(input);
        assertThat(step.actions()).hasAtLeastOneElementOfType(Action.Kill.class);
        return LogMessages.reasonToKill(step.next(), world.now);
    }

    @Test
    void killsFirstAlsoWhenAnOrderIsWhatWakesIt() {
        var world = leader();
        world.freezes(Duration.ofMinutes(1));
        var step = world.step(
                new Input.Received(AgentWorld.CHANNEL, new io.matriarch.protocol.agent.ToAgent.Assign(follow(2))));
        assertThat(step.actions().getFirst()).isInstanceOf(Action.Kill.class);
        assertThat(step.actions()).noneMatch(action -> action instanceof Action.RunWork);
    }

    @Test
    void killsInTheMiddleOfAPromotion() {
        var world = new AgentWorld().runningStandby().attached().settles().slow(ServerWork.Promote.class);
        world.told(lead(2)).settles();
        world.etcdAnswers = false;
        world.runs(AUTHORITY);
        assertThat(world.works()).contains("Promote", "Kill");
        assertThat(world.running).isEmpty();
    }

    @Test
    void killsAgainWhenAStartWasUnderWayDuringTheKill() {
        var world = new AgentWorld().stopped(directory(false, true)).attached().slow(ServerWork.StartPrimary.class);
        world.told(lead(2)).settles();
        world.etcdAnswers = false;
        world.runs(AUTHORITY);
        assertThat(world.works()).contains("StartPrimary", "Kill");
        world.release().runs(Duration.ofMillis(100));
        assertThat(world.running).isEmpty();
        assertThat(world.postgres().state()).isEqualTo(ServerState.STOPPED);
    }

    /** It was about to accept writes that the other does not have. */
    @Test
    void killsAServerThatIsStillStartingWhenAnotherShallLead() {
        var world = new AgentWorld().stopped(directory(false, true)).attached().slow(ServerWork.StartPrimary.class);
        world.told(lead(2)).settles();
        assertThat(world.works()).endsWith("StartPrimary");
        world.told(follow(3, false)).runs(Duration.ofMillis(20));
        assertThat(world.works()).endsWith("StartPrimary", "Kill");
        world.release().runs(Duration.ofMillis(100));
        assertThat(world.running).isEmpty();
    }

    /** Its disk is stalled, and so is every poll. */
    @Test
    void doesNotSayThatAServerRunsThatItTriesToKill() {
        var world = leader();
        world.killWorks = false;
        world.etcdAnswers = false;
        world.looksHang = true;
        world.runs(Duration.ofSeconds(31));
        for (var i = 0; i < 200; i++) {
            assertThat(world.runs(Duration.ofMillis(10)).postgres().state())
                    .isIn(ServerState.STOPPING, ServerState.UNKNOWN);
        }
    }

    @Test
    void isStoppedOnlyWhenTheKillIsDone() {
        var world = leader();
        world.killWorks = false;
        world.etcdAnswers = false;
        world.runs(Duration.ofSeconds(32));
        assertThat(world.postgres().isStopped()).isFalse();
        assertThat(world.works().stream().filter("Kill"::equals).count()).isGreaterThan(5);
        world.killWorks = true;
        world.runs(Duration.ofSeconds(1));
        assertThat(world.postgres().state()).isEqualTo(ServerState.STOPPED);
    }

    @Test
    void givesTheKeyBackThatItMayHaveTaken() {
        var world = new AgentWorld().runningStandby().attached();
        world.saysWhoTookIt = false;
        world.told(lead(2)).runs(Duration.ofSeconds(1));
        assertThat(world.holder).contains(AgentWorld.SELF.value());
        assertThat(world.isWritable()).isFalse();
        world.told(follow(3)).settles();
        assertThat(world.holder).isEmpty();
    }

    /** An etcd that comes back refreshes every lease. */
    @Test
    void givesTheKeyBackAlsoWhenEtcdWasAwayForLongerThanTheLease() {
        var world = leader();
        world.etcdAnswers = false;
        world.told(follow(2, false)).runs(Duration.ofSeconds(30));
        world.etcdAnswers = true;
        world.runs(Duration.ofSeconds(2));
        assertThat(world.holder).isEmpty();
    }

    @Test
    void letsItsLeaseRunOutWhileItCannotEndTheServerForItsSuccessor() {
        var world = leader();
        world.killWorks = false;
        world.postmasterDies().told(follow(2, false)).runs(TIMINGS.lease().ttl());
        assertThat(world.report().authority()).isZero();
    }

    @Test
    void givesTheKeyBackOnlyWhenTheServerIsStopped() {
        var world = leader().slow(ServerWork.Stop.class);
        world.forgetsActions().told(follow(2, false)).runs(Duration.ofSeconds(5));
        assertThat(world.works()).containsExactly("Stop");
        assertThat(world.report().heldEpoch()).isPresent();
        world.release().settles();
        assertThat(world.works()).containsExactly("Stop", "Release");
    }

    @Test
    void doesNotTakeItsOwnKillForACrash() {
        var world = leader().agentRestarts();
        world.etcdAnswers = false;
        world.attached().runs(Duration.ofSeconds(30));

        assertThat(world.postgres().state()).isEqualTo(ServerState.STOPPED);
    }

    @Test
    void leadsAgainInPlaceWhenEtcdIsBack() {
        var world = leader();
        world.etcdAnswers = false;
        world.runs(Duration.ofSeconds(40));
        world.forgetsActions().etcdAnswers = true;
        world.runs(Duration.ofSeconds(3));
        assertThat(world.works()).startsWith("Acquire 1").contains("StartPrimary");
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void killsAtOnceWhenTheKeyIsAnothers() {
        var world = leader();
        world.keyHeld("pg-test-2", 2);
        world.runs(TIMINGS.lease().renewEvery().plusMillis(20));

        assertThat(world.running).isEmpty();
    }

    @Test
    void tellsTheDeadlineBeforeItStartsWhatMayWrite() {
        var world = new AgentWorld().attached().told(bootstrap(1)).settles();
        var start = world.actions.stream()
                .filter(action -> action instanceof Action.RunWork(var _, ServerWork.StartPrimary _))
                .findFirst()
                .orElseThrow();
        var before = world.actions.subList(0, world.actions.indexOf(start));
        assertThat(before.stream()
                        .filter(action -> action instanceof Action.MoveDeadline)
                        .reduce((_, last) -> last))
                .hasValueSatisfying(move ->
                        assertThat(((Action.MoveDeadline) move).untilNanos()).isPresent());
    }

    @Test
    void aRestartedAgentGoesOnWithoutARestartOfTheServer() {
        var world = leader().agentRestarts().attached().runs(Duration.ofSeconds(5));
        assertThat(world.works()).containsExactly("Count", "Converge");
        assertThat(world.postgres().isWritable()).isTrue();
        assertThat(world.report().heldEpoch()).isPresent();
    }

    @Test
    void aRestartedAgentKillsAPrimaryWhoseKeyIsLost() {
        var world = leader().agentRestarts();
        world.keyHeld("pg-test-2", 2);
        world.runs(Duration.ofMillis(50));

        assertThat(world.running).isEmpty();
    }

    @Test
    void aRestartedAgentThatCannotAskLetsAPrimaryGoOnForItsGraceOnly() {
        var world = leader().agentRestarts();
        world.etcdAnswers = false;
        world.runs(Duration.ofMillis(3_900));
        assertThat(world.isWritable()).isTrue();
        world.runs(Duration.ofMillis(150));
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void aRestartedAgentThatCannotAskGivesNoGraceOnceAnotherIsToLead() {
        var world = leader().agentRestarts().slow(ServerWork.Stop.class);
        world.etcdAnswers = false;
        world.attached().runs(Duration.ofSeconds(2));
        assertThat(world.isWritable()).isTrue();
        world.told(follow(2, false)).runs(Duration.ofMillis(200));
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void graceDoesNotLengthenAuthorityThatIsProven() {
        var world = leader().agentRestarts().attached();
        world.settles().keyHeld("pg-test-2", 2);
        world.runs(TIMINGS.lease().renewEvery().plusMillis(20));

        assertThat(world.running).isEmpty();
        assertThat(world.state.deadlineNanos()).isEmpty();
    }

    @Test
    void aRestartedAgentLeavesAStandbyAloneWithoutEtcd() {
        var world = new AgentWorld().runningStandby();
        world.etcdAnswers = false;
        world.runs(Duration.ofSeconds(10));
        assertThat(world.works()).isEmpty();
        assertThat(world.running).isPresent();
    }

    @Test
    void killsAPrimaryThatNobodyAssignedAndNoKeyCovers() {
        var world = new AgentWorld().runningPrimary().runs(Duration.ofSeconds(5));
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void killsAPrimaryThatSomebodyElseHasStarted() {
        var world = new AgentWorld(persisted(follow(2, false), 7).withoutLease())
                .stopped(directory(false, true))
                .runs(Duration.ofSeconds(5));
        world.runningPrimary().runs(Duration.ofSeconds(2));
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void graceEndsWithWhatThePredecessorHadLeft() {
        var world = leader();
        world.etcdAnswers = false;
        world.runs(AUTHORITY.minusSeconds(2));
        assertThat(world.isWritable()).isTrue();
        world.agentRestarts().runs(Duration.ofMillis(1_500));
        assertThat(world.isWritable()).isTrue();
        world.runs(Duration.ofMillis(510));
        assertThat(world.isWritable()).isFalse();
    }

    @Test
    void aRestartedAgentThatFindsNoDeadmanFreezesAPrimaryUntilItIsProvenItsOwn() {
        var world = leader();
        world.watchdogDeadline = new WatchdogDeadline.NoWatchdog();
        world.etcdAnswers = false;
        world.agentRestarts().runs(Duration.ofMillis(1));
        assertThat(world.isWritable()).isFalse();

        var proven = leader();
        proven.watchdogDeadline = new WatchdogDeadline.NoWatchdog();
        proven.agentRestarts().runs(Duration.ofSeconds(5));
        assertThat(proven.isWritable()).isTrue();
        assertThat(proven.works()).doesNotContain("Kill");
    }

    @Test
    void authorityDoesNotLastLongerThanTheDeadmanHasAcknowledged() {
        var world = leader();
        world.watchdogAnswers = false;
        world.runs(AUTHORITY.minus(TIMINGS.lease().renewEvery()).minusMillis(300));
        assertThat(world.isWritable()).isTrue();
        world.runs(TIMINGS.lease().renewEvery().plusMillis(300));
        assertThat(world.isWritable()).as("only the agent would watch over it").isFalse();
    }

    @Test
    void anotherDeadmanThatAnswersInTimeLetsItGoOn() {
        var world = leader();
        world.watchdogAnswers = false;
        world.runs(AUTHORITY.minusSeconds(2));
        world.watchdogAnswers = true;
        world.runs(Duration.ofMinutes(1));
        assertThat(world.isWritable()).isTrue();
        assertThat(world.works()).doesNotContain("Kill");
    }

    @Test
    void aDeadlineOfAnEarlierLifeOfTheServerThatIsAcknowledgedLateChangesNothing() {
        var world = leader();
        var old = world.state.deadlineNanos().orElseThrow();
        world.runs(Duration.ofSeconds(20));
        world.step(new Input.DeadlineAcknowledged(old));
        world.runs(Duration.ofSeconds(1));
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void aServerThatTurnsOutToBeAStandbyAndIsPromotedInTheSameStepIsGuardedAnew() {
        var world = new AgentWorld(PersistedState.NONE.accept(lead(1)))
                .runningStandby()
                .attached()
                .slow(ServerWork.Promote.class);
        world.runs(Duration.ofSeconds(1));
        assertThat(world.works()).containsExactly("Acquire 1", "Count", "Promote");
        world.agentRestarts().runs(Duration.ofSeconds(1));
        var promotion = world.actions.stream()
                .filter(action -> action instanceof Action.RunWork(var _, ServerWork.Promote _))
                .findFirst()
                .orElseThrow();
        assertThat(world.actions.subList(0, world.actions.indexOf(promotion)).stream()
                        .flatMap(action -> action instanceof Action.MoveDeadline(var until, var _)
                                ? Stream.of(until.isPresent())
                                : Stream.<Boolean>empty()))
                .endsWith(true, false, true);
    }

    @Test
    void nothingThatGivesWritesIsBegunBeforeADeadmanHasAnswered() {
        var world = new AgentWorld(PersistedState.NONE.accept(lead(1)))
                .runningStandby()
                .attached();
        world.watchdogAnswers = false;
        world.runs(Duration.ofSeconds(2));
        assertThat(world.works()).containsExactly("Acquire 1", "Count");
        assertThat(world.report().obstacle())
                .hasValueSatisfying(why -> assertThat(why).contains("waiting for the watchdog"));

        world.told(follow(2));
        world.watchdogAnswers = true;
        world.runs(Duration.ofSeconds(2));
        assertThat(world.works()).doesNotContain("Promote");
        assertThat(world.state.deadlineNanos()).isEmpty();
    }

    @Test
    void anAgentThatIsSlowToStartDoesNotKillItsStandby() {
        var world = new AgentWorld()
                .runningStandby()
                .attached()
                .told(AgentWorld.follow(1))
                .settles();

        world.agentRestarts()
                .slow(ServerWork.Adopt.class)
                .runs(Duration.ofSeconds(10))
                .release()
                .settles();

        assertThat(world.works()).doesNotContain("Kill", "Stop");
    }
}
