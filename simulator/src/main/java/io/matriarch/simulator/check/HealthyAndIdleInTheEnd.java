package io.matriarch.simulator.check;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.DeclaredZones;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * After all faults have ended and the cluster has been healthy and idle for a while, it stays so: <ul>
 * <li>nothing happens except client writes, agent reports and the standbys' slot checks;
 * <li>agents report often enough to be seen alive, and neither they nor the orchestrator repeat messages needlessly;
 * <li>the journal has the primary's real timeline, all instances joined, no health condition and no blocked failover;
 * <li>{@code list} shows a running primary and streaming replicas in one epoch, with no note except a pending restart or
 *     a pause; a standby leader streams too, and its upstream is noted;
 * <li>no standby keeps the data directory that its clone replaced;
 * <li>each member has a replication slot for exactly the other members, and no inactive slot retains WAL;
 * <li>in quorum mode {@code pg_sync_node_count}, or half of the standbys rounded up, acknowledge each write, and no
 *     former synchronous set is in force.
 * </ul>
 */
final class HealthyAndIdleInTheEnd implements Checker {

    private static final long SETTLED_NANOS = Duration.ofSeconds(12).toNanos();

    /** A minute by a clock that may have run twice as fast. */
    private static final long SLOTS_NANOS = Duration.ofSeconds(28).toNanos();

    /** The longest interval between TCP retransmissions. */
    private static final long LATEST_MESSAGE_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long ADMISSION_NANOS = Duration.ofSeconds(65).toNanos();

    private static final double LEAST_REPORTS_A_SECOND = 0.6;
    private static final double MOST_REPORTS_A_SECOND = 3;
    private static final double MOST_ORDERS_A_SECOND = 0.15;

    private final ObservedState observed;
    private final Findings findings;
    private final Set<InstanceId> streaming = new TreeSet<>();
    private final Set<InstanceId> wereSynchronous = new TreeSet<>();
    private final SortedMap<InstanceId, Integer> reports = new TreeMap<>();
    private final SortedMap<InstanceId, PersistedState> pledged = new TreeMap<>();
    private final SortedMap<InstanceId, Long> slotsSeenTo = new TreeMap<>();
    private @Nullable StandbyRecord record;
    private long lastActivityNanos;
    private int orders;

    HealthyAndIdleInTheEnd(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.Heard(var _, var report)) {
            reports.merge(report.instance(), 1, Integer::sum);
            if (awaitsAdmission(atNanos, report)) {
                noteActivity(atNanos);
            }
            return;
        }
        if (traceEvent instanceof TraceEvent.Told) {
            orders++;
            return;
        }
        if (traceEvent instanceof TraceEvent.CanaryAcknowledged
                || traceEvent instanceof TraceEvent.TrialEnded
                || isSlotCheck(atNanos, traceEvent)
                || (traceEvent instanceof TraceEvent.PledgeSaved saved && !isSubstantialChange(saved))) {
            return;
        }
        if (isSettled(atNanos) && !followsDelayedMessage(atNanos, traceEvent)) {
            findings.violated(
                    Invariant.NO_FLAPPING,
                    atNanos,
                    "unexpected activity after the cluster had been healthy and idle for %d s: %s"
                            .formatted((atNanos - lastActivityNanos) / 1_000_000_000, traceEvent));
        }
        noteActivity(atNanos);
        if (traceEvent instanceof TraceEvent.StreamingBegan began) {
            streaming.add(began.instance());
        } else if (traceEvent instanceof TraceEvent.StreamingEnded ended) {
            streaming.remove(ended.instance());
        } else if (traceEvent instanceof TraceEvent.StandbysRecorded recorded) {
            record = recorded.record();
            wereSynchronous.addAll(record.current().standbys());
        }
    }

    private void noteActivity(long atNanos) {
        lastActivityNanos = atNanos;
        reports.clear();
        orders = 0;
    }

    /** A standby that was dropped several times has to keep up for a minute. */
    private boolean awaitsAdmission(long atNanos, AgentReport report) {
        return report.lagging().isPresent()
                && wereSynchronous.stream().anyMatch(report::showsLagOf)
                && atNanos - observed.faults().lastDisturbanceNanos() < ADMISSION_NANOS;
    }

    /**
     * A configuration sent over a long-abandoned connection can arrive after a network fault. The agent then asks for
     * the current one.
     */
    private boolean followsDelayedMessage(long atNanos, TraceEvent traceEvent) {
        return traceEvent instanceof TraceEvent.LinkSought
                && observed.faults().active(atNanos, LATEST_MESSAGE_NANOS).stream()
                        .anyMatch(injected -> injected.fault().kind().area() == FaultArea.NETWORK);
    }

    /** Each standby does so once a minute. */
    private boolean isSlotCheck(long atNanos, TraceEvent traceEvent) {
        return switch (traceEvent) {
            case TraceEvent.WorkBegun(var instance, ServerWork.Converge _, var _) -> {
                var last = slotsSeenTo.put(instance, atNanos);
                yield !observed.isWritable(instance) && (last == null || atNanos - last > SLOTS_NANOS);
            }
            case TraceEvent.WorkEnded(var instance, ServerWork.Converge _, var _) -> !observed.isWritable(instance);
            default -> false;
        };
    }

    /**
     * Ignores a change of only the failsafe acknowledgement, because a failsafe request can be delayed in the network
     * for long.
     */
    private boolean isSubstantialChange(TraceEvent.PledgeSaved saved) {
        var lasting = saved.pledge().abstainingNoMore();
        return !lasting.equals(pledged.put(saved.instance(), lasting));
    }

    private boolean isSettled(long atNanos) {
        return observed.healedNanos() != ObservedState.NEVER
                && atNanos - Math.max(lastActivityNanos, observed.healedNanos()) > SETTLED_NANOS
                && observed.journal().filter(this::isWhole).isPresent();
    }

    private boolean isWhole(ClusterState state) {
        return state.rollout().isEmpty()
                && observed.writable().size() == (observed.externalUpstream().isPresent() ? 0 : 1)
                && streaming.size()
                        == state.instances().size() - observed.writable().size();
    }

    @Override
    public void end(long atNanos, FinalState finalState) {
        if (isSettled(atNanos)) {
            var state = observed.forks().recorded().or(observed::journal).orElseThrow();
            var complaints = new ArrayList<String>();
            state.leader().ifPresent(leader -> {
                checkTimeline(leader, finalState, complaints);
                checkJournal(state, leader, complaints);
            });
            finalState.view().ifPresent(view -> checkInstanceList(atNanos, view, complaints));
            streaming.stream()
                    .filter(finalState::hasLeftover)
                    .forEach(id -> complaints.add(
                            "%s still keeps the old data directory that its clone replaced".formatted(id)));
            state.instances().keySet().forEach(id -> checkSlots(id, state, finalState, complaints));
            checkMessageRates((atNanos - lastActivityNanos) / 1e9, state, complaints);
            complaints.forEach(what -> findings.violated(
                    Invariant.CONVERGES_AFTER_HEALING, atNanos, "long after the cluster became healthy, " + what));
        }
    }

    private static void checkSlots(InstanceId id, ClusterState state, FinalState finalState, List<String> complaints) {
        var others = state.instances().keySet().stream()
                .filter(other -> !other.equals(id))
                .map(InstanceId::slotName)
                .sorted()
                .toList();
        if (!finalState.slots(id).equals(others)) {
            complaints.add("%s has replication slots %s, expected %s".formatted(id, finalState.slots(id), others));
        }
        if (!finalState.inactiveSlots(id).isEmpty()) {
            complaints.add(
                    "%s retains WAL for the inactive replication slots %s".formatted(id, finalState.inactiveSlots(id)));
        }
    }

    private void checkMessageRates(double seconds, ClusterState state, List<String> complaints) {
        // A standby reports twice within the silence after which it is suspected, and that grows with pg_rto.
        var silence = ExpectedTimings.of(Bounds.of(state.settings())).silence().toMillis() / 1e3;
        var least = Math.min(LEAST_REPORTS_A_SECOND, 1.8 / silence);
        reports.forEach((instance, times) -> {
            if (times < least * seconds - 1 || times > MOST_REPORTS_A_SECOND * seconds + 1) {
                complaints.add("%s sent %d reports in %.0f s".formatted(instance, times, seconds));
            }
        });
        if (orders > (1 + seconds * MOST_ORDERS_A_SECOND) * reports.size()) {
            complaints.add("agents received %d messages in %.0f s".formatted(orders, seconds));
        }
    }

    /** Standbys are compared with the primary's recorded timeline. A standby cluster has its upstream's. */
    private void checkTimeline(Leadership leader, FinalState finalState, List<String> complaints) {
        finalState
                .timeline(leader.instance())
                .filter(own -> observed.externalUpstream().isEmpty() && !own.equals(leader.timeline()))
                .ifPresent(own -> complaints.add("%s is on timeline %s, but the journal records timeline %s"
                        .formatted(leader.instance(), own, leader.timeline())));
    }

    private void checkJournal(ClusterState state, Leadership leader, List<String> complaints) {
        for (var instance : state.instances().values()) {
            if (!leader.instance().equals(instance.id()) && instance.membership() != Membership.JOINED) {
                complaints.add("%s has not joined according to the journal".formatted(instance.id()));
            }
            instance.ailment().ifPresent(what -> complaints.add("%s is unhealthy: %s".formatted(instance.id(), what)));
        }
        state.standstill().ifPresent(standstill -> complaints.add("failover is blocked: " + standstill));
        if (state.settings().rpoBytes() == 0 && observed.externalUpstream().isEmpty()) {
            checkSynchronousSet(state, leader, complaints);
        }
    }

    private void checkSynchronousSet(ClusterState state, Leadership leader, List<String> complaints) {
        var count = Declared.nodeCount(state.settings());
        var eligible = state.instances().values().stream()
                .filter(instance -> !instance.id().equals(leader.instance()))
                .filter(instance -> Declared.mayBeSynchronous(instance.spec()))
                .filter(instance -> !DeclaredZones.isInPrimaryZone(state, leader.instance(), instance.id()))
                .filter(instance ->
                        count.isPresent() || state.instances().size() > 3 || Declared.mayBePromoted(instance.spec()))
                .map(InstanceState::id)
                .toList();
        var others = eligible.stream()
                .filter(id -> !Declared.isOutranked(state, id, eligible))
                .toList();
        if (record == null
                || !record.epoch().equals(leader.epoch())
                || !record.former().isEmpty()
                || !List.copyOf(record.current().standbys()).equals(others)
                || record.current().acknowledgements()
                        != Math.min(others.size(), count.orElse((others.size() + 1) / 2))) {
            complaints.add("unexpected synchronous standby set of %s: %s".formatted(leader, record));
        }
    }

    private void checkInstanceList(long atNanos, ClusterView view, List<String> complaints) {
        var mayWait = observed.faults().all().stream()
                .anyMatch(injected -> injected.fault() instanceof Fault.ParametersChanged
                        || injected.fault().equals(new Fault.Command(OperatorCommand.APPLY)));
        var epoch = view.state().epoch();
        var from = observed.externalUpstream().map(server -> "upstream " + server);
        for (var row : view.rows()) {
            var leads = view.state().isLedBy(row.instance());
            var note = leads ? from : Optional.<String>empty();
            if (!row.role().equals(leads ? from.map(_ -> "standby_leader").orElse("leader") : "replica")
                    || !row.state().equals(leads && from.isEmpty() ? "running" : "streaming")
                    || !row.epoch().equals(epoch)
                    || (!row.note().equals(note)
                            && !mayWait
                            && !(row.note().equals(Optional.of("apply configuration"))
                                    && isCheckingSlots(atNanos, row.instance()))
                            && !(leads && view.state().paused()))) {
                complaints.add("unexpected row in the instance list: " + row);
            }
        }
    }

    /** Whether a standby began its slot check so recently that {@code list} may show it. */
    private boolean isCheckingSlots(long atNanos, InstanceId instance) {
        return !observed.isWritable(instance)
                && atNanos - slotsSeenTo.getOrDefault(instance, 0L)
                        < Duration.ofSeconds(1).toNanos();
    }
}
