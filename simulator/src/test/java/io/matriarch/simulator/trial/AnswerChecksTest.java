package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.ClusterView.Row;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.LifecycleEvents.ClusterPaused;
import io.matriarch.protocol.event.LifecycleEvents.CommandRefused;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.runtime.JournalRow;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What an operator is told. */
class AnswerChecksTest {

    private static final ClusterName CLUSTER = new ClusterName("pg-test");
    private static final InstanceId B = new InstanceId(CLUSTER, 2);
    private static final ClusterCommand REINIT = new ClusterCommand.Reinit(B);
    private static final ClusterEvent PAUSED = new ClusterPaused(Instant.EPOCH);

    private static List<JournalRow> journal(ClusterEvent event) {
        return List.of(new JournalRow(7, "orchestrator-1/1", event));
    }

    @Test
    void noticesAnEventUnderAnotherNumber() {
        assertThat(acceptedAs(7)).isEmpty();
        assertThat(acceptedAs(6)).get().asString().contains("an event that differs from the journal");
    }

    private static Optional<String> acceptedAs(long sequence) {
        var answer = new CommandAnswer.Accepted(
                Optional.empty(), List.of(new CommandAnswer.Recorded(sequence, PAUSED)), sequence);
        return AnswerChecks.complaint(new ClusterCommand.Pause(), answer, journal(PAUSED));
    }

    @Test
    void noticesARefusalThatTheJournalTellsOtherwise() {
        var refusal = new Refusal.LeadsTheCluster(B);
        assertThat(refusedAs(refusal.code(), refusal.sentence())).isEmpty();
        assertThat(refusedAs(refusal.sentence(), refusal.code()))
                .get()
                .asString()
                .contains("the refusal is not in the journal");
    }

    private static Optional<String> refusedAs(String code, String reason) {
        return AnswerChecks.complaint(
                REINIT,
                new CommandAnswer.Refused(new Refusal.LeadsTheCluster(B)),
                journal(new CommandRefused("reinit", code, reason, Instant.EPOCH)));
    }

    @Test
    void noticesAStandbyThatIsListedAsBehindByMoreOrLessThanItIs() {
        assertThat(listedWith(150)).isEmpty();
        assertThat(listedWith(0)).get().asString().contains("lags by 100 to 200 bytes");
        assertThat(listedWith(300)).isPresent();
    }

    private static Optional<String> listedWith(long lagBytes) {
        var row = new Row(
                B,
                new NodeAddress("10.0.0.2"),
                5432,
                "replica",
                "running",
                Optional.empty(),
                Optional.of(lagBytes),
                new Epoch(1),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        return AnswerChecks.complaint(new ClusterView(ClusterState.unknown(CLUSTER), 7, List.of(row)), B, 100, 200);
    }
}
