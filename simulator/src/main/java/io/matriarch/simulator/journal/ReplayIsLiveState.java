package io.matriarch.simulator.journal;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.FenceBegun;
import io.matriarch.simulator.history.TraceEvent.Told;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.JournalForks;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Replaying the journal gives the live state, and every action was journaled first: <ul>
 * <li>no agent is told to be primary or to follow in an epoch for which the journal has not decided that; in a
 *     switchover not before the old primary's end of WAL is recorded; and no clone of a new primary starts before its
 *     promotion is recorded;
 * <li>no standby is told to detach in an epoch without that decision;
 * <li>a primary that is replaced on suspicion is told so, because it may accept writes again;
 * <li>failsafe requests are relayed only while no change of primary is in progress;
 * <li>no task or stop is ordered that the journal lacks;
 * <li>only a suspected or replaced primary is fenced;
 * <li>events and snapshots survive serialization;
 * <li>after each event the state agrees with a second implementation ({@link ReferenceReplay}).
 * </ul>
 */
public final class ReplayIsLiveState implements Checker {

    /** Longer than a lagging copy of the actor needs to catch up. */
    private static final long CAUGHT_UP_NANOS = Duration.ofSeconds(40).toNanos();

    private final Findings findings;
    private final Map<Epoch, Decided> decisions = new TreeMap<>();
    private final Map<OperationId, Epoch> switchovers = new HashMap<>();
    private final Set<Epoch> revocations = new HashSet<>();
    private final Set<OperationId> works = new HashSet<>();
    private final Set<InstanceId> suspected = new HashSet<>();
    private final Set<InstanceId> removed = new HashSet<>();
    private final Set<InstanceId> held = new HashSet<>();
    /** The primary that an upgrade stops in that epoch, and whose last WAL the standbys receive. */
    private final Map<Epoch, InstanceId> stopping = new TreeMap<>();

    private final ReferenceReplay journal = new ReferenceReplay();
    private JournalForks forks = new JournalForks();
    private String lastWriter = "";
    private boolean clusterRemoved;
    private long persisted;
    private long persistedNanos;

    /** What the journal says of an epoch. */
    private static final class Decided {
        private final InstanceId leader;
        /** The old primary of a switchover. */
        private final Optional<InstanceId> from;

        /** The old primary, if it is replaced only on suspicion. */
        private final Optional<InstanceId> thoughtLost;

        private boolean prepared;
        private Optional<Lsn> stoppedAt = Optional.empty();
        private boolean completed;

        private Decided(InstanceId leader, Optional<InstanceId> from, Optional<InstanceId> thoughtLost) {
            this.leader = leader;
            this.from = from;
            this.thoughtLost = thoughtLost;
        }

        static Decided running(InstanceId leader) {
            var decided = new Decided(leader, Optional.empty(), Optional.empty());
            decided.completed = true;
            return decided;
        }

        static Decided of(BootstrapStarted started) {
            return new Decided(started.leader(), Optional.empty(), Optional.empty());
        }

        static Decided of(SwitchoverStarted started) {
            return new Decided(started.to(), Optional.of(started.from()), Optional.empty());
        }

        static Decided of(PromotionStarted started) {
            return new Decided(started.leader(), Optional.empty(), Optional.empty());
        }

        /** A primary whose standbys are detached cannot acknowledge anything, even if it returns. */
        static Decided of(FailoverStarted started, boolean suspected) {
            var revoked = started.revokedAt().isPresent();
            return new Decided(
                    started.to(),
                    Optional.empty(),
                    started.from()
                            .filter(_ ->
                                    suspected && !revoked && started.restored().isEmpty()));
        }

        boolean isFollowed(InstanceId by, Assignment.Follow follow) {
            if (from.isPresent() && !completed) {
                return prepared && !follow.leaderReady() && isFollowedAtHandover(by, from.get(), follow);
            }
            return leader.equals(follow.leader()) && (completed || (!follow.leaderReady() && isHeardFirst(by, follow)));
        }

        private boolean isHeardFirst(InstanceId by, Assignment.Follow follow) {
            return thoughtLost.filter(by::equals).isEmpty()
                    || follow.unlessBack().orElse(false);
        }

        /**
         * The old primary follows its successor once the switchover is prepared. The others stream from the old primary
         * until the journal has its end of WAL.
         */
        private boolean isFollowedAtHandover(InstanceId by, InstanceId old, Assignment.Follow follow) {
            if (follow.leader().equals(old)) {
                return !by.equals(old);
            }
            return follow.leader().equals(leader)
                    && (by.equals(old)
                            || (!by.equals(leader)
                                    && stoppedAt.isPresent()
                                    && follow.shared().map(SharedWal::end).equals(stoppedAt)));
        }
    }

    public ReplayIsLiveState(Findings findings) {
        this.findings = findings;
    }

    /**
     * Leaves messages from a deciding agent to {@link DecisionsReachTheJournal}, since their decisions may be only in
     * etcd.
     */
    public static Checker ofJournalOnly(Findings findings, JournalForks forks) {
        var whole = new ReplayIsLiveState(findings);
        whole.forks = forks;
        return new Checker() {
            @Override
            public void on(long atNanos, TraceEvent traceEvent) {
                if (!(traceEvent instanceof Told told && told.orchestrator().equals(TraceEvent.AGENTS))) {
                    whole.on(atNanos, traceEvent);
                }
            }

            @Override
            public void end(long atNanos, FinalState finalState) {
                whole.end(atNanos, finalState);
            }
        };
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted event) {
            persisted++;
            persistedNanos = atNanos;
            lastWriter = event.writer();
            onEvent(event.event());
            journal.on(event.event());
        } else if (traceEvent instanceof Told told) {
            onTold(atNanos, told);
        } else if (traceEvent instanceof FenceBegun(var orchestrator, var instance)) {
            if (!suspected.contains(instance) && !isOldPrimary(instance)) {
                violated(
                        atNanos,
                        "%s fences %s, which is not suspected in the journal".formatted(orchestrator, instance));
            }
        }
    }

    /** Whether it was once chosen as primary, and another has been promoted since. */
    private boolean isOldPrimary(InstanceId instance) {
        var replaced = false;
        var chosen = false;
        for (var decided : decisions.values()) {
            var itself = decided.leader.equals(instance);
            chosen |= itself;
            replaced = !itself && (replaced || (chosen && decided.completed));
        }
        return replaced;
    }

    private void onEvent(ClusterEvent event) {
        if (event instanceof BootstrapStarted e) {
            decisions.put(e.epoch(), Decided.of(e));
        } else if (event instanceof RevocationStarted e) {
            revocations.add(e.epoch());
        } else if (event instanceof FailoverStarted e) {
            decisions.put(e.epoch(), Decided.of(e, journal.isLeaderSuspected()));
        } else if (event instanceof PromotionStarted e) {
            decisions.put(e.epoch(), Decided.of(e));
        } else if (event instanceof SwitchoverStarted e) {
            decisions.put(e.epoch(), Decided.of(e));
            switchovers.put(e.operation(), e.epoch());
            works.add(e.operation());
        } else if (event instanceof SwitchoverPrepared e) {
            decided(switchovers.getOrDefault(e.operation(), Epoch.NONE)).ifPresent(d -> d.prepared = true);
        } else if (event instanceof SwitchoverLeaderStopped e) {
            decided(switchovers.getOrDefault(e.operation(), Epoch.NONE))
                    .ifPresent(d -> d.stoppedAt = Optional.of(e.endOfWal()));
        } else if (event instanceof BootstrapCompleted e) {
            decided(e.epoch()).ifPresent(d -> d.completed = true);
        } else if (event instanceof LeaderPromoted e) {
            decided(e.epoch()).ifPresent(d -> d.completed = true);
        } else if (event instanceof FailoverCompleted e) {
            decided(e.epoch()).ifPresent(d -> d.completed = true);
        } else if (event instanceof SwitchoverCompleted e) {
            decided(e.epoch()).ifPresent(d -> d.completed = true);
        } else if (event instanceof LeaderSuspected e) {
            suspected.add(e.leader());
        } else if (event instanceof LeaderRecovered e) {
            suspected.remove(e.leader());
        } else if (event instanceof InstanceTaskStarted e) {
            works.add(e.operation());
            if (e.kind().removes()) {
                removed.add(e.instance());
            }
        } else if (event instanceof LeaderRestartOrdered e) {
            works.add(e.operation());
        } else if (event instanceof ClusterRemovalStarted e) {
            works.add(e.operation());
            clusterRemoved = true;
        } else if (event instanceof ClusterAdopted e) {
            decisions.put(e.epoch(), Decided.running(e.leader()));
        } else if (event instanceof MajorUpgradeAdvanced e) {
            onUpgrade(e);
        }
    }

    private void onUpgrade(MajorUpgradeAdvanced event) {
        held.addAll(event.held());
        event.primary().ifPresent(primary -> decisions.put(event.epoch(), Decided.running(primary.instance())));
        if (event.phase() == UpgradePhase.STOPPING) {
            stopping.put(event.epoch(), event.held().first());
        }
    }

    private Optional<Decided> decided(Epoch epoch) {
        return Optional.ofNullable(decisions.get(epoch));
    }

    private void onTold(long atNanos, Told told) {
        var complaint = switch (told.message()) {
            case ToAgent.Assign(var assignment) -> objection(told.instance(), assignment);
            case ToAgent.Perform(var operation, var _, var work, var _) ->
                works.contains(operation)
                        ? Optional.<String>empty()
                        : Optional.of("to perform " + work + " as " + operation);
            case ToAgent.Hello _,
                    ToAgent.Configure _,
                    ToAgent.RequestReport _,
                    ToAgent.Replied _,
                    ToAgent.Reload _,
                    ToAgent.Cancel _,
                    ToAgent.Upgrade _,
                    ToAgent.Links _,
                    ToAgent.FindDrift _,
                    ToAgent.ChangeCatalog _,
                    ToAgent.StopConsumers _,
                    ToAgent.Drain _,
                    ToAgent.ReadCatalog _,
                    ToAgent.Reconnect _,
                    ToAgent.Jobs _,
                    ToAgent.Retire _ -> Optional.<String>empty();
            case ToAgent.Consider(var request) ->
                request.withdrawn() ? Optional.<String>empty() : objection(told.orchestrator(), request);
            case ToAgent.Confirm(var request, var _) -> objection(told.orchestrator(), request);
        };
        complaint.ifPresent(what -> violated(
                atNanos,
                "%s tells %s %s, which the journal does not record"
                        .formatted(told.orchestrator(), told.instance(), what)));
    }

    /** An orchestrator other than the last writer may not know of the change yet. */
    private Optional<String> objection(String orchestrator, FailsafeRequest request) {
        return journal.isChanging() && lastWriter.contains(orchestrator)
                ? Optional.of("that %s may continue without etcd".formatted(request.leader()))
                : Optional.empty();
    }

    private Optional<String> objection(InstanceId instance, Assignment assignment) {
        var decided = decided(assignment.epoch());
        return switch (assignment) {
            case Assignment.Lead lead ->
                decided.filter(d -> d.leader.equals(instance) && (d.from.isEmpty() || mayLeadNow(d, lead)))
                                .isPresent()
                        ? Optional.empty()
                        : Optional.of("to be leader in epoch %s".formatted(lead.epoch()));
            case Assignment.Follow follow ->
                decided.filter(d -> d.isFollowed(instance, follow)).isPresent()
                                || follow.leader().equals(stopping.get(follow.epoch()))
                        ? Optional.empty()
                        : Optional.of("to follow %s%s in epoch %s"
                                .formatted(
                                        follow.leader(),
                                        follow.leaderReady() ? ", which is ready," : "",
                                        follow.epoch()));
            case Assignment.Detach detach ->
                revocations.contains(detach.epoch())
                        ? Optional.empty()
                        : Optional.of("to detach for epoch %s".formatted(detach.epoch()));
            case Assignment.Rest rest ->
                clusterRemoved || removed.contains(instance) || (rest.hold().isPresent() && held.contains(instance))
                        ? Optional.empty()
                        : Optional.of("to stop in epoch %s".formatted(rest.epoch()));
        };
    }

    private static boolean mayLeadNow(Decided decided, Assignment.Lead lead) {
        return decided.completed || (decided.stoppedAt.isPresent() && decided.stoppedAt.equals(lead.notBefore()));
    }

    @Override
    public void end(long atNanos, FinalState finalState) {
        var events = finalState.journal();
        if (events.size() != persisted) {
            violated(atNanos, "the journal has %d events, but %d were persisted".formatted(events.size(), persisted));
        }
        finalState.codecMismatch().ifPresent(what -> violated(atNanos, what));
        finalState.view().ifPresent(view -> {
            if (view.sequence() > events.size()) {
                violated(
                        atNanos,
                        "the cluster actor is at sequence number %d, but the journal has %d events"
                                .formatted(view.sequence(), events.size()));
                return;
            }
            if (view.sequence() < events.size() && atNanos - persistedNanos > CAUGHT_UP_NANOS) {
                violated(
                        atNanos,
                        "the cluster actor has applied %d of %d events, and the last is %d s old"
                                .formatted(view.sequence(), events.size(), (atNanos - persistedNanos) / 1_000_000_000));
            }
            var replayed = replay(atNanos, view.state().name(), events.subList(0, (int) view.sequence()));
            if (!replayed.equals(view.state())) {
                violated(
                        atNanos,
                        "after %d events the live state is %s, but the replayed state is %s"
                                .formatted(view.sequence(), view.state(), replayed));
            }
        });
    }

    /**
     * Replays with the product's code, and compares with {@link ReferenceReplay} until the journal holds both sides of a
     * fork.
     */
    private ClusterState replay(long atNanos, ClusterName name, List<ClusterEvent> events) {
        var replayed = ClusterState.unknown(name);
        var read = new ReferenceReplay();
        var complaint = Optional.<String>empty();
        for (var i = 0; i < events.size(); i++) {
            var event = events.get(i);
            replayed = replayed.evolve(event);
            if (complaint.isEmpty() && i < forks.eventsBeforeMerge()) {
                read.on(event);
                complaint = read.complaint(replayed).map(what -> "after %s %s".formatted(event, what));
            }
        }
        complaint.ifPresent(what -> violated(atNanos, what));
        return replayed;
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.REPLAY_IS_LIVE_STATE, atNanos, what);
    }
}
