package io.matriarch.agent;

import java.time.Duration;

/**
 * Whether the assignment is known to be current. An orchestrator sends it when it connects and repeats it every 15 s. One that comes after a
 * longer silence may have been held up in the network, and one from the agent state file can have any age.
 *
 * @param expectedUntilNanos an assignment that comes before this has not been held up for long
 * @param currentUntilNanos until when the last such assignment counts as current
 */
record AssignmentAge(long expectedUntilNanos, long currentUntilNanos) {
    private static final Duration EXPECTED = Duration.ofSeconds(20);
    private static final Duration CURRENT = Duration.ofSeconds(5);

    static AssignmentAge unknown(long now) {
        return new AssignmentAge(now, now);
    }

    AssignmentAge connected(long now) {
        return new AssignmentAge(now + EXPECTED.toNanos(), currentUntilNanos);
    }

    AssignmentAge received(long now) {
        return new AssignmentAge(
                now + EXPECTED.toNanos(), now - expectedUntilNanos < 0 ? now + CURRENT.toNanos() : now);
    }

    boolean isCurrent(long now) {
        return now - currentUntilNanos < 0;
    }
}
