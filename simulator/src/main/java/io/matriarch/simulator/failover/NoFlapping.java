package io.matriarch.simulator.failover;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.DataReplaced;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.ServerEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The primary changes no more often than faults begin and end and operators give commands. It does not change back
 * within ten seconds without such a cause or a recorded reason. From ten seconds after the last fault, no server exits
 * and no data directory is replaced repeatedly.
 */
public final class NoFlapping implements Checker {

    private static final long BACK_AND_FORTH_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long SETTLING_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MOST_REPETITIONS = 3;

    private final ObservedState observed;
    private final Findings findings;
    private Optional<OperationId> promoted = Optional.empty();
    private final List<Term> terms = new ArrayList<>();
    private final Map<InstanceId, Integer> ends = new TreeMap<>();
    private final Map<InstanceId, Integer> replacements = new TreeMap<>();
    private int changes;
    private boolean explained;

    private record Term(InstanceId leader, long sinceNanos) {}

    public NoFlapping(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted event) {
            onEvent(atNanos, event.event());
        } else if (traceEvent instanceof ServerEnded(var instance, var why)) {
            count(atNanos, ends, instance, "PostgreSQL exited on", why);
        } else if (traceEvent instanceof DataReplaced(var instance, var how, var _)) {
            count(atNanos, replacements, instance, "the data directory was replaced on", how);
        }
    }

    private void onEvent(long atNanos, ClusterEvent event) {
        if (event instanceof SwitchoverStarted e) {
            explained = e.reason().isPresent();
        } else if (event instanceof FailoverStarted) {
            explained = false;
        } else if (event instanceof LeaderPromoted e) {
            promoted = Optional.of(e.operation());
            lead(atNanos, e.leader());
        } else if (event instanceof FailoverCompleted e && !promoted.equals(Optional.of(e.operation()))) {
            lead(atNanos, e.leader());
        } else if (event instanceof SwitchoverCompleted e) {
            lead(atNanos, e.leader());
        }
    }

    private void lead(long atNanos, InstanceId leader) {
        changes++;
        var stirs = 1
                + 2 * observed.faults().all().size()
                + observed.faults().commands().size();
        if (changes > stirs) {
            violated(
                    atNanos,
                    "leader change number %d after only %d faults and %d commands"
                            .formatted(
                                    changes,
                                    observed.faults().all().size(),
                                    observed.faults().commands().size()));
        }
        var size = terms.size();
        if (size >= 2 && terms.get(size - 2).leader().equals(leader)) {
            var between = terms.get(size - 1);
            var quick = atNanos - between.sinceNanos() < BACK_AND_FORTH_NANOS;
            if (quick
                    && !explained
                    && !between.leader().equals(leader)
                    && observed.faults().lastDisturbanceNanos() < between.sinceNanos() - SETTLING_NANOS) {
                violated(
                        atNanos,
                        "%s is the leader again %d ms after %s took over, without a cause"
                                .formatted(leader, (atNanos - between.sinceNanos()) / 1_000_000, between.leader()));
            }
        }
        terms.add(new Term(leader, atNanos));
    }

    private void count(long atNanos, Map<InstanceId, Integer> counts, InstanceId instance, String what, String why) {
        var healed = observed.healedNanos();
        if (healed == ObservedState.NEVER || atNanos < healed + SETTLING_NANOS) {
            return;
        }
        var times = counts.merge(instance, 1, Integer::sum);
        if (times == MOST_REPETITIONS + 1) {
            violated(atNanos, "%s %s %d times after all faults ended, last: %s".formatted(what, instance, times, why));
        }
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.NO_FLAPPING, atNanos, what);
    }
}
