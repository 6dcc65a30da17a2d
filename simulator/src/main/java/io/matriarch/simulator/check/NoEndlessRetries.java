package io.matriarch.simulator.check;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.FenceEnded;
import io.matriarch.simulator.history.TraceEvent.LinkSought;
import io.matriarch.simulator.history.TraceEvent.WorkEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.JournalForks;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Nothing repeats without end, with or without faults. Retries back off, completed work is not redone, a primary is
 * restarted in place once per suspicion, an unchanged refusal is not recorded again, and decisions do not oscillate.
 */
final class NoEndlessRetries implements Checker {

    private static final long WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

    /** With pauses from half a second that double, few tries fit into the window. */
    private static final int MOST_FAILURES = 8;

    /** A new primary or durability mode resets the back-off, and the first pauses are short. */
    private static final int EXTRA_FAILURES_PER_CHANGE = 3;

    /** Completed work is redone only after a new declaration, so never about once a second for long. */
    private static final int MOST_SUCCESSES = 25;

    /** After a change of primary each member checks its slots, and again when the others have reconnected. */
    private static final int EXTRA_SUCCESSES_PER_CHANGE = 2;

    private static final long LONG_NANOS = Duration.ofSeconds(30).toNanos();

    /** Commits depend on the synchronous standbys, so a primary tries to set them every second. */
    private static final int MOST_FAILED_COUNTS = 15;

    private static final int MOST_REFUSALS = 4;

    /** Of one type. Hasty operators cause about a dozen, and at most five failovers fit into the window. */
    private static final int MOST_EVENTS = 30;

    /** A connection can break again right after each report. */
    private static final int MOST_LINKS = 40;

    /** A fencing that fails at once is retried after a second. */
    private static final int MOST_FENCES = 12;

    private final JournalForks forks;
    private final Findings findings;
    private final Map<String, ArrayDeque<Long>> recent = new HashMap<>();
    private final ArrayDeque<Long> roleChanges = new ArrayDeque<>();
    private boolean restarted;

    NoEndlessRetries(JournalForks forks, Findings findings) {
        this.forks = forks;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted) {
            // Both sides of a fork may order the same restart, and record the same refusal.
            restarted &= !forks.isOpen();
            count(atNanos, persisted.event().getClass().getSimpleName() + " is journaled", MOST_EVENTS, WINDOW_NANOS);
            if (persisted.event() instanceof LeaderSuspected) {
                restarted = false;
            } else if (persisted.event() instanceof LeaderRestartOrdered ordered) {
                if (restarted) {
                    violated(
                            atNanos,
                            "%s is restarted in place a second time for the same failure".formatted(ordered.leader()));
                }
                restarted = !forks.isOpen();
            } else if (isRoleChange(persisted.event())) {
                roleChanges.addLast(atNanos);
            } else if (persisted.event() instanceof FailoverRefused refused && !forks.isOpen()) {
                count(atNanos, "a failover is refused with " + refused.code(), MOST_REFUSALS, WINDOW_NANOS);
            }
        } else if (traceEvent instanceof LinkSought(var by, var instance)) {
            count(atNanos, "%s connects to %s".formatted(by, instance), MOST_LINKS, WINDOW_NANOS);
        } else if (traceEvent instanceof FenceEnded(var by, var instance, FenceOutcome.Failed _)) {
            count(atNanos, "%s fails to fence %s".formatted(by, instance), MOST_FENCES, WINDOW_NANOS);
        } else if (traceEvent instanceof TraceEvent.AgentRestless(var instance, var steps)) {
            violated(atNanos, "the agent of %s is in a busy loop: %d steps in one second".formatted(instance, steps));
        } else if (traceEvent instanceof WorkEnded(var instance, var work, var result)) {
            if (result instanceof WorkResult.Counted(PostgresServer.Outcome.Failed _, var _)) {
                count(atNanos, "%s fails on %s".formatted(name(work), instance), MOST_FAILED_COUNTS, WINDOW_NANOS);
            } else if (hasFailed(result)) {
                count(
                        atNanos,
                        "%s fails on %s".formatted(name(work), instance),
                        MOST_FAILURES + EXTRA_FAILURES_PER_CHANGE * recentRoleChanges(atNanos, WINDOW_NANOS),
                        WINDOW_NANOS);
            } else if (!isTimelineCheck(work)) {
                count(
                        atNanos,
                        "%s completes on %s".formatted(name(work), instance),
                        MOST_SUCCESSES + EXTRA_SUCCESSES_PER_CHANGE * recentRoleChanges(atNanos, LONG_NANOS),
                        LONG_NANOS);
            }
        }
    }

    private int recentRoleChanges(long atNanos, long windowNanos) {
        forget(atNanos, roleChanges, LONG_NANOS);
        return (int)
                roleChanges.stream().filter(way -> atNanos - way <= windowNanos).count();
    }

    private static boolean isRoleChange(ClusterEvent event) {
        return event instanceof FailoverStarted
                || event instanceof SwitchoverStarted
                || event instanceof ClusterReconfigured;
    }

    private static String name(ServerWork work) {
        return work.getClass().getSimpleName();
    }

    /** It queries another member, which may not be ready to answer. */
    private static boolean isTimelineCheck(ServerWork work) {
        return work instanceof ServerWork.CheckFit;
    }

    private static boolean hasFailed(WorkResult result) {
        return result instanceof WorkResult.Plain(PostgresServer.Outcome.Failed _);
    }

    private void count(long atNanos, String what, int most, long windowNanos) {
        var times = recent.computeIfAbsent(what, _ -> new ArrayDeque<>());
        times.addLast(atNanos);
        forget(atNanos, times, windowNanos);
        if (times.size() > most) {
            violated(atNanos, "%s %d times in %d s".formatted(what, times.size(), windowNanos / 1_000_000_000));
            times.clear();
        }
    }

    private static void forget(long atNanos, ArrayDeque<Long> times, long windowNanos) {
        while (!times.isEmpty() && atNanos - times.getFirst() > windowNanos) {
            times.removeFirst();
        }
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NO_FLAPPING, atNanos, what);
    }
}
