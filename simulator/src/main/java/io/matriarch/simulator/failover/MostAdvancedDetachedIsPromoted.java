package io.matriarch.simulator.failover;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DecisionTiming;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks a failover in quorum mode after the standbys were detached. Each standby that is recorded as detached has
 * persisted the epoch and reported that position. Of every synchronous set in force, n-k+1 members are detached and not
 * ahead of the chosen one, so it has every acknowledged write. Alternatively the old primary that owns the record has
 * detached itself, with no more WAL than the chosen member of its set. Among equal positions, free disk space wins,
 * then {@code failover_priority}.
 */
public final class MostAdvancedDetachedIsPromoted implements Checker {

    private final ObservedState observed;
    private final Findings findings;
    private final DecisionTiming decisions;
    private final Map<OperationId, RevocationStarted> revocations = new HashMap<>();

    private record Position(Timeline timeline, Lsn lsn) {
        private static final Comparator<Position> ORDER =
                Comparator.comparing(Position::timeline).thenComparing(Position::lsn);

        boolean isAtMost(Position other) {
            return ORDER.compare(this, other) <= 0;
        }
    }

    public MostAdvancedDetachedIsPromoted(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
        this.decisions = new DecisionTiming(observed);
    }

    /** Whether this checker is responsible for that choice, instead of {@link TheBestIsPromoted}. */
    public static boolean judges(FailoverStarted started) {
        return started.evidence().stream().anyMatch(e -> e instanceof Evidence.Pledged);
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted) {
            decisions.on(atNanos, persisted.event());
            onEvent(atNanos, persisted.writer(), persisted.event());
        }
    }

    private void onEvent(long atNanos, String writer, ClusterEvent event) {
        if (event instanceof RevocationStarted started) {
            revocations.put(started.operation(), started);
        } else if (event instanceof FailoverStarted started && judges(started)) {
            var revocation = revocations.get(started.operation());
            if (revocation == null) {
                violated(
                        atNanos,
                        "%s is promoted on detached standbys, but no standby was asked to detach"
                                .formatted(started.to()));
            } else {
                judge(atNanos, writer, revocation, started);
            }
        }
    }

    private void judge(long atNanos, String writer, RevocationStarted revocation, FailoverStarted started) {
        var pledged = new TreeMap<InstanceId, Position>();
        for (var evidence : started.evidence()) {
            if (evidence instanceof Evidence.Pledged(var instance, var epoch, var received, var _)) {
                if (epoch.isBefore(started.epoch())
                        || observed.persistedEpoch(instance).isBefore(started.epoch())) {
                    violated(atNanos, "%s has not detached for epoch %s".formatted(instance, started.epoch()));
                } else if (!hasSaid(atNanos, writer, started, instance, received)) {
                    violated(
                            atNanos,
                            "%s is recorded as detached for epoch %s with WAL up to %s, which it never reported"
                                    .formatted(instance, started.epoch(), received));
                }
                pledged.put(instance, new Position(timelineOf(instance, started), received));
            }
        }
        var chosen = pledged.get(started.to());
        if (chosen == null) {
            violated(atNanos, "%s was chosen although it has not detached".formatted(started.to()));
            return;
        }
        judgePreference(atNanos, writer, revocation, started, pledged);
        judgeLags(atNanos, revocation, started, pledged);
        var ended = pledged.get(revocation.from());
        var isItsRecord = observed.journal()
                .flatMap(ClusterState::leader)
                .filter(leader -> leader.epoch().equals(revocation.standbys().epoch()))
                .isPresent();
        if (ended != null && ended.isAtMost(chosen) && isItsRecord && isCounted(started.to(), revocation)) {
            return;
        }
        var behind = pledged.entrySet().stream()
                .filter(entry -> entry.getValue().isAtMost(chosen))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        revocation.standbys().inForce().stream()
                .filter(set -> !covers(behind, set))
                .findFirst()
                .ifPresent(set -> violated(
                        atNanos,
                        "%s was chosen with WAL up to %s; %s may have acknowledged more, because only %s are known not to be ahead"
                                .formatted(started.to(), chosen.lsn(), set, behind)));
    }

    /** Each candidate's recorded lag is its distance from the most advanced standby. */
    private void judgeLags(
            long atNanos,
            RevocationStarted revocation,
            FailoverStarted started,
            SortedMap<InstanceId, Position> pledged) {
        var most = pledged.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(revocation.from()))
                .map(Map.Entry::getValue)
                .max(Position.ORDER);
        for (var candidate : started.candidates()) {
            var lacks = Optional.ofNullable(pledged.get(candidate.instance()))
                    .flatMap(has -> most.map(
                            end -> Math.max(0, end.lsn().value() - has.lsn().value())));
            if (!candidate.lagBytes().equals(lacks)) {
                violated(
                        atNanos,
                        "%s lags the other standbys by %s bytes, but its verdict is: %s"
                                .formatted(candidate.instance(), lacks, candidate));
            }
        }
    }

    /** Whether it was in a synchronous set of the old primary. Only then is its WAL known to be that primary's. */
    private static boolean isCounted(InstanceId standby, RevocationStarted revocation) {
        return revocation.standbys().inForce().stream()
                .anyMatch(set -> set.standbys().contains(standby));
    }

    /** Among equal positions the order is: named by an operator, free disk space, priority. */
    private void judgePreference(
            long atNanos,
            String writer,
            RevocationStarted revocation,
            FailoverStarted started,
            SortedMap<InstanceId, Position> pledged) {
        var state = observed.journal().orElseThrow();
        if (decisions.isClockUnreliable(atNanos)
                || state.suspicion().filter(s -> !s.triedInVain().isEmpty()).isPresent()) {
            return;
        }
        if (revocation.candidate().equals(Optional.of(started.to()))) {
            return;
        }
        for (var other : pledged.keySet()) {
            var spec = state.instance(other).map(InstanceState::spec).filter(Declared::mayBePromoted);
            if (spec.isPresent()
                    && isCounted(other, revocation)
                    && pledged.get(other).equals(pledged.get(started.to()))
                    && (revocation.candidate().equals(Optional.of(other))
                            || isPreferred(writer, state, spec.get(), started.to()))) {
                violated(
                        atNanos,
                        "%s was chosen although %s has as much WAL and ranks higher".formatted(started.to(), other));
            }
        }
    }

    private boolean isPreferred(String writer, ClusterState state, InstanceSpec other, InstanceId chosen) {
        // The decision may have used a report that came a moment before it.
        var knowledge = observed.receivedReports().orchestratorsOf(writer).stream()
                .flatMap(orchestrator -> Stream.of(decisions.certainNanos(), decisions.lastNanos())
                        .map(until -> observed.receivedReports().known(orchestrator, until)));
        return knowledge.allMatch(words -> {
            var its = words.get(other.id());
            var chosens = words.get(chosen);
            return its != null
                    && chosens != null
                    && decisions.wasSurelyConnected(other.id(), its, decisions.lastNanos())
                    && its.report().postgres().state() == ServerState.RUNNING
                    && its.report()
                            .postgres()
                            .role()
                            .filter(ServerRole.STANDBY::equals)
                            .isPresent()
                    && state.instance(other.id())
                            .filter(i -> i.task().isEmpty())
                            .isPresent()
                    && isPreferred(
                            other,
                            its.report().postgres(),
                            state.instance(chosen).orElseThrow().spec(),
                            chosens.report().postgres());
        });
    }

    private static boolean isPreferred(
            InstanceSpec other, PostgresReport itsReport, InstanceSpec chosen, PostgresReport chosensReport) {
        var hasFreeSpace = DecisionTiming.hasDiskSpace(itsReport);
        return hasFreeSpace == DecisionTiming.hasDiskSpace(chosensReport)
                ? Declared.isPreferred(other, itsReport, chosen, chosensReport)
                : hasFreeSpace;
    }

    private boolean hasSaid(long atNanos, String writer, FailoverStarted started, InstanceId instance, Lsn received) {
        return decisions.isClockUnreliable(atNanos)
                || observed.receivedReports().orchestratorsOf(writer).stream()
                        .anyMatch(orchestrator -> observed.receivedReports()
                                .hasReported(
                                        orchestrator,
                                        instance,
                                        report -> reportsDetached(report, started.epoch(), received),
                                        decisions.certainNanos(),
                                        decisions.lastNanos()));
    }

    private static boolean reportsDetached(AgentReport report, Epoch epoch, Lsn received) {
        return report.pledged().filter(promised -> !promised.isBefore(epoch)).isPresent()
                && report.postgres().position().filter(received::equals).isPresent();
    }

    private static boolean covers(Set<InstanceId> some, StandbySet set) {
        var needed = set.standbys().size() - set.acknowledgements() + 1;
        return set.acknowledgements() > 0
                && set.standbys().stream().filter(some::contains).count() >= needed;
    }

    private Timeline timelineOf(InstanceId instance, FailoverStarted started) {
        var led = observed.journal()
                .flatMap(ClusterState::leader)
                .filter(leader -> leader.instance().equals(instance));
        if (led.isPresent()) {
            return led.get().timeline();
        }
        return started.candidates().stream()
                .filter(verdict -> verdict.instance().equals(instance))
                .findFirst()
                .flatMap(CandidateVerdict::timeline)
                .orElse(new Timeline(1));
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.THE_BEST_IS_PROMOTED, atNanos, what);
    }
}
