package io.matriarch.cluster;

import static io.matriarch.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.cluster.LogPosition;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.AgentDecisionsImported;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.event.InstanceRemoved;
import io.matriarch.protocol.event.InstanceTaskFailed;
import io.matriarch.protocol.event.InstanceTaskStarted;
import io.matriarch.protocol.event.LeaderPromoted;
import io.matriarch.protocol.event.SwitchoverAbandoned;
import io.matriarch.protocol.event.TaskKind;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.testing.Scene;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The agents have failed over from pg-test-1 to pg-test-2, from the state after {@link #BASE} events. */
final class DecisionImportTest {

    private static final long BASE = 9;
    private static final String END = "0/3000000";

    private final Scene agents = Scene.aCluster()
            .postgresCrashes(1, END)
            .after(Duration.ofMillis(10))
            .standbyAt(2, END)
            .standbyAt(3, END)
            .react()
            .leaderKeyHeldBy(2)
            .primaryAt(2, END)
            .react();
    private final Scene journal = Scene.aCluster();

    @Test
    void marksEachRunOfEventsWithTheAgentThatDecidedIt() {
        var decided = agents.recorded();
        var entries = List.of(
                entry(3, List.of()), entry(3, decided.subList(0, 1)), entry(2, decided.subList(1, decided.size())));

        var events = imported(entries);

        assertThat(events)
                .filteredOn(event -> !(event instanceof AgentDecisionsImported))
                .isEqualTo(decided);
        assertThat(events.getFirst())
                .isEqualTo(new AgentDecisionsImported(
                        instance(3), new LogPosition(BASE, 2), 1, journal.now(), agents.now()));
        assertThat(events.get(2))
                .isEqualTo(new AgentDecisionsImported(
                        instance(2), new LogPosition(BASE, 3), decided.size() - 1, journal.now(), agents.now()));
        assertThat(journal.state().leader()).isEqualTo(agents.state().leader());
        assertThat(journal.state().isLedBy(instance(2))).isTrue();
    }

    @Test
    void remembersHowMuchOfWhichLogIsImported() {
        imported(List.of(entry(3, List.of())));
        imported(List.of(entry(3, agents.recorded())));

        assertThat(DecisionImport.imported(journal.state(), BASE)).isEqualTo(2);
        assertThat(DecisionImport.imported(journal.state(), BASE + 20)).isZero();
    }

    @Test
    void abortsALeaderChangeThatEtcdNeverHad() {
        journal.commanded(new ClusterCommand.Switchover(Optional.of(instance(3))));

        assertThat(imported(List.of(entry(2, agents.recorded()))).getFirst()).isInstanceOf(SwitchoverAbandoned.class);
        assertThat(journal.state().change()).isEmpty();
        assertThat(journal.state().leader()).isEqualTo(agents.state().leader());
    }

    @Test
    void keepsItsOwnLeaderChangeWhenTheAgentsDecidedNothing() {
        journal.commanded(new ClusterCommand.Switchover(Optional.of(instance(3))));

        assertThat(imported(List.of(entry(2, List.of())))).hasSize(1);
        assertThat(journal.state().change()).isPresent();
    }

    /** Both have continued the same fencing, so their failovers are one operation. */
    @Test
    void endsAFailoverWhosePromotionTheJournalHadAlreadySeen() {
        var started = agents.recorded().stream()
                .filter(FailoverStarted.class::isInstance)
                .map(FailoverStarted.class::cast)
                .findFirst()
                .orElseThrow();
        var promoted =
                new LeaderPromoted(started.operation(), started.epoch(), started.to(), new Timeline(2), agents.now());
        journal.happened(started);
        journal.happened(promoted);
        var before = journal.state();
        var unheard =
                new LeaderPromoted(started.operation(), started.epoch(), started.to(), new Timeline(1), agents.now());

        imported(List.of(entry(2, List.of(started, unheard))));

        assertThat(journal.state().change()).isEmpty();
        assertThat(journal.state().leader()).isEqualTo(before.leader());
        assertThat(journal.state().spentTimeline()).isEqualTo(before.spentTimeline());
        assertThat(journal.state().givenUp()).isEqualTo(before.givenUp());
    }

    @Test
    void neverRemovesTheInstanceThatTheAgentsPromoted() {
        journal.happened(new InstanceTaskStarted(
                new OperationId("removal"), instance(2), TaskKind.REMOVE_WITH_DATA, journal.now()));

        assertThat(imported(List.of(entry(2, agents.recorded()))).getFirst()).isInstanceOf(InstanceTaskFailed.class);
        assertThat(Assignments.of(journal.state(), instance(2))).containsInstanceOf(Assignment.Lead.class);
    }

    @Test
    void addsThePromotedInstanceAgainIfTheJournalHadRemovedIt() {
        journal.happened(new InstanceRemoved(instance(2), false, journal.now()));

        imported(List.of(entry(2, agents.recorded())));

        assertThat(Assignments.of(journal.state(), instance(2))).containsInstanceOf(Assignment.Lead.class);
    }

    private LoggedDecision entry(int decider, List<ClusterEvent> events) {
        return new LoggedDecision(instance(decider), agents.now(), Optional.empty(), events);
    }

    private List<ClusterEvent> imported(List<LoggedDecision> entries) {
        var events = DecisionImport.events(journal.state(), BASE, entries, agents.state(), journal.now());
        events.forEach(journal::happened);
        return events;
    }
}
