package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskCompleted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.simulator.history.TraceEvent;
import org.junit.jupiter.api.Test;

class NoOperationStuckTest {

    private static final Invariant RULE = Invariant.NO_OPERATION_STUCK;

    @Test
    void noticesAChangeThatDoesNotEnd() {
        HistoryBuilder.ofAWholeCluster()
                .suspects(A)
                .decides(2, A, B)
                .heals()
                .at(60)
                .endsWellUnder(A)
                .violates(RULE, "to pg-test-2");
    }

    @Test
    void noticesAWorkThatDoesNotEnd() {
        var story = HistoryBuilder.ofAWholeCluster().heals();
        story.persists(new InstanceTaskStarted(story.operation(), B, TaskKind.REINIT, story.now()))
                .at(60)
                .endsWellUnder(A)
                .violates(RULE, "reinit of pg-test-2");
    }

    @Test
    void noticesAWorkThatIsForgottenForTheNext() {
        var story = HistoryBuilder.ofAWholeCluster().heals();
        var next = story.operation();
        story.persists(new InstanceTaskStarted(story.operation(), B, TaskKind.REINIT, story.now()))
                .persists(new InstanceTaskStarted(next, B, TaskKind.RESTART, story.now()))
                .persists(new InstanceTaskCompleted(next, B, story.now()))
                .at(60)
                .endsWellUnder(A)
                .violates(RULE, "reinit of pg-test-2 has not finished");
    }

    @Test
    void noticesACommandThatNobodyAnswers() {
        HistoryBuilder.ofAWholeCluster()
                .heals()
                .happens(new TraceEvent.CommandGiven(new ClusterCommand.Pause()))
                .at(60)
                .endsWellUnder(A)
                .violates(RULE, "never answered");
    }

    @Test
    void isContentWithWhatHasEndedOrOnlyJustBegun() {
        var story = HistoryBuilder.ofAWholeCluster().heals();
        var operation = story.operation();
        story.persists(new InstanceTaskStarted(operation, B, TaskKind.RESTART, story.now()))
                .happens(new TraceEvent.CommandGiven(new ClusterCommand.Pause()))
                .happens(new TraceEvent.CommandAnswered(new ClusterCommand.Pause(), true, "done"))
                .at(50)
                .persists(new InstanceTaskCompleted(operation, B, story.now()))
                .suspects(A)
                .defers(A)
                .at(60)
                .endsWellUnder(A)
                .keeps(RULE);
    }
}
