package io.matriarch.simulator.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicationTest {

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static Fit fit(TestServers cluster, int seq, int leader) {
        return ((WorkResult.Fitted) cluster.perform(seq, new ServerWork.CheckFit(TestServers.upstream(leader)))).fit();
    }

    /** Server 2 is primary on a new timeline, and server 1 has more WAL on the old one. */
    private static TestServers diverged() {
        var cluster = TestServers.streaming(3);
        cluster.cutOff(1);
        cluster.write(1);
        cluster.pass(Duration.ofSeconds(8));
        cluster.kill(1);
        cluster.done(2, new ServerWork.Promote(PATIENCE, Optional.empty()));
        cluster.done(2, new ServerWork.Converge());
        cluster.done(2, new ServerWork.Checkpoint());
        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(1));
        return cluster;
    }

    @Test
    void aStandbyThatIsCutOffHasExactlyWhatWasSentBefore() {
        var cluster = TestServers.streaming(2);
        cluster.write(1);
        cluster.pass(Duration.ofSeconds(1));
        var before = cluster.server(1).position();
        cluster.cutOff(2);
        cluster.write(1);
        cluster.pass(Duration.ofSeconds(3));

        assertThat(cluster.server(2).position()).isEqualTo(before);
        assertThat(cluster.look(2).upstream().orElseThrow().silence().orElseThrow())
                .isGreaterThan(Duration.ofSeconds(2));

        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(4));
        assertThat(cluster.server(2).position()).isEqualTo(cluster.server(1).position());
    }

    @Test
    void aStandbyWhoseWalIsRemovedCannotStreamAndSaysSo() {
        var cluster = TestServers.streaming(3);
        cluster.server(3).breakReplication(true);
        cluster.write(1);
        cluster.pass(Duration.ofSeconds(1));
        cluster.server(1).removeWalAfter(cluster.server(3).position());
        cluster.server(3).breakReplication(false);
        cluster.pass(Duration.ofSeconds(5));

        assertThat(cluster.server(3).upstream()).isEmpty();
        assertThat(fit(cluster, 3, 1)).isInstanceOf(Fit.WalRemoved.class);
        assertThat(cluster.server(2).isStreamingFrom(TestServers.instance(1))).isTrue();
        assertThat(fit(cluster, 2, 1)).isInstanceOf(Fit.CanStream.class);
    }

    @Test
    void aStandbyStreamsAgainAlsoWhenItsHostWasLostWhileThatOfTheUpstreamStoodStill() {
        var cluster = TestServers.streaming(2);
        cluster.server(1).stall(true);
        cluster.pass(Duration.ofSeconds(1));
        cluster.server(2).hostCrashed(true);
        cluster.pass(Duration.ofSeconds(6));
        cluster.server(1).stall(false);
        cluster.server(2).hostBooted();
        cluster.done(2, new ServerWork.StartStandby(TestServers.upstream(1)));
        cluster.pass(Duration.ofSeconds(15));
        assertThat(cluster.server(2).isStreamingFrom(TestServers.instance(1))).isTrue();
    }

    @Test
    void aStandbyThatStoodStillWhileACutOffUpstreamEndedGivesUpAndComesBack() {
        var cluster = TestServers.streaming(2);
        cluster.server(2).stall(true);
        cluster.cutOff(1);
        cluster.kill(1);
        cluster.pass(Duration.ofSeconds(1));
        cluster.server(2).stall(false);
        cluster.pass(Duration.ofSeconds(15));
        assertThat(cluster.server(2).upstream()).isEmpty();

        cluster.network.heal();
        cluster.done(1, new ServerWork.StartPrimary());
        cluster.pass(Duration.ofSeconds(7));
        assertThat(cluster.server(2).isStreamingFrom(TestServers.instance(1))).isTrue();
    }

    @Test
    void aStandbyThatIsCutOffGivesUpAndComesBack() {
        var cluster = TestServers.streaming(2);
        cluster.cutOff(2);
        cluster.pass(Duration.ofSeconds(15));

        assertThat(cluster.server(2).upstream()).isEmpty();
        assertThat(cluster.look(1).standbys()).isEmpty();

        cluster.network.heal();
        cluster.pass(Duration.ofSeconds(7));
        assertThat(cluster.server(2).isStreamingFrom(TestServers.instance(1))).isTrue();
    }

    @Test
    void anIdlePrimaryIsHeardWithinHalfOfTheReceiversTimeout() {
        var cluster = TestServers.streaming(2);

        for (var second = 0; second < 40; second++) {
            cluster.pass(Duration.ofMillis(997));
            assertThat(cluster.look(2).upstream().orElseThrow().silence().orElseThrow())
                    .isLessThan(Duration.ofMillis(6_100));
        }
    }

    @Test
    void aHungPrimaryFallsSilentAndIsGivenUp() {
        var cluster = TestServers.streaming(2);
        cluster.server(1).hang(true);
        cluster.pass(Duration.ofMillis(6_400));

        var upstream = cluster.look(2).upstream().orElseThrow();
        assertThat(upstream.streaming()).isTrue();
        assertThat(upstream.silence().orElseThrow()).isGreaterThan(Duration.ofMillis(6_100));
        cluster.pass(Duration.ofSeconds(6));
        assertThat(cluster.look(2).upstream().orElseThrow().streaming()).isFalse();

        cluster.server(1).hang(false);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(cluster.server(2).isStreamingFrom(TestServers.instance(1))).isTrue();
    }

    @Test
    void theDeathOfThePrimaryIsHeardAtOnceAndThatOfItsMachineIsNot() {
        var cluster = TestServers.streaming(2);
        cluster.server(1).killPostmaster();
        cluster.pass(Duration.ofMillis(50));
        assertThat(cluster.server(2).upstream()).isEmpty();

        var other = TestServers.streaming(2);
        other.server(1).hostCrashed(false);
        other.pass(Duration.ofSeconds(2));
        assertThat(other.server(2).upstream()).isPresent();
        other.pass(Duration.ofSeconds(11));
        assertThat(other.server(2).upstream()).isEmpty();
    }

    @Test
    void aStandbyFollowsTheNewTimelineOfItsUpstream() {
        var cluster = TestServers.streaming(3);
        cluster.kill(1);
        cluster.done(2, new ServerWork.Promote(PATIENCE, Optional.empty()));
        cluster.done(3, new ServerWork.Follow(TestServers.upstream(2)));
        cluster.pass(Duration.ofSeconds(2));
        assertThat(cluster.server(3).upstream()).as("without a slot").isEmpty();

        cluster.done(2, new ServerWork.Converge());
        cluster.pass(Duration.ofSeconds(1));
        var committed = (WriteAnswer.Committed) cluster.write(2);
        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.server(3).isStreamingFrom(TestServers.instance(2))).isTrue();
        assertThat(cluster.server(3).timeline()).contains(new Timeline(2));
        assertThat(cluster.server(3).holds(committed.timeline(), committed.end()))
                .isTrue();
        assertThat(cluster.server(2).slots()).isEqualTo(List.of("pg_test_1", "pg_test_3"));
    }

    @Test
    void aDivergedPrimaryHasToBeRewound() {
        var cluster = diverged();
        var lost = cluster.server(1).position();

        assertThat(fit(cluster, 1, 2)).isInstanceOf(Fit.Diverged.class);
        cluster.done(1, new ServerWork.StartStandby(TestServers.upstream(2)));
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.server(1).upstream()).isEmpty();
        assertThat(cluster.server(1).obstacle()).contains("history");

        cluster.done(1, new ServerWork.Stop(PATIENCE));
        cluster.done(1, new ServerWork.Rewind(TestServers.upstream(2)));
        var discarded = cluster.happened(TraceEvent.WalDiscarded.class).getLast();
        assertThat(discarded.quarantined()).isTrue();
        assertThat(discarded.timeline()).isEqualTo(new Timeline(1));
        assertThat(discarded.to()).isEqualTo(lost);
        assertThat(cluster.server(1).holds(new Timeline(1), lost)).isFalse();

        cluster.done(1, new ServerWork.StartStandby(TestServers.upstream(2)));
        cluster.until(() -> cluster.server(1).isStreamingFrom(TestServers.instance(2)));
        assertThat(cluster.server(1).timeline()).contains(new Timeline(2));
    }

    @Test
    void aRewindThatFailsHalfwayLeavesNothingUsableAndACloneHelps() {
        var cluster = diverged();
        cluster.server(1).failRewinds(true);

        assertThat(cluster.outcome(1, new ServerWork.Rewind(TestServers.upstream(2))))
                .isInstanceOf(Outcome.Failed.class);
        assertThat(cluster.look(1).failure().orElseThrow()).contains("unusable");
        assertThat(cluster.outcome(1, new ServerWork.StartPrimary())).isInstanceOf(Outcome.Failed.class);

        cluster.join(1, 2);
        assertThat(cluster.server(1).hasLeftover())
                .as("what is not whole is no leftover")
                .isFalse();
    }

    @Test
    void aCloneKeepsTheOldDirectoryUntilItIsDiscarded() {
        var cluster = diverged();
        cluster.join(1, 2);

        assertThat(cluster.happened(TraceEvent.DataReplaced.class).getLast())
                .isEqualTo(new TraceEvent.DataReplaced(TestServers.instance(1), "clone", true));
        assertThat(cluster.server(1).hasLeftover()).isTrue();

        cluster.done(1, new ServerWork.DiscardReplaced());
        assertThat(cluster.happened(TraceEvent.LeftoverDeleted.class))
                .containsExactly(new TraceEvent.LeftoverDeleted(TestServers.instance(1), true));
        assertThat(cluster.server(1).hasLeftover()).isFalse();
    }

    @Test
    void aCloneFailsWhenItsSourceDies() {
        var cluster = new TestServers(2);
        cluster.bootstrap();
        cluster.time.afterNanos(Duration.ofMillis(500).toNanos(), cluster.server(1)::killPostmaster);

        assertThat(cluster.outcome(2, new ServerWork.Clone(TestServers.upstream(1))))
                .isInstanceOf(Outcome.Failed.class);
        assertThat(cluster.server(2).timeline()).isEmpty();
    }

    @Test
    void aSlotKeepsWalAndWithoutOneItIsRecycled() {
        var cluster = new TestServers(3);
        cluster.declare("wal_keep_size", "0");
        cluster.bootstrap();
        cluster.join(2, 1);
        cluster.done(2, new ServerWork.Stop(PATIENCE));
        for (var i = 0; i < 40; i++) {
            cluster.<WriteAnswer>awaited(answer -> cluster.server(1).write(1, 1 << 20, 0, answer));
        }
        cluster.done(1, new ServerWork.Checkpoint());
        assertThat(fit(cluster, 2, 1)).isInstanceOf(Fit.CanStream.class);

        cluster.declare("max_slot_wal_keep_size", "16MB");
        cluster.done(1, new ServerWork.Reconfigure(cluster.settings(1)));
        cluster.done(1, new ServerWork.Checkpoint());
        assertThat(fit(cluster, 2, 1)).isInstanceOf(Fit.WalRemoved.class);
    }

    @Test
    void aServerOfAnotherSystemIsForeign() {
        var cluster = new TestServers(2);
        cluster.bootstrap();
        cluster.done(2, new ServerWork.Initialize());

        assertThat(fit(cluster, 2, 1)).isInstanceOf(Fit.Foreign.class);
        assertThat(cluster.outcome(2, new ServerWork.Clone(TestServers.upstream(1))))
                .isInstanceOf(Outcome.Failed.class);
    }

    @Test
    void whoDoesNotAnswerFitsNobodyKnows() {
        var cluster = TestServers.streaming(2);
        cluster.cutOff(1);

        assertThat(fit(cluster, 2, 1)).isInstanceOf(Fit.Unknown.class);
    }

    @Test
    void twoTimelinesOfTheSameNumberAreNotTakenForOne() {
        var cluster = TestServers.streaming(3);
        cluster.kill(1);
        cluster.done(2, new ServerWork.Promote(PATIENCE, Optional.empty()));
        cluster.done(3, new ServerWork.Promote(PATIENCE, Optional.empty()));
        var committed = (WriteAnswer.Committed) cluster.write(2);
        cluster.write(3);
        cluster.write(3);

        assertThat(committed.timeline()).isEqualTo(new Timeline(2));
        assertThat(cluster.server(3).holds(TestServers.instance(2), committed.timeline(), committed.end()))
                .isFalse();
        assertThat(cluster.server(2).holds(TestServers.instance(2), committed.timeline(), committed.end()))
                .isTrue();
        assertThat(cluster.server(2).holds(TestServers.instance(1), new Timeline(1), new Lsn(0x154_0000L)))
                .isTrue();
    }

    @Test
    void aStandbyIsLetStreamWhatOnlyHasTheSameNumber() {
        var cluster = TestServers.streaming(4);
        cluster.kill(1);
        cluster.done(2, new ServerWork.Promote(PATIENCE, Optional.empty()));
        cluster.done(2, new ServerWork.Converge());
        cluster.done(4, new ServerWork.Follow(TestServers.upstream(2)));
        cluster.until(() -> cluster.server(4).timeline().equals(Optional.of(new Timeline(2))));
        cluster.done(3, new ServerWork.Promote(PATIENCE, Optional.empty()));
        cluster.done(3, new ServerWork.Converge());
        assertThat(cluster.happened(TraceEvent.ForksMixed.class)).isEmpty();

        cluster.done(4, new ServerWork.Follow(TestServers.upstream(3)));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.happened(TraceEvent.ForksMixed.class))
                .contains(new TraceEvent.ForksMixed(TestServers.instance(4), TestServers.instance(3), new Timeline(2)));
    }

    @Test
    void pausedReplayIsCaughtUpOnBeforeAPromotion() {
        var cluster = TestServers.streaming(2);
        cluster.server(2).pauseReplay(true);
        for (var i = 0; i < 30; i++) {
            cluster.<WriteAnswer>awaited(answer -> cluster.server(1).write(1, 10 << 20, 0, answer));
        }
        cluster.pass(Duration.ofSeconds(1));
        var report = cluster.look(2);
        assertThat(report.position()
                        .orElseThrow()
                        .bytesAheadOf(report.replayed().orElseThrow()))
                .isGreaterThan(200L << 20);

        cluster.kill(1);
        var before = cluster.time.nowNanos();
        cluster.done(2, new ServerWork.Promote(PATIENCE, Optional.empty()));
        assertThat(cluster.time.nowNanos() - before).isGreaterThan(2_000_000_000L);
    }

    @Test
    void aBrokenReceiverStaysAwayUntilItIsMended() {
        var cluster = TestServers.streaming(2);
        cluster.server(2).breakReplication(true);
        cluster.pass(Duration.ofSeconds(3));
        assertThat(cluster.look(2).upstream().orElseThrow().streaming()).isFalse();

        cluster.server(2).breakReplication(false);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.server(2).isStreamingFrom(TestServers.instance(1))).isTrue();
    }
}
