package io.matriarch.agent.rules;

import static io.matriarch.agent.state.AgentWorld.bootstrap;
import static io.matriarch.agent.state.AgentWorld.follow;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.Action;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.agent.ToAgent.Work;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** PostgreSQL ends by itself under a live agent. */
class CrashTest {

    private static AgentWorld leader() {
        return new AgentWorld().attached().told(bootstrap(1)).settles().forgetsActions();
    }

    private static AgentWorld standby() {
        return new AgentWorld()
                .runningStandby()
                .attached()
                .told(follow(1))
                .settles()
                .forgetsActions();
    }

    @Test
    void tellsOfACrashWithTheEndOfTheWalWithinMilliseconds() {
        var world = leader();
        world.position = new Lsn(4711);
        world.postmasterDies().runs(Duration.ofMillis(15));
        assertThat(world.works()).containsExactly("Kill");
        assertThat(world.postgres().state()).isEqualTo(ServerState.CRASHED);
        assertThat(world.postgres().position()).contains(new Lsn(4711));
        assertThat(world.report().heldEpoch()).isPresent();
    }

    @Test
    void noticesACrashOfWhichNobodyTold() {
        var world = leader();
        world.running = java.util.Optional.empty();
        world.runs(Duration.ofMillis(300));
        assertThat(world.postgres().state()).isEqualTo(ServerState.CRASHED);
    }

    @Test
    void killsBackendsThatOutliveTheirPostmaster() {
        var world = leader();
        world.leftovers = true;
        world.postmasterDies().runs(Duration.ofMillis(30));
        assertThat(world.works()).containsExactly("Kill");
        assertThat(world.postgres().state()).isEqualTo(ServerState.CRASHED);
    }

    @Test
    void doesNotKillAServerThatMerelyDoesNotAnswer() {
        var world = leader();
        world.leftovers = true;
        world.runs(Duration.ofSeconds(5));
        assertThat(world.postgres().state()).isEqualTo(ServerState.UNKNOWN);
    }

    @Test
    void keepsTheKeyAndWaitsTwoSecondsForTheOrchestrator() {
        var world = leader();
        world.postmasterDies().runs(Duration.ofMillis(1_900));
        assertThat(world.works()).containsExactly("Kill");
        world.runs(Duration.ofMillis(300));
        assertThat(world.works()).containsExactly("Kill", "StartPrimary", "Converge");
        assertThat(world.isWritable()).isTrue();
    }

    /** A successor may have been chosen by the end of its WAL, without this agent learning of it. */
    @Test
    void saysInEtcdThatItLeadsOnBeforeItAcceptsWritesAgain() {
        var world = leader();
        world.postmasterDies().runs(Duration.ofMillis(1_900));
        assertThat(affirmations(world)).isZero();
        world.runs(Duration.ofMillis(300));
        assertThat(affirmations(world)).isEqualTo(1);
    }
    /** A failover may have been decided meanwhile, and would lose what is written now. */
    @Test
    void restartsWithoutAnAnswerOfEtcdOnlyWhenThatIsOrdered() {
        var world = leader();
        world.postmasterDies().runs(Duration.ofMillis(1_900));
        world.etcdAnswers = false;
        assertThat(world.runs(Duration.ofSeconds(2)).isWritable()).isFalse();

        world.told("restart", world.report().accepted().value(), ToAgent.Work.RESTART)
                .runs(Duration.ofMillis(1_300));
        assertThat(world.isWritable()).isTrue();
    }

    private static long affirmations(AgentWorld world) {
        return world.actions.stream()
                .filter(action -> action instanceof Action.Call(var _, LeaseCall.Affirm _))
                .count();
    }

    @Test
    void restartsInPlaceAtOnceWhenItShallLeadAgainAfterAll() {
        var world = leader();
        world.postmasterDies().runs(Duration.ofMillis(20));
        world.told(AgentWorld.lead(2)).runs(Duration.ofMillis(200));
        assertThat(world.works()).contains("StartPrimary");
    }

    @Test
    void restartsInPlaceAtOnceWhenToldTo() {
        var world = leader();
        world.postmasterDies().runs(Duration.ofMillis(20));
        world.told("op-1", 1, Work.RESTART).runs(Duration.ofMillis(50));
        assertThat(world.isWritable()).isTrue();
        assertThat(world.report().outcomes())
                .singleElement()
                .satisfies(outcome -> assertThat(outcome.failure()).isEmpty());
    }

    @Test
    void restartsInPlaceAtOnceWhenNobodyIsAttached() {
        var world = leader();
        world.step(new Input.ChannelClosed(AgentWorld.CHANNEL));
        world.postmasterDies().runs(Duration.ofMillis(50));
        assertThat(world.isWritable()).isTrue();
    }

    @Test
    void goesOnToLeadWhenTheWordThatItWasLostComesTooLate() {
        var lost = ((Assignment.Follow) follow(2, false)).forSuspectedPrimary();
        var world = leader();
        world.postmasterDies().runs(Duration.ofSeconds(3));
        assertThat(world.isWritable()).isTrue();
        world.told(lost).runs(Duration.ofMillis(100));
        assertThat(world.isWritable()).isTrue();
        assertThat(world.report().accepted()).isEqualTo(new Epoch(1));
    }

    @Test
    void givesWayToWhoeverReplacesItWhileItIsLostOrByWish() {
        var lost = ((Assignment.Follow) follow(2, false)).forSuspectedPrimary();
        var crashed = leader();
        crashed.postmasterDies().runs(Duration.ofMillis(20)).told(lost).runs(Duration.ofMillis(5));
        assertThat(crashed.holder).isEmpty();
        var well = leader();
        well.told(follow(2, false)).runs(Duration.ofMillis(100));
        assertThat(well.isWritable()).isFalse();
    }

    @Test
    void givesTheKeyBackAtOnceWhenAnotherShallLead() {
        var world = leader();
        world.postmasterDies()
                .runs(Duration.ofMillis(20))
                .told(follow(2, false))
                .runs(Duration.ofMillis(5));
        assertThat(world.works()).containsExactly("Kill", "Release");
        assertThat(world.holder).isEmpty();
    }

    @Test
    void waitsLongerAfterEveryCrash() {
        var world = leader();
        world.step(new Input.ChannelClosed(AgentWorld.CHANNEL));
        for (var crash = 0; crash < 60; crash++) {
            if (world.running.isPresent()) {
                world.postmasterDies();
            }
            world.runs(Duration.ofSeconds(1));
        }
        var starts = world.works().stream().filter("StartPrimary"::equals).count();
        assertThat(starts).isBetween(3L, 8L);
    }

    @Test
    void startsACrashedStandbyAgain() {
        var world = standby();
        world.postmasterDies().runs(Duration.ofMillis(100));
        assertThat(world.works()).startsWith("Kill", "CheckFit", "StartStandby");
    }

    @Test
    void copiesAStandbyThatEndsAgainAndAgainButOnlyOnce() {
        var world = standby();
        world.streams = false;
        for (var second = 0; second < 600; second++) {
            if (world.running.isPresent()) {
                world.postmasterDies();
            }
            world.runs(Duration.ofSeconds(1));
        }
        assertThat(world.works()).filteredOn("Clone"::equals).hasSize(1);
        assertThat(world.works().indexOf("Clone"))
                .isGreaterThan(world.works().indexOf("StartStandby"))
                .isLessThan(world.works().lastIndexOf("StartStandby"));
    }

    @Test
    void doesNotTakeAnEndThatWasAskedForForACrash() {
        var world = leader().told("op-1", 1, Work.RESTART);
        world.step(new Input.PostmasterExited());
        world.settles();
        assertThat(world.works()).containsExactly("Stop", "StartPrimary", "Converge");
    }

    @Test
    void endsWhatACrashHasLeftWithoutLookingFirst() {
        var world = leader();
        world.postmasterDies();
        assertThat(world.works()).containsExactly("Kill");
    }

    @Test
    void namesTheProcessThatWasKilled() {
        var world = leader();
        world.step(new Input.ExitExplained("server process (PID 7) was terminated by signal 9: Killed"));
        world.postmasterDies().runs(Duration.ofMillis(15));
        assertThat(world.postgres().crashCause()).contains("server process (PID 7) was terminated by signal 9: Killed");
        world.runs(Duration.ofSeconds(5)).postmasterDies().runs(Duration.ofMillis(15));
        assertThat(world.postgres().crashCause()).isEmpty();
    }

    @Test
    void killsAndRestartsAServerThatAcceptsNoLogins() {
        for (var world : List.of(leader(), standby())) {
            var failure = loginsFail(world);
            world.step(failure);
            assertThat(world.postgres().crashCause()).contains("its agent killed it because it is frozen");
            world.runs(Duration.ofSeconds(5));
            assertThat(world.works()).containsOnlyOnce("Kill");
            assertThat(world.postgres().state()).isEqualTo(ServerState.RUNNING);

            world.step(failure);
            assertThat(world.runs(Duration.ofSeconds(1)).works())
                    .as("the news was of the former server")
                    .containsOnlyOnce("Kill");
        }
    }

    @Test
    void killsForLoginsInNoPausedCluster() {
        var world = leader().told(new ToAgent.Configure(AgentWorld.paused())).settles();
        world.step(loginsFail(world));
        assertThat(world.runs(Duration.ofSeconds(1)).works()).doesNotContain("Kill");
    }

    private static Input loginsFail(AgentWorld world) {
        return new Input.LoginsFail(world.step(new Input.Tick()).next().server().sinceNanos(), "it is frozen");
    }
}
