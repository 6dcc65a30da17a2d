package io.matriarch.agent.state;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/**
 * The progress towards the assignment, and its failures. It is reset when another upstream or epoch is assigned.
 *
 * @param compatibility the result of the last comparison with the upstream's timeline
 * @param mustClone whether only a clone helps
 * @param failures in a row
 * @param notBefore when the next try may be made
 * @param why the last failure, or why the comparison was inconclusive
 * @param checkNotBefore when a standby that does not stream may be compared again
 * @param checks the comparisons since it last streamed
 * @param stall for how long it has made no progress
 * @param rewindFailed whether one of the failures is that of a rewind, after which it is cloned
 */
@Withers
public record RejoinState(
        Optional<Fit> compatibility,
        boolean mustClone,
        int failures,
        long notBefore,
        Optional<String> why,
        long checkNotBefore,
        int checks,
        Stall stall,
        boolean rewindFailed)
        implements RejoinStateBuilder.With {

    public static RejoinState none(long now) {
        return new RejoinState(Optional.empty(), false, 0, now, Optional.empty(), now, 0, Stall.NONE, false);
    }

    public RejoinState compared(Fit found) {
        return withCompatibility(Optional.of(found));
    }

    public RejoinState uncompared() {
        return withCompatibility(Optional.empty());
    }

    /** The comparison was inconclusive, and is repeated at {@code next}. */
    public RejoinState unanswered(String reason, long next) {
        return with().compatibility(Optional.empty())
                .notBefore(next)
                .why(Optional.of(reason))
                .build();
    }

    public RejoinState afterFailedRewind() {
        return with().mustClone(true).rewindFailed(true).build();
    }

    public boolean hasFailedBeyondARewind() {
        return failures > (rewindFailed ? 1 : 0);
    }

    public RejoinState failed(String reason, long next) {
        return with().failures(failures + 1)
                .notBefore(next)
                .why(Optional.of(reason))
                .build();
    }

    public RejoinState checkAgain(long next) {
        return with().checkNotBefore(next).checks(checks + 1).build();
    }
}
