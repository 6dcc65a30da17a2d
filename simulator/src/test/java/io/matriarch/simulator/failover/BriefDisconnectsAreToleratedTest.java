package io.matriarch.simulator.failover;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BriefDisconnectsAreToleratedTest {

    private static final Invariant RULE = Invariant.NO_FLAPPING;

    /** At 30 s the leader and {@code B} agree that it streams. */
    private static HistoryBuilder streaming() {
        return HistoryBuilder.ofAWholeCluster()
                .at(30)
                .hearsPrimaryServing(A, 1, B, C)
                .hearsStreaming(B, 100, Duration.ofMillis(100));
    }

    private static HistoryBuilder loses(HistoryBuilder story) {
        return story.persists(new InstanceLost(B, "PostgreSQL runs and does not stream from the leader", story.now()));
    }

    @Test
    void noticesAStandbyThatIsLostAtOnce() {
        loses(streaming().at(30.5)).violates(RULE, "pg-test-2 is recorded as unavailable although it was streaming");
    }

    @Test
    void noticesWhenWritesShallWaitForNobodyAnyMore() {
        var story = streaming().at(33);
        story.persists(new StandbySetChosen(new Epoch(1), StandbySet.NONE, "nobody streams", story.now()))
                .violates(Invariant.LOSS_WITHIN_RPO, "an empty synchronous standby set");
    }

    @Test
    void isContentWhenItWasWaitedFor() {
        loses(streaming().at(33)).keeps(RULE);
    }

    @Test
    void isContentWhenTheLeaderHasNotConfirmedIt() {
        loses(HistoryBuilder.ofAWholeCluster()
                        .at(30)
                        .hearsPrimaryServing(A, 1, C)
                        .hearsStreaming(B, 100, Duration.ofMillis(100))
                        .at(30.5))
                .keeps(RULE);
    }

    @Test
    void isContentWhenTheLeaderHadSeenItGo() {
        loses(HistoryBuilder.ofAWholeCluster()
                        .at(29.8)
                        .hearsPrimaryServing(A, 1, B, C)
                        .at(30)
                        .hearsPrimaryServing(A, 1, C)
                        .hearsStreaming(B, 100, Duration.ofMillis(100))
                        .at(30.5))
                .keeps(RULE);
    }

    @Test
    void isContentWhenNothingOfTheLeadersTimelineHasCome() {
        var story = HistoryBuilder.ofAWholeCluster()
                .at(30)
                .failsOver(A, B, 2, 100)
                .at(35)
                .hearsPrimaryServing(B, 2, C)
                .hearsStreaming(C, 100, Duration.ofMillis(100))
                .at(35.5);
        story.persists(new InstanceLost(C, "PostgreSQL runs and does not stream from the leader", story.now()))
                .keeps(RULE);
    }

    @Test
    void noticesAStandbyThatHadNoTimeToComeToANewLeader() {
        var story =
                HistoryBuilder.ofAWholeCluster().at(30).failsOver(A, B, 2, 100).at(30.5);
        story.persists(new InstanceLost(C, "PostgreSQL runs and does not stream from the leader", story.now()))
                .violates(RULE, "pg-test-3 is recorded as unavailable although pg-test-2 has only just become leader");
    }

    @Test
    void noticesAStandbyThatIsCountedNoMoreAtOnce() {
        var story = HistoryBuilder.ofAWholeCluster();
        story.persists(new StandbySetChosen(new Epoch(1), StandbySet.of(List.of(B, C)), "stream", story.now()))
                .at(30)
                .hearsPrimaryServing(A, 1, B, C)
                .hearsStreaming(B, 100, Duration.ofMillis(100))
                .at(30.5);
        story.persists(new StandbySetChosen(new Epoch(1), StandbySet.of(List.of(C)), "one is gone", story.now()))
                .violates(RULE, "pg-test-2 is removed from the synchronous standby set although it was streaming");
    }

    @Test
    void noticesAStandbyThatJoinsByItsOwnWord() {
        joins(C).violates(RULE, "pg-test-3 is recorded as joined, but pg-test-1 never reported it as streaming");
        joins(B).keeps(RULE);
    }

    /** The leader has said that B streams. */
    private static HistoryBuilder joins(InstanceId standby) {
        var story =
                HistoryBuilder.ofAWholeCluster().hearsPrimaryServing(A, 1, B).at(12);
        return story.persists(new InstanceJoined(
                standby, new Timeline(1), "streams from the leader", Optional.empty(), Optional.empty(), story.now()));
    }
}
