package io.matriarch.simulator.journal;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.invariant.HistoryBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReferenceReplayTest {

    private final HistoryBuilder story = HistoryBuilder.inQuorumMode();

    @Test
    void readsWhatTheFoldDoes() {
        story.persists(new StandbySetChosen(new Epoch(1), StandbySet.of(List.of(B, C)), "stream", story.now()))
                .failsOver(A, B, 2, 100)
                .suspects(B)
                .decides(3, B, C);
        var operation = story.state().change().orElseThrow().operation();
        story.persists(new FailoverAbandoned(operation, new Epoch(3), C, "late", story.now()));
        assertThat(read(story.journal()).complaint(story.state())).isEmpty();
    }

    @Test
    void noticesAStateThatHasMissedAnEvent() {
        var before = story.state();
        assertThat(complaintOf(new InstanceLost(B, "gone", story.now()), before))
                .contains("the set of joined instances");
        assertThat(complaintOf(
                        new StandbySetChosen(new Epoch(1), StandbySet.of(List.of(B, C)), "stream", story.now()),
                        before))
                .contains("the synchronous standby set");
        assertThat(complaintOf(story.suspects(A).journal().getLast(), before)).contains("the suspicion flag");
    }

    private String complaintOf(ClusterEvent missed, ClusterState state) {
        var chronicle = read(HistoryBuilder.inQuorumMode().journal());
        chronicle.on(missed);
        return chronicle.complaint(state).orElse("");
    }

    private static ReferenceReplay read(List<ClusterEvent> journal) {
        var chronicle = new ReferenceReplay();
        journal.forEach(chronicle::on);
        return chronicle;
    }
}
