package io.matriarch.simulator.journal;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.StandbySetChosen;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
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
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reasons in events agree with the reports and commands that the decider had received: <ul>
 * <li>a suspicion has evidence of a failure;
 * <li>an agent's recorded silence starts with its last report;
 * <li>a stopped server's end of WAL is the one that its agent reported;
 * <li>a failover is recorded as ordered or forced only after such a command;
 * <li>a refused failover gives a reason for each instance;
 * <li>a candidate's reported error is not denied;
 * <li>a new primary's timeline is the one that it reported, unless it has stopped reporting;
 * <li>the reason for a new synchronous set names each standby that was added or removed.
 * </ul>
 */
public final class EventsAreAccurate implements Checker {

    /** The time within which a received report is processed. */
    private static final long COUNTED_NANOS = Duration.ofMillis(250).toNanos();

    /** After a fault this recent, an orchestrator may have restarted or process reports late. */
    private static final long DISTURBED_NANOS = Duration.ofSeconds(20).toNanos();

    /** A promotion that is recorded from a report has one this recent. */
    private static final long SILENT_NANOS = Duration.ofMillis(900).toNanos();

    /** This refusal gives figures for whole synchronous sets, not for single instances. */
    private static final String TOO_FEW_DETACHED = "too-few-pledges";

    private final ObservedState observed;
    private final Findings findings;
    private final DecisionTiming decisions;
    private final Set<StandbyRecord> recordedSets = new HashSet<>();

    public EventsAreAccurate(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
        this.decisions = new DecisionTiming(observed);
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.StandbysRecorded recorded) {
            recordedSets.add(recorded.record().completed());
        } else if (traceEvent instanceof EventPersisted persisted) {
            decisions.on(atNanos, persisted.event());
            complaint(atNanos, persisted.writer(), persisted.event())
                    .ifPresent(what -> findings.violated(Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO, atNanos, what));
        }
    }

    private Optional<String> complaint(long atNanos, String writer, ClusterEvent event) {
        for (var fact : DecisionTiming.evidence(event)) {
            var misquoted = ofFact(atNanos, writer, fact);
            if (misquoted.isPresent()) {
                return misquoted;
            }
        }
        // In a fork, the last recorded members and synchronous standbys may be those of the other side.
        var knowsState = !observed.forks().isOpen();
        return switch (event) {
            case LeaderSuspected e -> ofSuspicion(e);
            case FailoverRefused e when knowsState -> ofRefusal(e);
            case FailoverAbandoned e -> ofFailure(atNanos, writer, e);
            case StandbySetChosen e when knowsState && !observed.isOffline() -> ofStandbys(e);
            case BootstrapCompleted e -> ofTimeline(atNanos, writer, e.leader(), e.epoch(), e.timeline());
            case LeaderPromoted e -> ofTimeline(atNanos, writer, e.leader(), e.epoch(), e.timeline());
            case FailoverCompleted e -> ofTimeline(atNanos, writer, e.leader(), e.epoch(), e.timeline());
            case SwitchoverCompleted e -> ofTimeline(atNanos, writer, e.leader(), e.epoch(), e.timeline());
            default -> Optional.empty();
        };
    }

    private Optional<String> ofFact(long atNanos, String writer, Evidence fact) {
        return switch (fact) {
            case Evidence.AgentUnreachable(var instance, var silence, var seenAt) -> {
                var lastHeard = DecisionTiming.nanos(seenAt) - silence.toNanos();
                // A report that arrives during a journal write counts as received after it.
                yield isDisturbed(atNanos)
                                || areOrchestratorsInTrouble(lastHeard)
                                || wasLastHeardAt(writer, instance, lastHeard)
                        ? Optional.empty()
                        : Optional.of("the last report of %s was not received %d ms before %s, as the evidence states"
                                .formatted(instance, silence.toMillis(), seenAt));
            }
            case Evidence.PostgresStopped(var instance, var end, var _) ->
                mayHaveSaid(
                                atNanos,
                                writer,
                                instance,
                                report -> report.postgres().isStopped()
                                        && report.postgres().position().equals(end))
                        ? Optional.empty()
                        : Optional.of("the evidence puts the end of WAL of %s at %s, which its agent never reported"
                                .formatted(instance, end));
            case Evidence.OrderedByOperator(var forced, var _) ->
                wasOrdered(forced)
                        ? Optional.empty()
                        : Optional.of("the evidence states that an operator %s a failover, but none did"
                                .formatted(forced ? "forced" : "requested"));
            default -> Optional.empty();
        };
    }

    /** An orchestrator without any report counts from its own start. */
    private boolean wasLastHeardAt(String writer, InstanceId instance, long nanos) {
        return observed.receivedReports().orchestratorsOf(writer).stream()
                .map(by -> observed.receivedReports().reportTimes(by, instance, _ -> true))
                .anyMatch(moments ->
                        moments.isEmpty() || moments.stream().anyMatch(at -> Math.abs(at - nanos) <= COUNTED_NANOS));
    }

    /** In a standby cluster a switchover is recorded as a failover, and a restore ends with one. */
    private boolean wasOrdered(boolean forced) {
        return observed.faults().commands().stream().anyMatch(order -> switch (order.command()) {
            case ClusterCommand.Failover failover -> failover.force() == forced;
            case ClusterCommand.Abort abort -> forced && abort.force();
            case ClusterCommand.Switchover _, ClusterCommand.Restore _ -> !forced;
            default -> false;
        });
    }

    private static Optional<String> ofSuspicion(LeaderSuspected suspected) {
        return suspected.evidence().stream().map(Evidence::fact).anyMatch(EventsAreAccurate::speaksAgainstALeader)
                ? Optional.empty()
                : Optional.of("%s is suspected without evidence of a failure: %s"
                        .formatted(suspected.leader(), suspected.evidence()));
    }

    private static boolean speaksAgainstALeader(Evidence fact) {
        return fact instanceof Evidence.PostgresStopped
                || fact instanceof Evidence.PostgresUnhealthy
                || fact instanceof Evidence.AgentUnreachable;
    }

    private Optional<String> ofRefusal(FailoverRefused refused) {
        if (refused.code().equals(TOO_FEW_DETACHED)) {
            return Optional.empty();
        }
        var others = new TreeSet<>(
                observed.journal().map(state -> state.instances().keySet()).orElse(Set.of()));
        others.remove(refused.leader());
        var rejected = refused.candidates().stream()
                .filter(candidate -> candidate.verdict() == Verdict.REJECTED)
                .filter(candidate -> refused.reason().contains(candidate.reason()))
                .map(CandidateVerdict::instance)
                .collect(Collectors.toSet());
        return rejected.equals(others)
                ? Optional.empty()
                : Optional.of(
                        "a refused failover gives reasons for %s, expected reasons for %s".formatted(rejected, others));
    }

    private Optional<String> ofFailure(long atNanos, String writer, FailoverAbandoned abandoned) {
        return abandoned.reason().contains("its agent reports no error")
                        && !mayHaveSaid(
                                atNanos,
                                writer,
                                abandoned.candidate(),
                                report -> report.obstacle().isEmpty())
                ? Optional.of("%s reported an error, but the event states that it reported none"
                        .formatted(abandoned.candidate()))
                : Optional.empty();
    }

    /** If the holder of the leader key has stopped reporting, the event has the last known timeline. */
    private Optional<String> ofTimeline(
            long atNanos, String writer, InstanceId leader, Epoch epoch, Timeline timeline) {
        return isSilent(writer, leader)
                        || mayHaveSaid(
                                atNanos,
                                writer,
                                leader,
                                report -> leads(report, epoch)
                                        && report.postgres().timeline().equals(Optional.of(timeline)))
                ? Optional.empty()
                : Optional.of(
                        "%s is recorded as leader on timeline %s, which it never reported".formatted(leader, timeline));
    }

    private boolean isSilent(String writer, InstanceId instance) {
        return observed.receivedReports().orchestratorsOf(writer).stream()
                .anyMatch(by -> observed.receivedReports()
                        .lastReport(by, instance, decisions.lastNanos())
                        .filter(word -> decisions.lastNanos() - word.atNanos() < SILENT_NANOS)
                        .isEmpty());
    }

    private boolean leads(AgentReport report, Epoch epoch) {
        return report.heldEpoch().equals(Optional.of(epoch))
                && (report.postgres().mayBeWritable()
                        || observed.externalUpstream().isPresent());
    }

    private Optional<String> ofStandbys(StandbySetChosen chosen) {
        var before =
                observed.journal().map(ClusterState::standbys).orElseThrow().standbys();
        var after = chosen.standbys().standbys();
        var state = observed.journal().orElseThrow();
        if (before.equals(after)
                && !state.standbys().equals(chosen.standbys())
                && chosen.reason().equals("pg_sync_node_count has changed")) {
            return Optional.empty();
        }
        if (chosen.reason().equals("etcd records this set")
                && recordedSets.contains(StandbyRecord.settled(chosen.epoch(), chosen.standbys()))) {
            return Optional.empty();
        }
        var changes =
                after.isEmpty() ? chosen.reason().replaceFirst("; pg_sync_strict is false; .*", "") : chosen.reason();
        var told = Arrays.stream(changes.split(", "))
                .map(this::withoutZones)
                .map(reason -> withoutTags(state, reason, after))
                .collect(Collectors.toSet());
        var come = after.stream().filter(id -> !before.contains(id)).map(id -> id + " is streaming");
        var gone = before.stream().filter(id -> !after.contains(id)).map(id -> id + " stopped streaming");
        var changed = Stream.concat(come, gone).collect(Collectors.toSet());
        return told.equals(changed)
                ? Optional.empty()
                : Optional.of(
                        "the synchronous standbys changed from %s to %s, which does not match the recorded reason: %s"
                                .formatted(before, after, chosen.reason()));
    }

    /** Maps a reason that follows from tags to the plain one for the same change, if the declaration supports it. */
    private static String withoutTags(ClusterState state, String reason, Collection<InstanceId> chosen) {
        return state.instances().values().stream()
                .filter(gone -> (reason.equals(gone.id() + " ranks below the others")
                                && (!Declared.mayBePromoted(gone.spec())
                                        || Declared.isOutranked(state, gone.id(), chosen)))
                        || (reason.equals(gone.id() + " does not keep up") && Declared.mayCommitAlone(state.settings()))
                        || (reason.equals(gone.id() + " is being drained")
                                && gone.hostOrNone().phase().isOutOfService())
                        || (reason.equals(gone.id() + " may no longer be synchronous")
                                && !Declared.mayBeSynchronous(gone.spec())))
                .findFirst()
                .map(gone -> gone.id() + " stopped streaming")
                .orElse(reason);
    }

    /** Maps a reason that names zones to the plain one for the same change, if the declaration supports it. */
    private String withoutZones(String reason) {
        var state = observed.journal().orElseThrow();
        var primary = state.leader().orElseThrow().instance();
        var isRequired = DeclaredZones.sync(state.settings()).equals("require");
        for (var id : state.instances().keySet()) {
            var isNear = DeclaredZones.isInPrimaryZone(state, primary, id);
            if (isNear && reason.equals(id + " is in the primary's zone")) {
                return id + " stopped streaming";
            }
            if (!isNear && isRequired && reason.equals(id + " is required because it is in another zone")) {
                return id + " is streaming";
            }
        }
        return reason;
    }

    /** Whether such a report may have been the last one of {@code instance} at the decision. True if there was none. */
    private boolean mayHaveSaid(long atNanos, String writer, InstanceId instance, Predicate<AgentReport> what) {
        return decisions.isClockUnreliable(atNanos)
                || observed.receivedReports().orchestratorsOf(writer).stream()
                        .anyMatch(by -> isUnheard(by, instance)
                                || observed.receivedReports()
                                        .hasReported(
                                                by, instance, what, decisions.certainNanos(), decisions.lastNanos()));
    }

    private boolean isUnheard(String orchestrator, InstanceId instance) {
        return observed.receivedReports()
                .lastReport(orchestrator, instance, decisions.lastNanos())
                .isEmpty();
    }

    private boolean isDisturbed(long atNanos) {
        return decisions.isClockUnreliable(atNanos) || areOrchestratorsInTrouble(atNanos);
    }

    private boolean areOrchestratorsInTrouble(long atNanos) {
        return observed.faults().active(atNanos, DISTURBED_NANOS).stream()
                .anyMatch(injected -> injected.fault().kind().area() == FaultArea.ORCHESTRATOR);
    }
}
