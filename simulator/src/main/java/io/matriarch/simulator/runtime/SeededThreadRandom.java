package io.matriarch.simulator.runtime;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;

/**
 * The state of {@link java.util.concurrent.ThreadLocalRandom}, which Akka draws from (uids of actors, jitter of
 * back-offs). Needs {@code --add-opens java.base/java.lang=ALL-UNNAMED}.
 *
 * <p>That generator adds twice the thread's ID at each step. During a trial the thread therefore gets a fixed ID, so
 * that a seed gives the same numbers on every thread.
 */
final class SeededThreadRandom {

    private static final VarHandle SEED = field("threadLocalRandomSeed", long.class);
    private static final VarHandle PROBE = field("threadLocalRandomProbe", int.class);

    private static final Field NUMBER = number();

    /** An ID that no real thread has. */
    private static final long IN_A_TRIAL = 1L << 40;

    /** The thread's real ID. */
    private final long ownNumber = Thread.currentThread().threadId();

    private SeededThreadRandom() {}

    /** Seeds the calling thread's generator and fixes its ID, until {@link #end} is called on that thread. */
    static SeededThreadRandom begin(long seed) {
        var own = new SeededThreadRandom();
        renumber(IN_A_TRIAL);
        // With a probe of 0 the first draw would reseed the generator.
        PROBE.set(Thread.currentThread(), 1);
        SEED.set(Thread.currentThread(), seed);
        return own;
    }

    /** Restores the calling thread's ID. */
    void end() {
        renumber(ownNumber);
    }

    private static void renumber(long number) {
        try {
            NUMBER.setLong(Thread.currentThread(), number);
        } catch (IllegalAccessException closed) {
            throw closed(closed);
        }
    }

    private static Field number() {
        try {
            var field = Thread.class.getDeclaredField("tid");
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException | InaccessibleObjectException closed) {
            throw closed(closed);
        }
    }

    private static IllegalStateException closed(Exception cause) {
        return new IllegalStateException(
                "java.lang is closed to the simulator; start java with --add-opens java.base/java.lang=ALL-UNNAMED",
                cause);
    }

    private static VarHandle field(String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(Thread.class, MethodHandles.lookup())
                    .findVarHandle(Thread.class, name, type);
        } catch (ReflectiveOperationException closed) {
            throw closed(closed);
        }
    }
}
