package io.matriarch.agent.state;

import java.time.Duration;

/**
 * Whether the assignment is known to be current. An orchestrator sends it when it connects and repeats it every 15 s. One that comes after a
 * longer silence may have been held up in the network, and one from the agent state file can have any age.
 *
 * @param expectedUntilNanos an assignment that comes before this has not been held up for long
 * @param currentUntilNanos until when the last such assignment counts as current
 */
public record AssignmentAge(long expectedUntilNanos, long currentUntilNanos) {
    private static final Duration EXPECTED = Duration.ofSeconds(20);
    private static final Duration CURRENT = Duration.ofSeconds(5);

    public static AssignmentAge unknown(long now) {
        return new AssignmentAge(now, now);
    }

    public AssignmentAge connected(long now) {
        return new AssignmentAge(now + EXPECTED.toNanos(), currentUntilNanos);
    }

    public AssignmentAge received(long now) {
        return new AssignmentAge(
                now + EXPECTED.toNanos(), now - expectedUntilNanos < 0 ? now + CURRENT.toNanos() : now);
    }

    public boolean isCurrent(long now) {
        return now - currentUntilNanos < 0;
    }
}
