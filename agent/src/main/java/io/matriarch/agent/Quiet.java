package io.matriarch.agent;


/**
 * Until {@code untilNanos} nothing is due but the poll at {@code lookAtNanos}. The two are equal when no poll is
 * due.
 */
public record Quiet(long lookAtNanos, long untilNanos) {

    public boolean isForALook(long now) {
        return now - lookAtNanos >= 0 && now - untilNanos < 0;
    }
}
