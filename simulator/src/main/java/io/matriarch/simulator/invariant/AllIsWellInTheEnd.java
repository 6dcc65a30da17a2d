package io.matriarch.simulator.invariant;

import io.matriarch.agent.Pledge;
import io.matriarch.agent.ServerWork;
import io.matriarch.cluster.ClusterView;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.Membership;
import io.matriarch.protocol.cluster.StandbyRecord;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.fault.internal.OperatorCommand;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Declared;
import io.matriarch.simulator.invariant.internal.scene.DeclaredZones;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Terms;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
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
final class AllIsWellInTheEnd implements Checker {

    private static final long SETTLED_NANOS = Duration.ofSeconds(12).toNanos();

    /** A minute by a clock that may have run twice as fast. */
    private static final long SLOTS_NANOS = Duration.ofSeconds(28).toNanos();

    /** The longest interval between TCP retransmissions. */
    private static final long LATEST_WORD_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long ADMISSION_NANOS = Duration.ofSeconds(65).toNanos();

    private static final double LEAST_REPORTS_A_SECOND = 0.6;
    private static final double MOST_REPORTS_A_SECOND = 3;
    private static final double MOST_ORDERS_A_SECOND = 0.15;

    private final Scene scene;
    private final Verdicts verdicts;
    private final Set<InstanceId> streaming = new TreeSet<>();
    private final Set<InstanceId> wereSynchronous = new TreeSet<>();
    private final SortedMap<InstanceId, Integer> reports = new TreeMap<>();
    private final SortedMap<InstanceId, Pledge> pledged = new TreeMap<>();
    private final SortedMap<InstanceId, Long> slotsSeenTo = new TreeMap<>();
    private @Nullable StandbyRecord record;
    private long lastStirNanos;
    private int orders;

    AllIsWellInTheEnd(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Happening.Heard(var _, var report)) {
            reports.merge(report.instance(), 1, Integer::sum);
            if (awaitsAdmission(atNanos, report)) {
                stir(atNanos);
            }
            return;
        }
        if (happening instanceof Happening.Told) {
            orders++;
            return;
        }
        if (happening instanceof Happening.CanaryAcknowledged
                || happening instanceof Happening.TrialEnded
                || isLookThroughSlots(atNanos, happening)
                || (happening instanceof Happening.PledgeSaved saved && !isNews(saved))) {
            return;
        }
        if (isSettled(atNanos) && !isForALateWord(atNanos, happening)) {
            verdicts.violated(
                    Invariant.NO_FLAPPING,
                    atNanos,
                    "unexpected activity after the cluster had been healthy and idle for %d s: %s"
                            .formatted((atNanos - lastStirNanos) / 1_000_000_000, happening));
        }
        stir(atNanos);
        if (happening instanceof Happening.StreamingBegan began) {
            streaming.add(began.instance());
        } else if (happening instanceof Happening.StreamingEnded ended) {
            streaming.remove(ended.instance());
        } else if (happening instanceof Happening.StandbysRecorded recorded) {
            record = recorded.record();
            wereSynchronous.addAll(record.current().standbys());
        }
    }

    private void stir(long atNanos) {
        lastStirNanos = atNanos;
        reports.clear();
        orders = 0;
    }

    /** A standby that was dropped several times has to keep up for a minute. */
    private boolean awaitsAdmission(long atNanos, AgentReport report) {
        return report.lagging().isPresent()
                && wereSynchronous.stream().anyMatch(report::showsLagOf)
                && atNanos - scene.troubles().lastStirNanos() < ADMISSION_NANOS;
    }

    /**
     * A configuration sent over a long-abandoned connection can arrive after a network fault. The agent then asks for
     * the current one.
     */
    private boolean isForALateWord(long atNanos, Happening happening) {
        return happening instanceof Happening.LinkSought
                && scene.troubles().felt(atNanos, LATEST_WORD_NANOS).stream()
                        .anyMatch(trouble -> trouble.fault().kind().area() == FaultArea.NETWORK);
    }

    /** Each standby does so once a minute. */
    private boolean isLookThroughSlots(long atNanos, Happening happening) {
        return switch (happening) {
            case Happening.WorkBegun(var instance, ServerWork.Converge _, var _) -> {
                var last = slotsSeenTo.put(instance, atNanos);
                yield !scene.isWritable(instance) && (last == null || atNanos - last > SLOTS_NANOS);
            }
            case Happening.WorkEnded(var instance, ServerWork.Converge _, var _) -> !scene.isWritable(instance);
            default -> false;
        };
    }

    /**
     * Ignores a change of only the failsafe acknowledgement, because a failsafe request can be delayed in the network
     * for long.
     */
    private boolean isNews(Happening.PledgeSaved saved) {
        var lasting = saved.pledge().abstainingNoMore();
        return !lasting.equals(pledged.put(saved.instance(), lasting));
    }

    private boolean isSettled(long atNanos) {
        return scene.healedNanos() != Scene.NEVER
                && atNanos - Math.max(lastStirNanos, scene.healedNanos()) > SETTLED_NANOS
                && scene.journal().filter(this::isWhole).isPresent();
    }

    private boolean isWhole(ClusterState state) {
        return state.rollout().isEmpty()
                && scene.writable().size() == (scene.outside().isPresent() ? 0 : 1)
                && streaming.size()
                        == state.instances().size() - scene.writable().size();
    }

    @Override
    public void end(long atNanos, Truth truth) {
        if (isSettled(atNanos)) {
            var state = scene.forks().recorded().or(scene::journal).orElseThrow();
            var complaints = new ArrayList<String>();
            state.leader().ifPresent(leader -> {
                ofTheTimeline(leader, truth, complaints);
                ofTheJournal(state, leader, complaints);
            });
            truth.view().ifPresent(view -> ofTheList(atNanos, view, complaints));
            streaming.stream()
                    .filter(truth::hasLeftover)
                    .forEach(id -> complaints.add(
                            "%s still keeps the old data directory that its clone replaced".formatted(id)));
            state.instances().keySet().forEach(id -> ofTheSlots(id, state, truth, complaints));
            ofThePace((atNanos - lastStirNanos) / 1e9, state, complaints);
            complaints.forEach(what -> verdicts.violated(
                    Invariant.CONVERGES_AFTER_HEALING, atNanos, "long after the cluster became healthy, " + what));
        }
    }

    private static void ofTheSlots(InstanceId id, ClusterState state, Truth truth, List<String> complaints) {
        var others = state.instances().keySet().stream()
                .filter(other -> !other.equals(id))
                .map(InstanceId::slotName)
                .sorted()
                .toList();
        if (!truth.slots(id).equals(others)) {
            complaints.add("%s has replication slots %s, expected %s".formatted(id, truth.slots(id), others));
        }
        if (!truth.slotsOfTheAbsent(id).isEmpty()) {
            complaints.add(
                    "%s retains WAL for the inactive replication slots %s".formatted(id, truth.slotsOfTheAbsent(id)));
        }
    }

    private void ofThePace(double seconds, ClusterState state, List<String> complaints) {
        // A standby reports twice within the silence after which it is suspected, and that grows with pg_rto.
        var silence = Terms.of(Bounds.of(state.settings())).silence().toMillis() / 1e3;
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
    private void ofTheTimeline(Leadership leader, Truth truth, List<String> complaints) {
        truth.timeline(leader.instance())
                .filter(own -> scene.outside().isEmpty() && !own.equals(leader.timeline()))
                .ifPresent(own -> complaints.add("%s is on timeline %s, but the journal records timeline %s"
                        .formatted(leader.instance(), own, leader.timeline())));
    }

    private void ofTheJournal(ClusterState state, Leadership leader, List<String> complaints) {
        for (var instance : state.instances().values()) {
            if (!leader.instance().equals(instance.id()) && instance.membership() != Membership.JOINED) {
                complaints.add("%s has not joined according to the journal".formatted(instance.id()));
            }
            instance.ailment().ifPresent(what -> complaints.add("%s is unhealthy: %s".formatted(instance.id(), what)));
        }
        state.standstill().ifPresent(standstill -> complaints.add("failover is blocked: " + standstill));
        if (state.settings().rpoBytes() == 0 && scene.outside().isEmpty()) {
            ofTheCount(state, leader, complaints);
        }
    }

    private void ofTheCount(ClusterState state, Leadership leader, List<String> complaints) {
        var count = Declared.nodeCount(state.settings());
        var eligible = state.instances().values().stream()
                .filter(instance -> !instance.id().equals(leader.instance()))
                .filter(instance -> Declared.toAcknowledge(instance.spec()))
                .filter(instance -> !DeclaredZones.isTooNear(state, leader.instance(), instance.id()))
                .filter(instance ->
                        count.isPresent() || state.instances().size() > 3 || Declared.toLead(instance.spec()))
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

    private void ofTheList(long atNanos, ClusterView view, List<String> complaints) {
        var mayWait = scene.troubles().all().stream()
                .anyMatch(trouble -> trouble.fault() instanceof Fault.ParametersChanged
                        || trouble.fault().equals(new Fault.Command(OperatorCommand.APPLY)));
        var epoch = view.state().epoch();
        var from = scene.outside().map(server -> "upstream " + server);
        for (var row : view.rows()) {
            var leads = view.state().isLedBy(row.instance());
            var note = leads ? from : Optional.<String>empty();
            if (!row.role().equals(leads ? from.map(_ -> "standby_leader").orElse("leader") : "replica")
                    || !row.state().equals(leads && from.isEmpty() ? "running" : "streaming")
                    || !row.epoch().equals(epoch)
                    || (!row.note().equals(note)
                            && !mayWait
                            && !(row.note().equals(Optional.of("apply configuration"))
                                    && isAtItsSlots(atNanos, row.instance()))
                            && !(leads && view.state().paused()))) {
                complaints.add("unexpected row in the instance list: " + row);
            }
        }
    }

    /** Whether a standby began its slot check so recently that {@code list} may show it. */
    private boolean isAtItsSlots(long atNanos, InstanceId instance) {
        return !scene.isWritable(instance)
                && atNanos - slotsSeenTo.getOrDefault(instance, 0L)
                        < Duration.ofSeconds(1).toNanos();
    }
}
