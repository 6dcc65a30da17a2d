package io.matriarch.simulator.node;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.calibration.Delay;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The agent's state file. A new version is written beside it, synced and renamed. It is durable once the directory is
 * synced too; a power loss before that brings back the old version.
 */
final class VirtualStateFile {

    /** The part of a write's duration that passes before the rename. */
    private static final double UNTIL_IN_PLACE = 0.7;

    /** The probability that a version exceeds the space reserved for it. */
    private static final double TOO_LONG = 0.1;

    private final InstanceId instance;
    private final NodeClock clock;
    private final RandomGenerator random;
    private final Delay delay;
    private final History history;
    private final List<Runnable> held = new ArrayList<>();
    private PersistedState inPlace = PersistedState.NONE;
    private PersistedState onDisk = PersistedState.NONE;
    private boolean stalled;
    private boolean full;

    VirtualStateFile(InstanceId instance, NodeClock clock, RandomGenerator random, Delay delay, History history) {
        this.instance = instance;
        this.clock = clock;
        this.random = random;
        this.delay = delay;
        this.history = history;
    }

    /** The version that survives a power loss. */
    PersistedState onDisk() {
        return onDisk;
    }

    /** Reads it as a starting agent does, which syncs it first. */
    void read(Consumer<PersistedState> reader) {
        if (inPlace.equals(onDisk)) {
            reader.accept(inPlace);
        } else {
            whenDiskAnswers(() -> {
                force();
                reader.accept(inPlace);
            });
        }
    }

    /**
     * Replaces it.
     *
     * @param process runs the writer's steps while its process lives
     * @param done receives whether the write succeeded
     */
    void write(PersistedState persisted, Executor process, Consumer<Boolean> done) {
        var nanos = delay.drawNanos(random);
        var isFirst = inPlace.equals(PersistedState.NONE);
        if (full && (isFirst || random.nextDouble() < TOO_LONG)) {
            clock.after(nanos, () -> process.execute(() -> done.accept(false)));
            return;
        }
        var untilInPlace = (long) (nanos * UNTIL_IN_PLACE);
        Runnable put = () -> put(persisted, nanos - untilInPlace, process, done);
        clock.after(untilInPlace, () -> whenDiskAnswers(() -> process.execute(put)));
    }

    private void put(PersistedState persisted, long untilOnDisk, Executor process, Consumer<Boolean> done) {
        inPlace = persisted;
        Runnable forced = () -> {
            // A system call completes even if its process has died.
            force();
            process.execute(() -> done.accept(true));
        };
        clock.after(untilOnDisk, () -> whenDiskAnswers(forced));
    }

    private void force() {
        if (!onDisk.equals(inPlace)) {
            onDisk = inPlace;
            history.note(new TraceEvent.PledgeSaved(instance, onDisk));
        }
    }

    private void whenDiskAnswers(Runnable then) {
        if (stalled) {
            held.add(then);
        } else {
            then.run();
        }
    }

    /** Blocks fsync while on. */
    void stall(boolean on) {
        stalled = on;
        if (!on) {
            var all = List.copyOf(held);
            held.clear();
            all.forEach(Runnable::run);
        }
    }

    /** On a full disk, only a version that fits the reserved space can be written. */
    void fill(boolean on) {
        full = on;
    }

    /** The host has crashed. */
    void crash(boolean powerLost) {
        held.clear();
        if (powerLost) {
            inPlace = onDisk;
        }
    }

    /** Replaces it with an older copy. */
    void restore(PersistedState older) {
        inPlace = older;
        onDisk = older;
    }
}
