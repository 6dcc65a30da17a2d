package io.matriarch.core.cluster;

import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.decision.Reaction;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.LogPosition;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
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

    /** The journal has recorded some of the agents' failovers itself, and their log arrives in arbitrary pages. */
    @Test
    void importingWhatTheJournalAlreadyHasChangesNothing() {
        for (var seed = 0; seed < 300; seed++) {
            var random = new SplittableRandom(seed);
            var base = Scene.aQuorumCluster().state();
            var log = new ArrayList<ClusterEvent>();
            var ends = new ArrayList<>(List.of(0));
            for (var left = random.nextInt(1, 4); left > 0; left--) {
                log.addAll(randomFailover(after(base, log), random));
                ends.add(log.size());
            }
            var expected = after(base, log);
            var own = after(base, log.subList(0, ends.get(random.nextInt(ends.size()))));

            var once = importedInPages(own, base, log, random);
            assertSameButForTheLogPosition(once, expected, seed);

            var ahead = once.evolve(
                    new StandbySetChosen(once.epoch(), once.quorumOf(standbys(once)), "both stream", agents.now()));
            var again = importedInPages(ahead, base, log.subList(0, random.nextInt(log.size()) + 1), random);
            assertSameButForTheLogPosition(again, ahead, seed);
        }
    }

    @Test
    void restartsNoPrimaryThatTheJournalHasReplaced() {
        var epoch = journal.state().epoch();
        agents.recorded().forEach(journal::happened);
        journal.happened(new InstanceTaskStarted(new OperationId("own"), instance(1), TaskKind.REINIT, journal.now()));
        var before = journal.state();
        var restart = new LeaderRestartOrdered(
                new OperationId("restart"), epoch, instance(1), List.of(), List.of(), "crashed", agents.now());

        imported(List.of(entry(2, List.of(restart))));

        assertSameButForTheLogPosition(journal.state(), before, 0);
    }

    @Test
    void agentsDecideNothingWhileAMemberKnowsALaterEpoch() {
        var crashed = Scene.aCluster().postgresCrashes(1, END).after(Duration.ofMillis(10));
        crashed.standbyAt(2, END).standbyAt(3, END);
        var restored = crashed.state();
        var observed = crashed.react().standbyAt(3, END).observed();
        IdGenerator ids = () -> new OperationId("next");

        assertThat(ClusterReactions.failoverAndRejoin(restored, observed, crashed.now(), ids))
                .isNotEqualTo(Reaction.none());
        assertThat(AgentReactions.react(restored, observed, crashed.now(), ids)).isEqualTo(Reaction.none());
    }

    @Test
    void endsTheRepeatedStartOfACompletedFailover() {
        var base = Scene.aQuorumCluster().state();
        var log = randomFailover(base, new SplittableRandom(1));
        var started = log.stream().filter(FailoverStarted.class::isInstance).toList();

        var events = DecisionImport.events(
                after(base, log), BASE, List.of(entry(2, started)), after(base, started), journal.now());

        assertThat(events).hasSize(3).last().isInstanceOf(FailoverCompleted.class);
    }

    private List<ClusterEvent> randomFailover(ClusterState state, SplittableRandom random) {
        var at = agents.now();
        var old = state.leader().orElseThrow();
        var epoch = state.epoch().next();
        var id = new OperationId("failover-" + epoch);
        var timeline = new Timeline(old.timeline().value() + 1);
        var others = new ArrayList<>(standbys(state));
        var to = others.remove(random.nextInt(others.size()));
        var events = new ArrayList<ClusterEvent>();
        Stream.<ClusterEvent>of(
                        new StandbySetChosen(old.epoch(), state.quorumOf(List.of(to)), "one streams", at),
                        new LeaderRecovered(old.epoch(), old.instance(), "recovered", Optional.of(old.timeline()), at),
                        new LeaderSuspected(old.epoch(), old.instance(), at, List.of(), at),
                        new RevocationStarted(
                                id,
                                epoch,
                                old.instance(),
                                StandbyRecord.settled(old.epoch(), state.standbys()),
                                1,
                                "lost",
                                at,
                                at,
                                List.of(),
                                at))
                .filter(_ -> random.nextBoolean())
                .forEach(events::add);
        events.add(new FailoverStarted(
                id,
                epoch,
                Optional.of(old.instance()),
                to,
                "lost",
                at,
                at,
                List.of(),
                List.of(),
                Optional.of(state.quorumOf(others)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                at));
        if (random.nextBoolean()) {
            events.add(new LeaderPromoted(id, epoch, to, timeline, at));
        }
        events.add(new FailoverCompleted(id, epoch, to, timeline, List.of(), at));
        return events;
    }

    private ClusterState importedInPages(
            ClusterState own, ClusterState base, List<ClusterEvent> log, SplittableRandom random) {
        var state = own;
        var page = new ArrayList<LoggedDecision>();
        for (var i = 0; i < log.size(); i++) {
            var during = after(base, log.subList(0, i)).change();
            page.add(new LoggedDecision(instance(random.nextInt(1, 4)), agents.now(), during, List.of(log.get(i))));
            if (i == log.size() - 1 || random.nextBoolean()) {
                state = after(state, DecisionImport.events(state, BASE, page, after(base, log), journal.now()));
                page.clear();
            }
        }
        return state;
    }

    private void assertSameButForTheLogPosition(ClusterState actual, ClusterState expected, int seed) {
        var mark = new AgentDecisionsImported(instance(1), new LogPosition(BASE, 1), 0, agents.now(), agents.now());
        assertThat(actual.evolve(mark)).as("seed %d", seed).isEqualTo(expected.evolve(mark));
    }

    private static List<InstanceId> standbys(ClusterState state) {
        return state.instances().keySet().stream()
                .filter(id -> !state.isLedBy(id))
                .toList();
    }

    private static ClusterState after(ClusterState state, List<ClusterEvent> events) {
        return events.stream().reduce(state, ClusterState::evolve, (_, last) -> last);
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
