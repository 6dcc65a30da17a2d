package io.matriarch.core.cluster;

import io.matriarch.core.leadership.FirstWrite;
import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.LogPosition;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SettledDecisions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns entries of the agents' decision log into events of the journal. The journal may have gone on since the state from which the agents
 * began, without etcd knowing; where the two conflict, the agents' decision holds, because only that one was acted on.
 */
public final class DecisionImport {

    private final List<ClusterEvent> events = new ArrayList<>();
    private final ClusterState theirs;
    private final Instant now;
    private ClusterState state;

    private DecisionImport(ClusterState state, ClusterState theirs, Instant now) {
        this.state = state;
        this.theirs = theirs;
        this.now = now;
    }

    /** How many entries of the log that begins at {@code base} are in the journal. */
    public static int imported(ClusterState state, long base) {
        return state.imported()
                .filter(position -> position.base() == base)
                .map(LogPosition::number)
                .orElse(0);
    }

    /**
     * The events for {@code entries}, which follow those that are {@link #imported}. They have to be persisted together.
     *
     * @param theirs the agents' state at the end of their log
     */
    public static List<ClusterEvent> events(
            ClusterState state, long base, List<LoggedDecision> entries, ClusterState theirs, Instant now) {
        var journal = new DecisionImport(state, theirs, now);
        var before = imported(state, base);
        var from = 0;
        for (var to = 1; to <= entries.size(); to++) {
            if (to == entries.size()
                    || !entries.get(to).decider().equals(entries.get(from).decider())) {
                journal.add(entries.subList(from, to), new LogPosition(base, before + to));
                from = to;
            }
        }
        return List.copyOf(journal.events);
    }

    private void add(List<LoggedDecision> ofOneAgent, LogPosition through) {
        var decided =
                ofOneAgent.stream().flatMap(entry -> entry.events().stream()).toList();
        ofOneAgent.stream()
                .filter(entry -> !entry.events().isEmpty())
                .findFirst()
                .ifPresent(this::abortOwnChange);
        decided.forEach(this::admitCandidate);
        decided.stream()
                .filter(event -> event instanceof LeaderRestartOrdered && !SettledDecisions.include(state, event))
                .map(LeaderRestartOrdered.class::cast)
                .findFirst()
                .ifPresent(this::endOwnTask);
        var first = ofOneAgent.getFirst();
        add(new AgentDecisionsImported(first.decider(), through, decided.size(), now, first.at()));
        var repeated = decided.stream()
                .filter(event -> SettledDecisions.include(state, event))
                .toList();
        decided.forEach(this::add);
        endRepeatedChange(repeated);
    }

    /** The agents may never end a change whose start they have only repeated, and readers of the journal wait for an end after each start. */
    private void endRepeatedChange(List<ClusterEvent> repeated) {
        SettledDecisions.openChange(theirs)
                .filter(change -> !SettledDecisions.isOpen(state, change.operation())
                        && repeated.stream().anyMatch(event -> starts(event, change)))
                .flatMap(change -> change instanceof LeadershipChange.Failover failover
                                && SettledDecisions.openChange(state).isEmpty()
                                && state.leader().map(Leadership::epoch).equals(Optional.of(failover.epoch()))
                        ? state.leader()
                                .<ClusterEvent>map(
                                        leader -> FirstWrite.completed(failover, leader.timeline(), leader.since()))
                        : abortEvent(change, "the journal has already recorded this change of primary"))
                .ifPresent(this::add);
    }

    private static boolean starts(ClusterEvent event, LeadershipChange change) {
        return (event instanceof FailoverStarted failover
                        && failover.operation().equals(change.operation()))
                || (event instanceof SwitchoverStarted switchover
                        && switchover.operation().equals(change.operation()));
    }

    private void abortOwnChange(LoggedDecision entry) {
        var reason = "it was not stored in etcd before the agent of %s took over deciding".formatted(entry.decider());
        state.siteSwitchIn(SiteSwitch.Phase.STOPPING)
                .ifPresent(own -> add(
                        new SiteSwitchEnded(own.operation(), false, "the site switch was aborted: " + reason, now)));
        state.change()
                .filter(own -> !isSameChange(own, entry.during()))
                .flatMap(own -> abortEvent(own, reason))
                .ifPresent(this::add);
    }

    private Optional<ClusterEvent> abortEvent(LeadershipChange change, String reason) {
        return switch (change) {
            case LeadershipChange.Revocation r ->
                Optional.of(new RevocationAbandoned(r.operation(), r.epoch(), reason, now));
            case LeadershipChange.Failover f ->
                Optional.of(new FailoverAbandoned(f.operation(), f.epoch(), f.to(), reason, now));
            case LeadershipChange.Switchover s ->
                Optional.of(new SwitchoverAbandoned(s.operation(), s.epoch(), reason, now));
            case LeadershipChange.Bootstrap _ -> Optional.empty();
        };
    }

    /** The journal may have begun to remove or rebuild the instance that the agents promoted, which now has the only current data. */
    private void admitCandidate(ClusterEvent event) {
        if (!(event instanceof FailoverStarted started)) {
            return;
        }
        var id = started.to();
        if (state.instance(id).isEmpty()) {
            theirs.instance(id).ifPresent(instance -> add(new InstanceAdded(instance.spec(), now)));
        }
        state.instance(id)
                .flatMap(InstanceState::task)
                .filter(task -> task.kind() == TaskKind.REINIT || !AgentReactions.supervises(task))
                .ifPresent(task -> add(new InstanceTaskFailed(
                        task.operation(), id, "agents chose it as the leader before they knew of this task", now)));
    }

    /** An instance has one task at a time. */
    private void endOwnTask(LeaderRestartOrdered restart) {
        state.instance(restart.leader())
                .flatMap(InstanceState::task)
                .ifPresent(task -> add(new InstanceTaskFailed(
                        task.operation(), restart.leader(), "an agent ordered a restart of its own", now)));
    }

    /** Whether both give the same epoch to the same instance, however far each has come. */
    public static boolean isSameChange(LeadershipChange one, Optional<LeadershipChange> other) {
        return other.filter(change -> change.getClass() == one.getClass()
                        && change.operation().equals(one.operation())
                        && change.epoch().equals(one.epoch())
                        && change.subject().equals(one.subject()))
                .isPresent();
    }

    private void add(ClusterEvent event) {
        events.add(event);
        state = state.evolve(event);
    }
}
