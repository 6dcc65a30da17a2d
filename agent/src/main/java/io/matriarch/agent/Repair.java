package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.protocol.Withers;
import java.util.Optional;

/**
 * The progress towards the assignment, and its failures. It is reset when another upstream or epoch is assigned.
 *
 * @param fit the result of the last comparison with the upstream's timeline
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
record Repair(
        Optional<Fit> fit,
        boolean mustClone,
        int failures,
        long notBefore,
        Optional<String> why,
        long checkNotBefore,
        int checks,
        Stall stall,
        boolean rewindFailed)
        implements RepairBuilder.With {

    static Repair none(long now) {
        return new Repair(Optional.empty(), false, 0, now, Optional.empty(), now, 0, Stall.NONE, false);
    }

    Repair fitted(Fit found) {
        return withFit(Optional.of(found));
    }

    Repair unfitted() {
        return withFit(Optional.empty());
    }

    /** The comparison was inconclusive, and is repeated at {@code next}. */
    Repair unanswered(String reason, long next) {
        return with().fit(Optional.empty())
                .notBefore(next)
                .why(Optional.of(reason))
                .build();
    }

    Repair afterFailedRewind() {
        return with().mustClone(true).rewindFailed(true).build();
    }

    boolean hasFailedBeyondARewind() {
        return failures > (rewindFailed ? 1 : 0);
    }

    Repair failed(String reason, long next) {
        return with().failures(failures + 1)
                .notBefore(next)
                .why(Optional.of(reason))
                .build();
    }

    Repair checkAgain(long next) {
        return with().checkNotBefore(next).checks(checks + 1).build();
    }
}
