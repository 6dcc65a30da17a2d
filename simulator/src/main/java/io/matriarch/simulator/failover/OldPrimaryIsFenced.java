package io.matriarch.simulator.failover;

import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.FenceBegun;
import io.matriarch.simulator.history.TraceEvent.FenceEnded;
import io.matriarch.simulator.history.TraceEvent.OrchestratorStarted;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DecisionTiming;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.HostReachability;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.ReceivedReports;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A primary that may still accept writes is not replaced. The decision itself is checked, against its event and the reports received, so that a lucky outcome does not hide a bug: <ul>
 * <li>no failover in a pause, unless an operator orders it or it confirms the holder of the leader key;
 * <li>an unreachable primary is not replaced while it holds the leader key or the holder is unknown, unless ordered;
 * <li>without fencing it is not replaced while a standby still receives WAL, while its host is certainly reachable, or,
 *     unless ordered, while a failsafe acknowledgement is valid;
 * <li>the holder of the leader key is not killed over SSH;
 * <li>a primary that is recorded as fenced was fenced, and has accepted no writes since;
 * <li>one that is recorded as stopped for a switchover accepts no writes and has persisted the new epoch, since a crashed
 *     server could restart.
 * </ul>
 * Detached standbys make a failover safe in any case ({@link MostAdvancedDetachedIsPromoted}). There the request to
 * detach is checked: not in a pause, and not while a standby receives WAL from an unreachable primary, unless its agent
 * has not renewed the lease for {@code pg_rto} less a promotion.
 */
public final class OldPrimaryIsFenced implements Checker {

    /** A host counts as certainly reachable after this long without a fault on the path to it. */
    private static final long REACHED_NANOS = Duration.ofSeconds(20).toNanos();

    /** Orchestrators know a new holder of the leader key by then, even if their watch broke. */
    private static final long HEARD_NANOS = Duration.ofSeconds(5).toNanos();

    /** A report ages a little between its arrival and the decision. */
    private static final long WEIGHING_NANOS = Duration.ofMillis(100).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final DecisionTiming decisions;
    private final Set<InstanceId> fenced = new TreeSet<>();
    private Epoch switchoverEpoch = Epoch.NONE;
    private long orchestratorSince;

    public OldPrimaryIsFenced(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
        this.decisions = new DecisionTiming(observed);
    }

    /** What the event says of the old leader. */
    private record Grounds(
            boolean ordered, boolean unreachable, boolean fenced, boolean absent, Optional<String> holder) {

        static Grounds of(List<Evidence> given) {
            var evidence = given.stream().map(Evidence::fact).toList();
            return new Grounds(
                    evidence.stream().anyMatch(e -> e instanceof Evidence.OrderedByOperator),
                    evidence.stream().anyMatch(e -> e instanceof Evidence.AgentUnreachable),
                    evidence.stream().anyMatch(e -> e instanceof Evidence.FencedOverSsh),
                    evidence.stream().anyMatch(e -> e instanceof Evidence.LeaderKeyAbsent),
                    evidence.stream()
                            .filter(e -> e instanceof Evidence.LeaderKeyHeld)
                            .map(e -> ((Evidence.LeaderKeyHeld) e).holder())
                            .findFirst());
        }
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof FenceBegun(var orchestrator, var instance)
                && observed.isHolder(instance)
                && atNanos - observed.keyChangedNanos() > HEARD_NANOS) {
            violated(
                    atNanos,
                    "%s starts fencing %s over SSH although it holds the leader key".formatted(orchestrator, instance));
        }
        if (traceEvent instanceof FenceEnded(var _, var instance, FenceOutcome.Fenced _)) {
            fenced.add(instance);
        } else if (traceEvent instanceof BecameWritable became) {
            fenced.remove(became.instance());
        } else if (traceEvent instanceof OrchestratorStarted) {
            orchestratorSince = atNanos;
        } else if (traceEvent instanceof EventPersisted persisted) {
            decisions.on(atNanos, persisted.event());
            if (persisted.event() instanceof RevocationStarted started) {
                judge(atNanos, persisted.writer(), started);
            } else if (persisted.event() instanceof SwitchoverStarted started) {
                switchoverEpoch = started.epoch();
            } else if (persisted.event() instanceof SwitchoverLeaderStopped stopped) {
                judge(atNanos, stopped);
            } else if (persisted.event() instanceof FailoverStarted started
                    && !MostAdvancedDetachedIsPromoted.judges(started)) {
                started.from()
                        .filter(from -> !from.equals(started.to()))
                        .ifPresent(from -> judge(atNanos, persisted.writer(), from, started));
            }
        }
    }

    private void judge(long atNanos, SwitchoverLeaderStopped stopped) {
        // The journal can have a later epoch, of a change that was aborted before any agent heard of it.
        if (observed.persistedEpoch(stopped.from()).isBefore(switchoverEpoch)
                || observed.writable().contains(stopped.from())) {
            violated(
                    atNanos,
                    "%s is recorded as stopped for a switchover, but may accept writes again"
                            .formatted(stopped.from()));
        }
    }

    private void judge(long atNanos, String writer, RevocationStarted started) {
        var grounds = Grounds.of(started.evidence());
        judgePause(atNanos, started.from(), grounds);
        if (grounds.unreachable()
                && !grounds.ordered()
                && !decisions.isClockUnreliable(atNanos)
                && !isAgentLongAbsent()) {
            findWitness(writer, started.from(), this::receivesWal)
                    .ifPresent(standby -> violated(
                            atNanos,
                            "the synchronous standbys of %s are detached although %s still receives WAL"
                                    .formatted(started.from(), standby)));
        }
    }

    private void judge(long atNanos, String writer, InstanceId from, FailoverStarted started) {
        var grounds = Grounds.of(started.evidence());
        if (grounds.fenced() && !fenced.contains(from)) {
            violated(atNanos, "%s is replaced on the evidence that it was fenced, but it was not".formatted(from));
        }
        if (grounds.holder().filter(started.to().value()::equals).isEmpty()) {
            judgePause(atNanos, from, grounds);
        }
        if (!grounds.unreachable() || grounds.fenced() || decisions.isClockUnreliable(atNanos)) {
            return;
        }
        if (!grounds.ordered() && grounds.holder().filter(from.value()::equals).isPresent()) {
            violated(atNanos, "%s is replaced although it holds the leader key".formatted(from));
        }
        if (!grounds.ordered() && !grounds.absent() && grounds.holder().isEmpty()) {
            violated(atNanos, "%s is replaced although the holder of the leader key is unknown".formatted(from));
        }
        // A standby leader accepts no writes, which StandbyClustersFollow checks, so it needs no fencing.
        if (grounds.absent() && observed.externalUpstream().isEmpty()) {
            findWitness(writer, from, this::receivesWal)
                    .ifPresent(standby -> violated(
                            atNanos,
                            "%s is replaced without fencing although %s still receives WAL".formatted(from, standby)));
            if (!grounds.ordered()) {
                findWitness(writer, from, this::isBoundByFailsafe)
                        .ifPresent(standby -> violated(
                                atNanos,
                                "%s is replaced although the failsafe acknowledgement of %s is still valid"
                                        .formatted(from, standby)));
            }
            if (isSurelyReached(from, atNanos)) {
                violated(atNanos, "%s is replaced without fencing although its host was reachable".formatted(from));
            }
        }
    }

    /** The orchestrator's clock runs up to a tenth fast while it follows a wall clock that was set. */
    private boolean isAgentLongAbsent() {
        var bounds = Bounds.of(observed.journal().orElseThrow().settings());
        var terms = ExpectedTimings.of(bounds);
        var withoutKey =
                bounds.rto().minus(terms.promotion()).minus(terms.lease().ttl());
        var gone = observed.keyGoneNanos(decisions.certainNanos());
        return gone > 0 && decisions.lastNanos() - gone >= withoutKey.toNanos() * 9 / 10;
    }

    /**
     * A rollout continues in a pause. Agents are bound only by a pause that is stored in etcd, which
     * DecisionsReachTheJournal checks.
     */
    private void judgePause(long atNanos, InstanceId from, Grounds grounds) {
        if (!grounds.ordered()
                && !observed.forks().isByAgent()
                && observed.journal()
                        .filter(state -> state.paused() && state.rollout().isEmpty())
                        .isPresent()) {
            violated(atNanos, "%s is replaced while the cluster is paused".formatted(from));
        }
    }

    /** Whether a standby's last report shows the primary alive. */
    @FunctionalInterface
    private interface ReportTest {
        boolean speaksFor(InstanceId leader, InstanceId standby, ReceivedReports.Received word);
    }

    /**
     * A standby whose last report passes the test, whichever of the reports that arrived during a journal write were
     * considered.
     */
    private Optional<InstanceId> findWitness(String writer, InstanceId leader, ReportTest test) {
        var witness = Optional.<InstanceId>empty();
        for (var orchestrator : observed.receivedReports().orchestratorsOf(writer)) {
            for (var until :
                    observed.receivedReports().moments(orchestrator, decisions.certainNanos(), decisions.lastNanos())) {
                witness = observed.receivedReports().known(orchestrator, until).entrySet().stream()
                        .filter(entry -> !entry.getKey().equals(leader))
                        .filter(entry -> test.speaksFor(leader, entry.getKey(), entry.getValue()))
                        .map(Map.Entry::getKey)
                        .findFirst();
                if (witness.isEmpty()) {
                    return witness;
                }
            }
        }
        return witness;
    }

    /** Whether its failsafe acknowledgement to the primary is still valid. */
    private boolean isBoundByFailsafe(InstanceId leader, InstanceId standby, ReceivedReports.Received word) {
        return decisions.wasSurelyConnected(standby, word, decisions.lastNanos())
                && word.report()
                        .appeal()
                        .filter(request -> request.leader().equals(leader) && !request.withdrawn())
                        .isPresent();
    }

    private boolean receivesWal(InstanceId leader, InstanceId standby, ReceivedReports.Received word) {
        var address = observed.journal()
                .flatMap(state -> state.instance(leader))
                .map(instance -> instance.spec().address());
        var now = decisions.lastNanos();
        var silence = silence();
        return now - word.atNanos() < silence.toNanos() - WEIGHING_NANOS
                && decisions.wasSurelyConnected(standby, word, now)
                && word.report()
                        .postgres()
                        .upstream()
                        .filter(upstream ->
                                upstream.streaming() && upstream.address().equals(address))
                        .flatMap(upstream -> upstream.silence())
                        .filter(since -> since.compareTo(silence) < 0)
                        .isPresent();
    }

    /** After how long without a message a standby counts as cut off. */
    private Duration silence() {
        return observed.journal()
                .map(state -> ExpectedTimings.of(Bounds.of(state.settings())).standbySilence())
                .orElse(Duration.ZERO);
    }

    private boolean isSurelyReached(InstanceId leader, long atNanos) {
        return atNanos - orchestratorSince > REACHED_NANOS
                && observed.faults().all().stream()
                        .filter(injected -> injected.wasActive(atNanos, REACHED_NANOS))
                        .allMatch(injected -> HostReachability.leavesReachable(leader, injected));
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NO_FAILOVER_WITHOUT_A_FAULT, atNanos, what);
    }
}
