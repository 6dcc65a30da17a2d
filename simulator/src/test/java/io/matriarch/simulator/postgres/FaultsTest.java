package io.matriarch.simulator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FaultsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    @Test
    void theAgentHearsOfAnExitAtOnceAndCallsItACrash() {
        var cluster = new TestServers(1);
        var exits = new AtomicInteger();
        cluster.server(1).onExit(exits::incrementAndGet);
        cluster.bootstrap();

        cluster.server(1).killPostmaster();

        assertThat(exits).hasValue(1);
        assertThat(cluster.look(1).state()).isEqualTo(ServerState.CRASHED);
        assertThat(cluster.look(1).position()).contains(cluster.server(1).position());
        assertThat(cluster.happened(TraceEvent.CeasedToBeWritable.class)).hasSize(1);
    }

    @Test
    void recoversForLongAfterMuchWasWritten() {
        var cluster = new TestServers(1);
        cluster.bootstrap();

        cluster.server(1).killUnderLoad(20);
        assertThat(restarted(cluster)).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(25));

        // A checkpoint follows recovery.
        cluster.server(1).killPostmaster();
        assertThat(restarted(cluster)).isLessThan(Duration.ofSeconds(5));
    }

    private static Duration restarted(TestServers cluster) {
        var begun = cluster.time.nowNanos();
        cluster.perform(1, new ServerWork.StartPrimary());
        cluster.until(cluster.server(1)::isWritable);
        return Duration.ofNanos(cluster.time.nowNanos() - begun);
    }

    @Test
    void anAdoptedServerIsWatchedToo() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        cluster.server(1).agentEnded();
        var exits = new AtomicInteger();
        cluster.server(1).onExit(exits::incrementAndGet);
        cluster.perform(1, new ServerWork.Adopt());

        cluster.server(1).killPostmaster();

        assertThat(exits).hasValue(1);
    }

    @Test
    void powerLossTakesWhatWasNotSynced() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        cluster.server(1).stallFsync(true);
        var answer = cluster.beginWrite(1);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(answer).hasNullValue();

        cluster.server(1).hostCrashed(true);
        cluster.server(1).stallFsync(false);
        cluster.server(1).hostBooted();
        cluster.pass(Duration.ofSeconds(1));

        assertThat(answer).as("nobody is left to say so").hasNullValue();
        var lost = cluster.happened(TraceEvent.WalDiscarded.class).getLast();
        assertThat(lost.quarantined()).isFalse();
        assertThat(cluster.server(1).position()).isEqualTo(lost.from());
        cluster.done(1, new ServerWork.StartPrimary());
        cluster.until(() -> cluster.server(1).isWritable());
    }

    @Test
    void aCrashWithoutPowerLossKeepsWhatWasWritten() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        cluster.server(1).stallFsync(true);
        cluster.beginWrite(1);
        cluster.pass(Duration.ofSeconds(1));
        var flushed = cluster.server(1).position();

        cluster.server(1).hostCrashed(false);

        assertThat(cluster.server(1).position().bytesAheadOf(flushed)).isPositive();
        assertThat(cluster.happened(TraceEvent.WalDiscarded.class)).isEmpty();
    }

    @Test
    void aStalledFsyncHangsCommitsUntilItGoesOn() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        cluster.server(1).stallFsync(true);
        var answer = cluster.beginWrite(1);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(answer).hasNullValue();
        assertThat(cluster.look(1).isWritable()).isTrue();

        cluster.server(1).stallFsync(false);
        cluster.pass(Duration.ofMillis(100));
        assertThat(answer.get()).isInstanceOf(WriteAnswer.Committed.class);
    }

    @Test
    void whatWaitsForTheDiskCannotBeKilled() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        cluster.server(1).stallFsync(true);
        cluster.beginWrite(1);
        cluster.pass(Duration.ofMillis(100));

        assertThat(cluster.kill(1)).isInstanceOf(Outcome.TimedOut.class);
        assertThat(cluster.server(1).isWritable()).isFalse();
        assertThat(cluster.look(1).state()).isEqualTo(ServerState.UNKNOWN);

        cluster.server(1).stallFsync(false);
        assertThat(cluster.kill(1)).isEqualTo(new Outcome.Done());
    }

    @Test
    void aFullDiskRefusesWritesAndEndsTheServerAtTheNextCheckpointAndKeepsItDown() {
        var cluster = TestServers.streaming(2);
        cluster.server(1).fillDisk(true);
        assertThat(cluster.server(1).isRunning()).isTrue();

        assertThat(cluster.write(1)).isInstanceOf(WriteAnswer.Refused.class);
        assertThat(cluster.server(1).isRunning()).isTrue();
        assertThat(cluster.outcome(1, new ServerWork.Checkpoint())).isInstanceOf(Outcome.Failed.class);
        assertThat(cluster.server(1).isRunning()).isFalse();
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.outcome(1, new ServerWork.StartPrimary())).isInstanceOf(Outcome.Failed.class);

        cluster.server(1).fillDisk(false);
        cluster.done(1, new ServerWork.StartPrimary());
        cluster.until(() -> cluster.server(1).isWritable());
    }

    @Test
    void aFullDiskEndsAStandbyWhenMoreWalComes() {
        var cluster = TestServers.streaming(2);
        cluster.server(2).fillDisk(true);
        cluster.write(1);
        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.server(2).isRunning()).isFalse();
    }

    @Test
    void aHungServerAnswersWhenItGoesOn() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        cluster.look(1);
        cluster.server(1).hang(true);
        var answer = cluster.beginWrite(1);
        var before = cluster.time.nowNanos();

        var report = cluster.look(1);
        assertThat(report.state()).isEqualTo(ServerState.UNKNOWN);
        assertThat(cluster.time.nowNanos() - before)
                .isEqualTo(Duration.ofSeconds(1).toNanos());
        assertThat(answer).hasNullValue();

        cluster.server(1).hang(false);
        cluster.pass(Duration.ofMillis(100));
        assertThat(answer.get()).isInstanceOf(WriteAnswer.Committed.class);
    }

    @Test
    void aHungServerIsStoppedByForce() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        cluster.server(1).hang(true);

        cluster.done(1, new ServerWork.Stop(Duration.ofSeconds(3)));

        assertThat(cluster.server(1).isRunning()).isFalse();
        assertThat(cluster.look(1).state()).isEqualTo(ServerState.STOPPED);
    }

    @Test
    void exhaustedConnectionsRefuseClientsAndBlindTheAgent() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        cluster.look(1);
        cluster.server(1).exhaustConnections(true);

        assertThat(cluster.write(1)).isInstanceOf(WriteAnswer.Refused.class);
        assertThat(cluster.look(1).state()).isEqualTo(ServerState.UNKNOWN);
    }

    @Test
    void aStalledMachineGoesOnWhereItWas() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        var answer = cluster.beginWrite(1);
        cluster.server(1).stall(true);
        var late = cluster.beginWrite(1);
        cluster.pass(Duration.ofSeconds(30));
        assertThat(answer).hasNullValue();

        cluster.server(1).stall(false);
        cluster.pass(Duration.ofMillis(100));

        assertThat(answer.get()).isInstanceOf(WriteAnswer.Committed.class);
        assertThat(late.get()).isInstanceOf(WriteAnswer.Committed.class);
    }

    @Test
    void aKilledPrimaryBreaksWhatItHasNotAnswered() {
        var cluster = new TestServers(1);
        cluster.bootstrap();
        var answer = cluster.beginWrite(1);

        cluster.server(1).killPostmaster();

        assertThat(answer.get()).isInstanceOf(WriteAnswer.Broken.class);
    }

    @Test
    void aLaggardDoesNotHoldUpAShutdown() {
        var cluster = TestServers.streaming(3);
        cluster.network.cut(TestServers.place(1), TestServers.place(3));
        cluster.network.cut(TestServers.place(3), TestServers.place(1));
        var before = cluster.time.nowNanos();

        cluster.done(1, new ServerWork.Stop(Duration.ofSeconds(30)));

        assertThat(cluster.time.nowNanos() - before)
                .isLessThan(Duration.ofSeconds(4).toNanos());
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.server(2).position()).isEqualTo(cluster.server(1).position());
    }

    @Test
    void aKillDuringAStartIsNotMissed() {
        var cluster = new TestServers(1);
        cluster.done(1, new ServerWork.Initialize());
        cluster.begin(1, new ServerWork.StartPrimary(), _ -> {});

        cluster.kill(1);
        cluster.pass(Duration.ofSeconds(5));

        assertThat(cluster.server(1).isRunning()).isFalse();
    }

    @Test
    void aPromotionOfAHungStandbyHappensWhenItGoesOn() {
        var cluster = TestServers.streaming(2);
        cluster.server(2).hang(true);

        assertThat(cluster.outcome(2, new ServerWork.Promote(PATIENCE, Optional.empty())))
                .isInstanceOf(Outcome.TimedOut.class);
        assertThat(cluster.server(2).isWritable()).isFalse();

        cluster.server(2).hang(false);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.server(2).isWritable()).isTrue();
    }

    @Test
    void anAgentThatDiesDuringARewindLeavesNothingUsable() {
        var cluster = TestServers.streaming(2);
        cluster.cutOff(1);
        cluster.write(1);
        cluster.kill(1);
        cluster.done(2, new ServerWork.Promote(PATIENCE, Optional.empty()));
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(5));
        cluster.begin(1, new ServerWork.Rewind(TestServers.upstream(2)), _ -> {});
        cluster.pass(Duration.ofMillis(600));

        cluster.server(1).agentEnded();

        assertThat(cluster.look(1).failure().orElseThrow()).contains("unusable");
    }
}
