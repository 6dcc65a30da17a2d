package io.matriarch.simulator.time;

/** An event that is scheduled in virtual time. */
public interface ScheduledEvent {

    /**
     * Cancels it.
     *
     * @return false if it has already run or been cancelled
     */
    boolean cancel();

    boolean isCancelled();
}
