package io.matriarch.simulator.fault;

import io.matriarch.protocol.value.Require;
import java.time.Duration;
import java.util.Optional;

/**
 * A fault at its time.
 *
 * @param at since the cluster became ready, or since the start of the trial for faults during bootstrap
 * @param lasts zero for an instantaneous fault
 * @param upon the trigger that it waits for from {@code at} on, which may never occur; empty if it starts at {@code at}
 */
public record PlannedFault(Duration at, Duration lasts, Fault fault, Optional<FaultTrigger> upon) {

    /** The limit of {@code at} and {@code lasts}, which is longer than any trial. */
    public static final Duration LATEST = Duration.ofHours(1);

    /** A disk or a process that stalls for no longer than this is slow, and has not failed. */
    public static final Duration LONGEST_STALL = Duration.ofSeconds(5);

    public PlannedFault {
        Require.that(isInRange(at), "at %s must be from 0s to %s", at, LATEST);
        Require.that(isInRange(lasts), "lasts %s must be from 0s to %s", lasts, LATEST);
    }

    /** One without a trigger. */
    public PlannedFault(Duration at, Duration lasts, Fault fault) {
        this(at, lasts, fault, Optional.empty());
    }

    static boolean isInRange(Duration duration) {
        return !duration.isNegative() && duration.compareTo(LATEST) <= 0;
    }

    /** An instantaneous fault. */
    public static PlannedFault at(Duration at, Fault fault) {
        return new PlannedFault(at, Duration.ZERO, fault);
    }

    /** Whether it only delays a disk or a process, for at most {@link #LONGEST_STALL}. */
    public boolean isStall() {
        return StallPlans.KINDS.contains(fault.kind()) && lasts.compareTo(LONGEST_STALL) <= 0;
    }

    /** When it ends, on the scale of {@code at}; with a trigger, the earliest such time. */
    public Duration until() {
        return at.plus(lasts);
    }

    /** A copy with another start. */
    public PlannedFault at(Duration other) {
        return new PlannedFault(other, lasts, fault, upon);
    }

    /** A copy with another duration. */
    public PlannedFault lasting(Duration other) {
        return new PlannedFault(at, other, fault, upon);
    }

    /** A copy with that trigger. */
    PlannedFault upon(FaultTrigger cue) {
        return new PlannedFault(at, lasts, fault, Optional.of(cue));
    }

    /** Whether a trial of operations has to get its writes back without the end of this fault. */
    public boolean isPermanent() {
        return lasts.equals(LATEST);
    }
}
