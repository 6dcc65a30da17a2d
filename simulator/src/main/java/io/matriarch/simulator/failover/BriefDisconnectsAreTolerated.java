package io.matriarch.simulator.failover;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceLost;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DecisionTiming;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.DeclaredZones;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A standby that stops streaming for a moment is neither recorded as unavailable nor removed from the synchronous set,
 * which would drop it just when it is needed. That holds if it reported streaming a moment before and the primary
 * confirmed it, and for all standbys right after a change of primary. If all are gone, commits keep waiting unless
 * {@code pg_sync_strict} is false. Also, a standby joins only after the primary has confirmed that it streams.
 */
public final class BriefDisconnectsAreTolerated implements Checker {

    private static final long MOMENT_NANOS = Duration.ofMillis(1_200).toNanos();

    /** A report this recent shows that the agent is connected. */
    private static final long IN_TOUCH_NANOS = Duration.ofMillis(700).toNanos();

    /** A report that arrives during a decision counts only for the next one. */
    private static final long TAKEN_IN_NANOS = Duration.ofMillis(5).toNanos();

    /** A standby that has been dropped several times counts as lagging for a minute. */
    private static final long LAG_NANOS = Duration.ofSeconds(70).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final DecisionTiming decisions;

    public BriefDisconnectsAreTolerated(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
        this.decisions = new DecisionTiming(observed);
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted) {
            decisions.on(atNanos, persisted.event());
            onEvent(atNanos, persisted.writer(), persisted.event());
        }
    }

    private void onEvent(long atNanos, String writer, ClusterEvent event) {
        var state = observed.journal();
        if (state.isEmpty() || decisions.isClockUnreliable(atNanos)) {
            return;
        }
        if (event instanceof InstanceLost lost) {
            judge(atNanos, writer, state.get(), lost.instance(), "is recorded as unavailable");
        } else if (event instanceof InstanceJoined joined) {
            state.get().leader().ifPresent(leader -> judge(atNanos, writer, state.get(), leader, joined.instance()));
        } else if (event instanceof StandbySetChosen chosen && !observed.isOffline()) {
            if (chosen.standbys().isEmpty()
                    && !Declared.mayCommitAlone(state.get().settings())) {
                findings.violated(
                        Invariant.LOSS_WITHIN_RPO,
                        atNanos,
                        "the journal records an empty synchronous standby set although pg_rpo is 0");
            }
            for (var gone : missing(state.get().standbys(), chosen.standbys())) {
                if (mayBeCounted(state.get(), gone)
                        && !Declared.isOutranked(
                                state.get(), gone, chosen.standbys().standbys())
                        && !hasFailedToKeepUp(atNanos, state.get(), gone)
                        && !yieldsToAnotherZone(state.get(), gone, chosen.standbys())) {
                    judge(atNanos, writer, state.get(), gone, "is removed from the synchronous standby set");
                }
            }
        }
    }

    private void judge(long atNanos, String writer, ClusterState state, Leadership leader, InstanceId joined) {
        if (observed.receivedReports().orchestratorsOf(writer).stream()
                .map(by -> observed.receivedReports()
                                .reportTimes(by, leader.instance(), report -> true)
                                .isEmpty()
                        || !observed.receivedReports()
                                .reportTimes(by, leader.instance(), report -> lists(report, state, leader, joined))
                                .isEmpty())
                .noneMatch(confirmed -> confirmed)) {
            violated(
                    atNanos,
                    "%s is recorded as joined, but %s never reported it as streaming"
                            .formatted(joined, leader.instance()));
        }
    }

    /**
     * Where the cluster is not strict, streaming is not enough: a standby also goes when a fault has made it lag, and a lost primary is
     * not waited for by its successor.
     */
    private boolean hasFailedToKeepUp(long atNanos, ClusterState state, InstanceId standby) {
        var primary = state.leader().orElseThrow().instance();
        var hasCause = observed.faults().active(atNanos, LAG_NANOS).stream()
                .anyMatch(injected -> injected.hits(standby)
                        || injected.hits(primary)
                        || injected.fault() instanceof Fault.NetworkLossy
                        || injected.fault() instanceof Fault.NetworkSlow
                        || injected.fault() instanceof Fault.EtcdFrozen
                        || injected.fault() instanceof Fault.EtcdQuorumLost
                        || injected.fault().kind().area() == FaultArea.OPERATOR);
        var lags = observed.receivedReports().orchestratorsOf("").stream()
                .anyMatch(by -> observed.receivedReports()
                        .hasReported(
                                by,
                                primary,
                                report -> report.showsLagOf(standby),
                                decisions.lastNanos() - MOMENT_NANOS,
                                atNanos));
        var isLost = state.instance(standby).orElseThrow().membership() == Membership.LOST;
        return Declared.mayCommitAlone(state.settings()) && hasCause && (lags || isLost);
    }

    /** A standby in the primary's zone is synchronous only until those of another zone are. */
    private static boolean yieldsToAnotherZone(ClusterState state, InstanceId gone, StandbySet next) {
        var primary = state.leader().orElseThrow().instance();
        return DeclaredZones.isInPrimaryZone(state, primary, gone)
                && next.standbys().stream().noneMatch(id -> DeclaredZones.isInPrimaryZone(state, primary, id));
    }

    /** A standby that cannot be promoted is synchronous only until others are available. */
    private static boolean mayBeCounted(ClusterState state, InstanceId instance) {
        return state.instance(instance)
                .filter(known -> known.task().isEmpty() && Declared.mayBePromoted(known.spec()))
                .isPresent();
    }

    private static SortedSet<InstanceId> missing(StandbySet before, StandbySet after) {
        var gone = new TreeSet<>(before.standbys());
        gone.removeAll(after.standbys());
        return gone;
    }

    private void judge(long atNanos, String writer, ClusterState state, InstanceId standby, String what) {
        var decided = decisions.lastNanos();
        var leader = state.leader();
        // In a fork, the journal's primary may not be the one that this decider knew.
        if (leader.isEmpty() || observed.forks().isOpen()) {
            return;
        }
        if (decided - DecisionTiming.nanos(leader.get().since()) < MOMENT_NANOS) {
            violated(
                    atNanos,
                    "%s %s although %s has only just become leader"
                            .formatted(standby, what, leader.get().instance()));
        } else if (observed.receivedReports().orchestratorsOf(writer).stream()
                .allMatch(by -> hasJustStreamed(by, state, leader.get(), standby, decided))) {
            violated(
                    atNanos,
                    "%s %s although it was streaming less than %d ms earlier"
                            .formatted(standby, what, MOMENT_NANOS / 1_000_000));
        }
    }

    private boolean hasJustStreamed(
            String orchestrator, ClusterState state, Leadership leader, InstanceId standby, long decided) {
        return observed.receivedReports().reportTimes(orchestrator, standby, report -> streams(report, leader)).stream()
                .filter(at -> decided - at >= TAKEN_IN_NANOS && decided - at < MOMENT_NANOS)
                .anyMatch(at -> isConfirmed(orchestrator, state, leader, standby, at));
    }

    /** Whether the primary was connected, and its last report then listed the standby as streaming. */
    private boolean isConfirmed(
            String orchestrator, ClusterState state, Leadership leader, InstanceId standby, long atNanos) {
        return observed.receivedReports()
                .lastReport(orchestrator, leader.instance(), atNanos)
                .filter(word -> atNanos - word.atNanos() < IN_TOUCH_NANOS)
                .filter(word -> lists(word.report(), state, leader, standby))
                .isPresent();
    }

    /** A connection without any WAL of the primary's timeline does not count. */
    private static boolean streams(AgentReport report, Leadership leader) {
        return report.postgres().timeline().filter(leader.timeline()::equals).isPresent()
                && report.postgres()
                        .upstream()
                        .filter(upstream -> upstream.streaming())
                        .isPresent();
    }

    /** Whether the primary lists it as streaming; in quorum mode, under its name for the primary's epoch. */
    private boolean lists(AgentReport report, ClusterState state, Leadership leader, InstanceId standby) {
        var counted = StandbyName.of(standby, Optional.of(leader.epoch()));
        return observed.isServing(report)
                && report.postgres().standbys().stream()
                        .filter(link -> link.state().equals("streaming"))
                        .map(link -> link.applicationName())
                        .anyMatch(name -> state.isQuorum() ? name.equals(counted) : StandbyName.isOf(standby, name));
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NO_FLAPPING, atNanos, what);
    }
}
