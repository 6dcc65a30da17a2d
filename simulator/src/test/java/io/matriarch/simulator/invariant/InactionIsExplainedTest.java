package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.simulator.fault.Fault;
import org.junit.jupiter.api.Test;

class InactionIsExplainedTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    private static HistoryBuilder suspected() {
        return HistoryBuilder.ofAWholeCluster().at(20).suspects(A);
    }

    @Test
    void noticesASuspicionOfWhichNobodySaysWhyNothingIsDone() {
        suspected().at(28).hearsStandby(B, 100).violates(RULE, "the journal records no reason");
    }

    @Test
    void givesARestartThatAnOperatorWantedItsTime() {
        var story = HistoryBuilder.ofAWholeCluster().at(19);
        story.persists(new InstanceTaskStarted(story.operation(), A, TaskKind.RESTART, story.now()))
                .at(20)
                .suspects(A)
                .at(41)
                .hearsStandby(B, 100)
                .keeps(RULE);
        story.at(43).hearsStandby(B, 100).violates(RULE, "the journal records no reason");
    }

    @Test
    void isContentWithAReason() {
        suspected().at(23).defers(A).at(28).hearsStandby(B, 100).keeps(RULE);
    }

    @Test
    void isContentWhenSomebodyIsToReplaceIt() {
        suspected().at(23).decides(2, A, B).at(28).hearsStandby(B, 100).keeps(RULE);
    }

    @Test
    void expectsNoReasonWhereNobodyCanWriteItDown() {
        suspected().begins(new Fault.JournalDown()).at(28).hearsStandby(B, 100).keeps(RULE);
    }
}
