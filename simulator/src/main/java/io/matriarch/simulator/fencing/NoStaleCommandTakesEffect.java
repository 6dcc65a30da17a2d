package io.matriarch.simulator.fencing;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.PledgeSaved;
import io.matriarch.simulator.history.TraceEvent.Told;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DeadlineExemptions;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;

/**
 * A command of a stale epoch never takes effect. An agent's persisted epoch never decreases, it does no work in an
 * older epoch, and it enables no writes in an epoch below the one in etcd. It performs no task that was ordered only in
 * stale epochs, and none twice.
 *
 * <p>Within an epoch, assignments only advance: detach, follow the candidate, follow the ready primary. Only a stop may
 * come at any time.
 */
public final class NoStaleCommandTakesEffect implements Checker {

    private final ObservedState observed;
    private final DeadlineExemptions exemptions;
    private final Findings findings;

    /** For each task, whether it was ever ordered in an epoch that was not stale. */
    private final Map<OperationId, Boolean> inTime = new HashMap<>();

    private final Map<InstanceId, Assignment> goals = new HashMap<>();

    public NoStaleCommandTakesEffect(ObservedState observed, DeadlineExemptions exemptions, Findings findings) {
        this.observed = observed;
        this.exemptions = exemptions;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof WorkBegun begun) {
            onWork(atNanos, begun);
        } else if (traceEvent instanceof PledgeSaved saved) {
            onStateSaved(atNanos, saved);
        } else if (traceEvent instanceof Told(var _, var instance, ToAgent.Perform perform)) {
            inTime.merge(
                    perform.operation(),
                    !perform.epoch().isBefore(observed.persistedEpoch(instance)),
                    Boolean::logicalOr);
        }
    }

    private void onWork(long atNanos, WorkBegun begun) {
        var pledged = observed.persistedEpoch(begun.instance());
        if (begun.accepted().isBefore(pledged)) {
            violated(
                    atNanos,
                    "%s starts %s in epoch %s after it persisted epoch %s"
                            .formatted(begun.instance(), name(begun.work()), begun.accepted(), pledged));
        }
        if (begun.work().enablesWrites() && begun.accepted().isBefore(observed.recorded())) {
            judge(
                    atNanos,
                    begun.instance(),
                    "%s starts %s in epoch %s, but epoch %s is already recorded"
                            .formatted(begun.instance(), name(begun.work()), begun.accepted(), observed.recorded()));
        }
    }

    private void judge(long atNanos, InstanceId instance, String what) {
        exemptions
                .exemptionForStart(instance, atNanos)
                .ifPresentOrElse(
                        exemption -> findings.exempted(Invariant.NO_STALE_COMMAND_TAKES_EFFECT, exemption),
                        () -> violated(atNanos, what));
    }

    private void onStateSaved(long atNanos, PledgeSaved saved) {
        var before = observed.persistedEpoch(saved.instance());
        var persisted = saved.pledge();
        if (persisted.accepted().isBefore(before)) {
            violated(
                    atNanos,
                    "the persisted epoch of %s decreases from %s to %s"
                            .formatted(saved.instance(), before, persisted.accepted()));
        }
        persisted
                .assignment()
                .map(Assignment::epoch)
                .filter(goal -> goal.isBefore(before))
                .ifPresent(goal -> violated(
                        atNanos,
                        "%s accepts an assignment of epoch %s after it persisted epoch %s"
                                .formatted(saved.instance(), goal, before)));
        persisted.assignment().ifPresent(goal -> onGoal(atNanos, saved.instance(), goal));
        var done = new HashSet<OperationId>();
        for (var outcome : persisted.outcomes()) {
            if (!done.add(outcome.operation())) {
                violated(atNanos, "%s performed %s twice".formatted(saved.instance(), outcome.operation()));
            }
            if (Boolean.FALSE.equals(inTime.get(outcome.operation()))) {
                violated(
                        atNanos,
                        "%s performed %s, which was requested only in stale epochs"
                                .formatted(saved.instance(), outcome.operation()));
            }
        }
    }

    private void onGoal(long atNanos, InstanceId instance, Assignment goal) {
        var before = goals.put(instance, goal);
        if (before != null
                && before.epoch().equals(goal.epoch())
                && !(goal instanceof Assignment.Rest)
                && stage(goal) < stage(before)) {
            violated(
                    atNanos,
                    "%s reverts from %s to %s in epoch %s"
                            .formatted(
                                    instance,
                                    before.getClass().getSimpleName(),
                                    goal.getClass().getSimpleName(),
                                    goal.epoch()));
        }
    }

    /** The stage of a change of primary that this assignment belongs to. */
    private static int stage(Assignment goal) {
        return switch (goal) {
            case Assignment.Detach _, Assignment.Rest _ -> 0;
            case Assignment.Follow follow -> follow.leaderReady() ? 2 : 1;
            case Assignment.Lead _ -> 2;
        };
    }

    private static String name(ServerWork work) {
        return work.getClass().getSimpleName();
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NO_STALE_COMMAND_TAKES_EFFECT, atNanos, what);
    }
}
