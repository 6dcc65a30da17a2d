package io.matriarch.simulator.time;

/** A scheduled event whose time can be changed. */
public interface MovableEvent extends ScheduledEvent {

    /**
     * Reschedules it. Among events of the same time it then comes last.
     *
     * @return false if it has already run or been cancelled
     * @throws IllegalArgumentException if that time is in the past
     */
    boolean move(long atNanos);
}
