package io.matriarch.simulator.fencing;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.HistoryBuilder;
import io.matriarch.simulator.invariant.Invariant;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class NoCandidateWithoutEtcdTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    private static HistoryBuilder asks(HistoryBuilder story, double at, boolean withdrawn) {
        var appeal = new FailsafeRequest(
                A, new Epoch(1), 7, Math.round(at * 1e9), Duration.ofSeconds(8), Duration.ofSeconds(12), withdrawn);
        return story.at(at).happens(new TraceEvent.AppealTold(A, appeal));
    }

    private static HistoryBuilder inNeed() {
        return asks(asks(HistoryBuilder.ofAWholeCluster(), 20, false), 21, false);
    }

    private static Evidence silence(HistoryBuilder story) {
        return new Evidence.LeaderKeyUnknown(Duration.ofSeconds(5), story.now());
    }

    @Test
    void noticesThatAnotherIsChosenWhileTheLeaderAsksToGoOn() {
        var story = inNeed();
        story.at(21.2).decides(2, A, B, silence(story)).violates(RULE, "no instance can reach etcd");
    }

    @Test
    void isContentWhereEtcdAnswersOrTheLeaderAsksNoMore() {
        inNeed().at(21.2).decides(2, A, B).keeps(RULE);
        var late = inNeed();
        late.at(23).decides(2, A, B, silence(late)).keeps(RULE);
        var withdrawn = asks(inNeed(), 21.1, true);
        withdrawn.at(21.2).decides(2, A, B, silence(withdrawn)).keeps(RULE);
    }

    @Test
    void isContentWithWhatAnOperatorWants() {
        var story = inNeed();
        story.at(21.2)
                .decides(2, A, B, silence(story), new Evidence.OrderedByOperator(true, story.now()))
                .keeps(RULE);
    }
}
