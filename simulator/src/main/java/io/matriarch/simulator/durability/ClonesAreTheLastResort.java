package io.matriarch.simulator.durability;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.WalStorage;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskFailed;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.AgentEnded;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.CeasedToBeWritable;
import io.matriarch.simulator.history.TraceEvent.DataReplaced;
import io.matriarch.simulator.history.TraceEvent.FaultBegan;
import io.matriarch.simulator.history.TraceEvent.ServerEnded;
import io.matriarch.simulator.history.TraceEvent.StreamingBegan;
import io.matriarch.simulator.history.TraceEvent.StreamingEnded;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.history.TraceEvent.WorkEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * A data directory is cloned only if nothing cheaper helps, since a large clone takes hours. That is so if it was never
 * in use, a rewind did not finish, the primary has removed the WAL that it needs, its server exits repeatedly, or an
 * operator asks for it.
 */
public final class ClonesAreTheLastResort implements Checker {

    private static final int AGAIN_AND_AGAIN = 3;

    /** Its agent has seen by then that it streams. */
    private static final long WELL_NANOS = Duration.ofSeconds(2).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final Map<InstanceId, Directory> directories = new TreeMap<>();

    /** The state of a data directory that has been in use. */
    private static final class Directory {
        private boolean hopeless;
        private boolean rewinding;
        private int ends;
        private long inUseNanos;
        private long comparedNanos;

        /**
         * Clears the problems from before it was in use, but not the result of a later comparison with a new primary.
         */
        void wasInUse(long atNanos) {
            if (atNanos - inUseNanos > WELL_NANOS) {
                hopeless &= comparedNanos > inUseNanos;
                ends = 0;
            }
        }
    }

    public ClonesAreTheLastResort(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof BecameWritable became) {
            inUse(atNanos, became.instance());
        } else if (traceEvent instanceof StreamingBegan began) {
            inUse(atNanos, began.instance());
        } else if (traceEvent instanceof DataReplaced replaced) {
            directories.remove(replaced.instance());
        } else if (traceEvent instanceof TraceEvent.EventPersisted(var _, var _, var _, InstanceTaskFailed failed)
                && isOrdered(failed.instance())) {
            // The host finishes a reinit that it has begun, also after an abort.
            directories.remove(failed.instance());
        } else if (traceEvent instanceof FaultBegan fault) {
            directories.keySet().removeIf(fault::destroysDataOf);
        } else if (traceEvent instanceof WorkBegun(var instance, ServerWork.Clone _, var _)) {
            judge(atNanos, instance);
        } else {
            known(traceEvent, atNanos);
        }
    }

    private void inUse(long atNanos, InstanceId instance) {
        var directory = directories.computeIfAbsent(instance, _ -> new Directory());
        directory.inUseNanos = atNanos;
    }

    private void known(TraceEvent traceEvent, long atNanos) {
        switch (traceEvent) {
            case StreamingEnded(var instance, var _)
            when directories.containsKey(instance) -> directories.get(instance).wasInUse(atNanos);
            case CeasedToBeWritable(var instance, var _)
            when directories.containsKey(instance) -> directories.get(instance).wasInUse(atNanos);
            case ServerEnded(var instance, var _)
            when directories.containsKey(instance) -> directories.get(instance).ends++;
            case WorkBegun(var instance, ServerWork.Rewind _, var _)
            when directories.containsKey(instance) -> directories.get(instance).rewinding = true;
            case WorkEnded(var instance, ServerWork.Rewind _, var result)
            when directories.containsKey(instance) -> {
                var directory = directories.get(instance);
                directory.rewinding = false;
                directory.hopeless |= !result.equals(new WorkResult.Plain(new Outcome.Done()));
            }
            case WorkEnded(var instance, ServerWork.CheckFit _, WorkResult.Fitted(Fit.WalRemoved _))
            when directories.containsKey(instance) -> {
                var directory = directories.get(instance);
                directory.hopeless = true;
                directory.comparedNanos = atNanos;
            }
            case WorkEnded(var instance, ServerWork.RepairWal _, WorkResult.WalChecked(WalStorage.Check.Damaged _))
            when directories.containsKey(instance) -> {
                // No member has the record, and a restart has not brought it either.
                var directory = directories.get(instance);
                directory.hopeless |= directory.ends > 0;
            }
            case AgentEnded(var instance, var _)
            when directories.containsKey(instance) -> {
                var directory = directories.get(instance);
                directory.hopeless |= directory.rewinding;
                directory.rewinding = false;
            }
            default -> {}
        }
    }

    private void judge(long atNanos, InstanceId instance) {
        var directory = directories.get(instance);
        if (directory != null && !directory.hopeless && directory.ends < AGAIN_AND_AGAIN && !isOrdered(instance)) {
            findings.violated(
                    Invariant.NO_FLAPPING,
                    atNanos,
                    "%s is cloned again before a cheaper repair was tried".formatted(instance));
        }
    }

    private boolean isOrdered(InstanceId instance) {
        return observed.journal()
                .flatMap(state -> state.instance(instance))
                .flatMap(known -> known.task())
                .filter(task -> task.kind() == TaskKind.REINIT)
                .isPresent();
    }
}
