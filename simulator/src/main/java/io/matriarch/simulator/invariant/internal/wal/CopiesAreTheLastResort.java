package io.matriarch.simulator.invariant.internal.wal;

import io.matriarch.agent.ServerWork;
import io.matriarch.agent.WorkResult;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.internal.WalStorage;
import io.matriarch.protocol.event.InstanceTaskFailed;
import io.matriarch.protocol.event.TaskKind;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.AgentEnded;
import io.matriarch.simulator.history.Happening.BecameWritable;
import io.matriarch.simulator.history.Happening.CeasedToBeWritable;
import io.matriarch.simulator.history.Happening.DataReplaced;
import io.matriarch.simulator.history.Happening.FaultBegan;
import io.matriarch.simulator.history.Happening.ServerEnded;
import io.matriarch.simulator.history.Happening.StreamingBegan;
import io.matriarch.simulator.history.Happening.StreamingEnded;
import io.matriarch.simulator.history.Happening.WorkBegun;
import io.matriarch.simulator.history.Happening.WorkEnded;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * A data directory is cloned only if nothing cheaper helps, since a large clone takes hours. That is so if it was never
 * in use, a rewind did not finish, the primary has removed the WAL that it needs, its server exits repeatedly, or an
 * operator asks for it.
 */
public final class CopiesAreTheLastResort implements Checker {

    private static final int AGAIN_AND_AGAIN = 3;

    /** Its agent has seen by then that it streams. */
    private static final long WELL_NANOS = Duration.ofSeconds(2).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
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

    public CopiesAreTheLastResort(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof BecameWritable became) {
            inUse(atNanos, became.instance());
        } else if (happening instanceof StreamingBegan began) {
            inUse(atNanos, began.instance());
        } else if (happening instanceof DataReplaced replaced) {
            directories.remove(replaced.instance());
        } else if (happening instanceof Happening.EventPersisted(var _, var _, var _, InstanceTaskFailed failed)
                && isOrdered(failed.instance())) {
            // The host finishes a reinit that it has begun, also after an abort.
            directories.remove(failed.instance());
        } else if (happening instanceof FaultBegan fault) {
            directories.keySet().removeIf(fault::takesDataOf);
        } else if (happening instanceof WorkBegun(var instance, ServerWork.Clone _, var _)) {
            judge(atNanos, instance);
        } else {
            known(happening, atNanos);
        }
    }

    private void inUse(long atNanos, InstanceId instance) {
        var directory = directories.computeIfAbsent(instance, _ -> new Directory());
        directory.inUseNanos = atNanos;
    }

    private void known(Happening happening, long atNanos) {
        switch (happening) {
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
            verdicts.violated(
                    Invariant.NO_FLAPPING,
                    atNanos,
                    "%s is cloned again before a cheaper repair was tried".formatted(instance));
        }
    }

    private boolean isOrdered(InstanceId instance) {
        return scene.journal()
                .flatMap(state -> state.instance(instance))
                .flatMap(known -> known.task())
                .filter(task -> task.kind() == TaskKind.REINIT)
                .isPresent();
    }
}
