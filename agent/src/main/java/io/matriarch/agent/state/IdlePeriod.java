package io.matriarch.agent.state;

/**
 * Until {@code untilNanos} nothing is due but the poll at {@code lookAtNanos}. The two are equal when no poll is
 * due.
 */
public record IdlePeriod(long pollAtNanos, long untilNanos) {

    public boolean isOnlyPollDue(long now) {
        return now - pollAtNanos >= 0 && now - untilNanos < 0;
    }
}
