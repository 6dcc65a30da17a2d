package io.matriarch.simulator.fault;

import io.matriarch.protocol.Require;
import java.time.Duration;
import java.util.Optional;

/**
 * A fault at its time.
 *
 * @param at since the cluster was whole, or since the trial began when the plan is for building it
 * @param lasts for those that last; nothing for those that are over at once
 * @param upon what it waits for from {@code at} on: it comes with the next of these, or never; empty when it comes at once
 */
public record PlannedFault(Duration at, Duration lasts, Fault fault, Optional<Cue> upon) {

    /** Nothing is planned for later, and nothing lasts longer: no trial does. */
    public static final Duration LATEST = Duration.ofHours(1);

    /** A disk or a process that stalls for no longer than this is slow, and has not failed. */
    public static final Duration LONGEST_STALL = Duration.ofSeconds(5);

    public PlannedFault {
        Require.that(isWithinReach(at), "at %s must be from 0s to %s", at, LATEST);
        Require.that(isWithinReach(lasts), "lasts %s must be from 0s to %s", lasts, LATEST);
    }

    /** One that waits for nothing. */
    public PlannedFault(Duration at, Duration lasts, Fault fault) {
        this(at, lasts, fault, Optional.empty());
    }

    static boolean isWithinReach(Duration duration) {
        return !duration.isNegative() && duration.compareTo(LATEST) <= 0;
    }

    /** Something that is over at once. */
    public static PlannedFault at(Duration at, Fault fault) {
        return new PlannedFault(at, Duration.ZERO, fault);
    }

    /** Whether it only delays a disk or a process, for at most {@link #LONGEST_STALL}. */
    public boolean isStall() {
        return Stalls.KINDS.contains(fault.kind()) && lasts.compareTo(LONGEST_STALL) <= 0;
    }

    /** When it is over, since the faults began; at the earliest, when it waits for something. */
    public Duration until() {
        return at.plus(lasts);
    }

    /** The same at another time. */
    public PlannedFault at(Duration other) {
        return new PlannedFault(other, lasts, fault, upon);
    }

    /** The same for another time. */
    public PlannedFault lasting(Duration other) {
        return new PlannedFault(at, other, fault, upon);
    }

    /** The same, as soon after that as the cue says. */
    PlannedFault upon(Cue cue) {
        return new PlannedFault(at, lasts, fault, Optional.of(cue));
    }

    /** Whether a trial of operations has to get its writes back without the end of this fault. */
    public boolean isPermanent() {
        return lasts.equals(LATEST);
    }
}
