package io.matriarch.simulator.journal;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationAbandoned;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JournalEvents.AgentDecisionsImported;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.RolloutEvents.RolloutAbandoned;
import io.matriarch.protocol.event.RolloutEvents.RolloutCompleted;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Where agents may decide, every action was durably recorded before, and reaches the journal:
 * <ul>
 *   <li>only the holder of the decider key appends to the decision log, and overwrites no entry;
 *   <li>no agent is told to detach or to be primary in an epoch that etcd has not reserved for it, and no epoch is reserved for two candidates;
 *   <li>agents decide nothing but failover, rejoin and the switchover from a full disk, and replace no primary after a pause is stored;
 *   <li>the journal has each event of the agents once, in order, marked with who decided it, before the log is deleted;
 *   <li>no imported event reopens the change that has promoted the present primary;
 *   <li>each leader change that the journal begins also ends there, even if the decider changes.
 * </ul>
 */
public final class DecisionsReachTheJournal implements Checker {

    private record Decided(InstanceId by, ClusterEvent event) {}

    private final Findings findings;
    /** The offline phases of upgrades that etcd does not have yet, by sequence number. */
    private final SortedMap<Long, MajorUpgradeAdvanced> offline = new TreeMap<>();

    private final Set<Epoch> upgrades = new TreeSet<>();
    private long journaled;
    private final ArrayDeque<Decided> unimported = new ArrayDeque<>();
    private final Map<Epoch, InstanceId> candidates = new TreeMap<>();
    private final Set<Epoch> revocations = new TreeSet<>();
    private final Set<OperationId> unended = new LinkedHashSet<>();
    private Optional<String> holder = Optional.empty();
    private Optional<InstanceId> importing = Optional.empty();
    private Epoch bootstrap = Epoch.NONE;
    private int toImport;
    private int entries;
    private boolean paused;
    private Optional<ClusterState> journal = Optional.empty();

    public DecisionsReachTheJournal(Findings findings) {
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.DeciderChanged(var next) -> holder = next;
            case TraceEvent.StateStored stored -> onStored(atNanos, stored);
            case TraceEvent.AgentDecided(var number, var entry) -> onDecided(atNanos, number, entry);
            case TraceEvent.EventPersisted persisted -> onPersisted(atNanos, persisted.event());
            case TraceEvent.Told(var by, var instance, ToAgent.Assign(var assignment)) ->
                onTold(atNanos, by, instance, assignment);
            default -> {}
        }
    }

    private void onStored(long atNanos, TraceEvent.StateStored stored) {
        if (!unimported.isEmpty()) {
            violated(atNanos, "the decision log is deleted, and the journal lacks " + unimported.peek());
            unimported.clear();
        }
        entries = 0;
        paused = stored.paused();
        var reserved = offline.headMap(stored.sequence() + 1);
        reserved.values().forEach(next -> {
            upgrades.add(next.epoch());
            next.primary().ifPresent(primary -> reserve(atNanos, next.epoch(), primary.instance()));
        });
        reserved.clear();
        stored.change().ifPresent(change -> {
            if (change instanceof LeadershipChange.Revocation) {
                revocations.add(change.epoch());
            } else {
                reserve(atNanos, change.epoch(), change.subject());
            }
        });
    }

    private void onDecided(long atNanos, int number, LoggedDecision entry) {
        if (!holder.equals(Optional.of(entry.decider().value()))) {
            violated(
                    atNanos,
                    "%s stores a decision while the decider key is %s"
                            .formatted(
                                    entry.decider(),
                                    holder.map("held by %s"::formatted).orElse("free")));
        }
        if (number != ++entries) {
            violated(
                    atNanos,
                    "%s writes entry %d of a decision log of %d".formatted(entry.decider(), number, entries - 1));
        }
        for (var event : entry.events()) {
            unimported.add(new Decided(entry.decider(), event));
            if (event instanceof FailoverStarted started) {
                reserve(atNanos, started.epoch(), started.to());
            } else if (event instanceof SwitchoverStarted started) {
                reserve(atNanos, started.epoch(), started.to());
            } else if (event instanceof RevocationStarted started) {
                revocations.add(started.epoch());
            }
            var isForAgents = isFailoverOrRejoin(event) || leavesAFullDisk(event);
            if (!isForAgents || (paused && entry.during().isEmpty() && replacesTheLeader(event))) {
                violated(
                        atNanos,
                        "%s decides %s%s".formatted(entry.decider(), event, paused ? " in a paused cluster" : ""));
            }
        }
    }

    private static boolean leavesAFullDisk(ClusterEvent event) {
        return event instanceof SwitchoverStarted started
                && started.reason().equals(Optional.of("the disk is almost full on " + started.from()));
    }

    private static boolean isFailoverOrRejoin(ClusterEvent event) {
        return !(event instanceof SwitchoverStarted
                || event instanceof PromotionStarted
                || event instanceof InstanceTaskStarted
                || event instanceof InstanceRemoved
                || event instanceof RolloutStarted
                || event instanceof RolloutCompleted
                || event instanceof RolloutAbandoned);
    }

    /** An instance that holds the leader key is confirmed even in a pause. */
    private static boolean replacesTheLeader(ClusterEvent event) {
        return event instanceof RevocationStarted
                || event instanceof SwitchoverStarted
                || (event instanceof FailoverStarted started
                        && !started.from().equals(Optional.of(started.to()))
                        && !started.reason().contains("acquired the leader key"));
    }

    private void reserve(long atNanos, Epoch epoch, InstanceId candidate) {
        var before = candidates.put(epoch, candidate);
        if (before != null && !before.equals(candidate)) {
            violated(atNanos, "epoch %s is reserved for %s and for %s".formatted(epoch, before, candidate));
        }
    }

    private void followChanges(ClusterEvent event) {
        switch (event) {
            case RevocationStarted e -> unended.add(e.operation());
            case FailoverStarted e -> unended.add(e.operation());
            case SwitchoverStarted e -> unended.add(e.operation());
            case RevocationAbandoned e -> unended.remove(e.operation());
            case FailoverAbandoned e -> unended.remove(e.operation());
            case FailoverCompleted e -> unended.remove(e.operation());
            case SwitchoverAbandoned e -> unended.remove(e.operation());
            case SwitchoverCompleted e -> unended.remove(e.operation());
            case ClusterRemovalStarted _ -> unended.clear();
            default -> {}
        }
    }

    private void followState(long atNanos, ClusterEvent event) {
        if (journal.isEmpty() && event instanceof ClusterRegistered registered) {
            journal = Optional.of(ClusterState.unknown(registered.cluster()));
        }
        journal = journal.map(state -> state.evolve(event));
        var leader = journal.flatMap(ClusterState::leader).orElse(null);
        if (toImport > 0 && leader != null) {
            journal.flatMap(ClusterState::change)
                    .filter(change -> change.epoch().equals(leader.epoch())
                            && change.subject().equals(leader.instance()))
                    .ifPresent(change -> violated(
                            atNanos,
                            "the import reopens the promotion of %s in epoch %s"
                                    .formatted(change.subject(), change.epoch())));
        }
    }

    private void onPersisted(long atNanos, ClusterEvent event) {
        followChanges(event);
        journaled++;
        followState(atNanos, event);
        if (toImport > 0) {
            toImport--;
            var expected = unimported.poll();
            if (!new Decided(importing.orElseThrow(), event).equals(expected)) {
                violated(
                        atNanos,
                        "the journal imports %s as decided by %s; the next decision of the agents is %s"
                                .formatted(event, importing.get(), expected));
            }
        } else if (event instanceof AgentDecisionsImported imported) {
            importing = Optional.of(imported.decider());
            toImport = imported.events();
        } else if (event instanceof BootstrapStarted started) {
            bootstrap = started.epoch();
        } else if (event instanceof ClusterAdopted adopted) {
            bootstrap = adopted.epoch();
        } else if (event instanceof MajorUpgradeAdvanced next && next.phase().isOffline()) {
            offline.put(journaled, next);
        }
    }

    private void onTold(long atNanos, String by, InstanceId instance, Assignment assignment) {
        var isReserved = switch (assignment) {
            case Assignment.Lead lead -> instance.equals(candidates.get(lead.epoch()));
            case Assignment.Detach detach -> revocations.contains(detach.epoch());
            case Assignment.Follow follow ->
                candidates.containsKey(follow.epoch()) || upgrades.contains(follow.epoch());
            case Assignment.Rest _ -> true;
        };
        if (!isReserved && bootstrap.isBefore(assignment.epoch())) {
            violated(atNanos, "%s is told %s by %s, which etcd has not reserved".formatted(instance, assignment, by));
        }
    }

    @Override
    public void end(long atNanos, FinalState finalState) {
        unended.forEach(operation -> findings.violated(
                Invariant.NO_OPERATION_STUCK, atNanos, "the journal never ends the leader change " + operation));
        if (!unimported.isEmpty()) {
            violated(
                    atNanos,
                    "the journal lacks %d events of the agents, first %s"
                            .formatted(unimported.size(), unimported.peek()));
        }
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.REPLAY_IS_LIVE_STATE, atNanos, what);
    }
}
