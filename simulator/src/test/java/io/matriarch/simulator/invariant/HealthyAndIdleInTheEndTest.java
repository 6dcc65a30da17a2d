package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HealthyAndIdleInTheEndTest {

    private static final Invariant RULE = Invariant.CONVERGES_AFTER_HEALING;

    private static HistoryBuilder healed(HistoryBuilder story) {
        return story.at(60).heals();
    }

    private static HistoryBuilder calm() {
        return healed(HistoryBuilder.ofAWholeCluster());
    }

    @Test
    void noticesWhatHappensForNoReason() {
        calm().at(90)
                .persists(new InstanceLost(
                        B, "nobody knows", HistoryBuilder.begin().now()))
                .violates(Invariant.NO_FLAPPING, "idle for 30 s", "InstanceLost");
    }

    @Test
    void letsAnAgentAskAgainForWhatALostNetworkBroughtLate() {
        var link = new TraceEvent.LinkSought(HistoryBuilder.ORCHESTRATOR, B);
        calm().at(90).happens(link).violates(Invariant.NO_FLAPPING, "LinkSought");
        healed(HistoryBuilder.ofAWholeCluster().at(20).begins(new Fault.NetworkLossy(0.3)))
                .at(90)
                .happens(link)
                .keeps(Invariant.NO_FLAPPING);
    }

    @Test
    void letsWhatWentWrongHaveItsConsequences() {
        calm().at(65)
                .happens(new TraceEvent.StreamingEnded(B, "end of timeline"))
                .at(90)
                .streams(B, A)
                .keeps(Invariant.NO_FLAPPING);
    }

    @Test
    void noticesWhoHasNotJoined() {
        calm().persists(new InstanceLost(
                        B, "did not stream", HistoryBuilder.begin().now()))
                .acknowledgesUntil(120, A, 1, 100)
                .endsWellUnder(A)
                .violates(RULE, "pg-test-2 has not joined");
    }

    @Test
    void noticesWhoSuffersForEver() {
        calm().persists(new InstanceHealthChanged(
                        A, Optional.of("commits hang"), HistoryBuilder.begin().now()))
                .acknowledgesUntil(120, A, 1, 100)
                .endsWellUnder(A)
                .violates(RULE, "pg-test-1 is unhealthy: commits hang");
    }

    @Test
    void noticesWhatIsListedWrong() {
        ofRow("streaming", 1, Optional.empty()).keeps(RULE);
        ofRow("running", 1, Optional.empty()).violates(RULE, "unexpected row in the instance list", "running");
        ofRow("streaming", 0, Optional.empty()).violates(RULE, "epoch=0");
        ofRow("streaming", 1, Optional.of("waits for Godot")).violates(RULE, "Godot");
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType") // as rows have it
    private static HistoryBuilder ofRow(String state, int epoch, Optional<String> note) {
        var story = calm().acknowledgesUntil(120, A, 1, 100);
        var truth = FakeFinalState.led(A, story.journal());
        var row = new ClusterView.Row(
                B,
                new NodeAddress("10.0.0.2"),
                5432,
                "replica",
                state,
                Optional.of(new Timeline(1)),
                Optional.of(0L),
                new Epoch(epoch),
                note,
                List.of(),
                Optional.empty(),
                Optional.empty());
        truth.view = Optional.of(new ClusterView(story.state(), 1, List.of(row)));
        return story.end(truth);
    }

    @Test
    void noticesALeaderWhoseTimelineTheJournalDoesNotKnow() {
        var story = calm().streams(B, A).acknowledgesUntil(120, A, 1, 100);
        var truth = FakeFinalState.led(A, story.journal());
        truth.timelines.put(A, new Timeline(2));
        story.end(truth).violates(RULE, "pg-test-1 is on timeline 2, but the journal records timeline 1");
    }

    @Test
    void noticesDataThatAreKeptThoughTheirCopyStreams() {
        var story = calm().streams(B, A).acknowledgesUntil(120, A, 1, 100);
        var truth = FakeFinalState.led(A, story.journal());
        truth.leftovers.add(B);
        story.end(truth).violates(RULE, "pg-test-2 still keeps the old data directory that its clone replaced");
    }

    @Test
    void noticesSlotsThatAreMissingOrNobodysOrKeepWalForNobody() {
        withSlots(List.of("pg_test_1", "pg_test_3"), List.of()).keeps(RULE);
        withSlots(List.of("pg_test_1"), List.of()).violates(RULE, "pg-test-2 has replication slots [pg_test_1]");
        withSlots(List.of("pg_test_1", "pg_test_3", "pg_test_4"), List.of()).violates(RULE, "pg_test_4");
        withSlots(List.of("pg_test_1", "pg_test_3"), List.of("pg_test_3"))
                .violates(RULE, "pg-test-2 retains WAL for the inactive replication slots [pg_test_3]");
    }

    private static HistoryBuilder withSlots(List<String> slots, List<String> ofTheAbsent) {
        var story = calm().acknowledgesUntil(120, A, 1, 100);
        var truth = FakeFinalState.led(A, story.journal());
        truth.slots.put(B, slots);
        truth.slotsOfTheAbsent.put(B, ofTheAbsent);
        return story.end(truth);
    }

    @Test
    void noticesWhoReportsTooOftenOrHardlyEver() {
        reporting(0.5).keeps(RULE);
        reporting(0.2).violates(RULE, "pg-test-2 sent 300 reports in 60 s");
        reporting(5).violates(RULE, "pg-test-2 sent 12 reports in 60 s");
    }

    private static HistoryBuilder reporting(double everySeconds) {
        var story = calm();
        for (var at = 60 + everySeconds; at < 120.001; at += everySeconds) {
            story.at(at).hearsStandby(B, 100).acknowledges(A, 1, 100);
        }
        return story.endsWellUnder(A);
    }

    @Test
    void noticesWhoIsToldTheSameOverAndOver() {
        var story = calm().hearsStandby(B, 100);
        for (var at = 61; at <= 120; at++) {
            story.at(at).hearsStandby(B, 100).acknowledges(A, 1, 100);
            story.tells(B, new ToAgent.Assign(new Assignment.Rest(new Epoch(1))));
        }
        story.endsWellUnder(A).violates(RULE, "received 60 messages in 60 s");
    }

    @Test
    void noticesWhoseAcknowledgementsCountForTooLong() {
        var both = StandbySet.of(List.of(B, C));
        counting(StandbyRecord.settled(new Epoch(1), both)).keeps(RULE);
        counting(StandbyRecord.settled(new Epoch(1), both.without(B)))
                .violates(RULE, "unexpected synchronous standby set");
        counting(new StandbyRecord(new Epoch(1), both, List.of(StandbySet.NONE)))
                .violates(RULE, "unexpected synchronous standby set");
    }

    private static HistoryBuilder counting(StandbyRecord record) {
        return healed(HistoryBuilder.inQuorumMode().happens(new TraceEvent.StandbysRecorded(record, 11)))
                .acknowledgesUntil(120, A, 1, 100)
                .endsWellUnder(A);
    }

    @Test
    void saysNothingOfWhoeverHasJustComeBack() {
        calm().persists(new InstanceLost(
                        B, "did not stream", HistoryBuilder.begin().now()))
                .acknowledgesUntil(115, A, 1, 100)
                .happens(new TraceEvent.StreamingEnded(B, "end of timeline"))
                .streams(B, A)
                .acknowledgesUntil(120, A, 1, 100)
                .endsWellUnder(A)
                .keeps(RULE);
    }
}
