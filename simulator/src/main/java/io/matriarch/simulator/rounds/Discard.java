package io.matriarch.simulator.rounds;

import java.util.function.Predicate;

/**
 * The acknowledged writes that an operator has asked to discard.
 *
 * @param allowed those that may be gone
 * @param required those that have to be gone
 */
public record Discard(Predicate<Ledger.Write> allowed, Predicate<Ledger.Write> required) {

    public static final Discard NOTHING = new Discard(_ -> false, _ -> false);

    /** Everything that the new version has acknowledged. */
    static Discard byRollback(int newMajor) {
        Predicate<Ledger.Write> upgraded = write -> write.major() == newMajor;
        return new Discard(upgraded, upgraded);
    }

    /**
     * What follows a restore point on its timeline. A write that overlaps the creation of the point can lie on either side of it.
     *
     * @param beforeNanos when the point was requested
     * @param afterNanos when it was known to exist
     */
    public static Discard byRestore(int timeline, long beforeNanos, long afterNanos) {
        return new Discard(
                write -> write.timeline() == timeline && write.acknowledgedNanos() - beforeNanos > 0,
                write -> write.timeline() == timeline && write.sentNanos() - afterNanos > 0);
    }
}
