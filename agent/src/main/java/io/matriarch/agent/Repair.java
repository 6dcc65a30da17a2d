package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.protocol.Withers;
import java.util.Optional;

/**
 * How far it has got on the way to what it shall be, and how often that has failed. Forgotten when another leader or epoch is
 * assigned.
 *
 * @param fit whether the data directory fits below the leader, when that was checked
 * @param mustClone whether only a copy helps
 * @param failures in a row
 * @param notBefore when the next try may be made
 * @param why the last failure, or why it is not known whether it fits
 * @param checkNotBefore when the fit of a standby that does not stream may be checked again
 * @param checks how often it was, since it last streamed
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

    /** Whether it fits could not be told, and is to be asked again then. */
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
