package io.matriarch.agent.system;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.etcd.runtime.Pause;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Polls for conditions that cannot notify the agent. */
public record Waiting(Ticker ticker, Pause pause) {

    public Deadline deadline(Duration timeout) {
        return Deadline.in(timeout, ticker);
    }

    /**
     * Tests {@code condition} every {@code interval}, and returns whether it became true in time. An interrupt ends the
     * wait, and stays set.
     */
    public boolean until(Deadline deadline, Duration interval, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (deadline.hasPassed()) {
                return false;
            }
            try {
                pause.pause(interval);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return condition.getAsBoolean();
            }
        }
        return true;
    }
}
