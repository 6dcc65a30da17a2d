package io.matriarch.agent;

import io.matriarch.agent.postgres.PostgresServer.Fit;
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
record Repair(
        Optional<Fit> fit,
        boolean mustClone,
        int failures,
        long notBefore,
        Optional<String> why,
        long checkNotBefore,
        int checks,
        Stall stall,
        boolean rewindFailed) {

    static Repair none(long now) {
        return new Repair(Optional.empty(), false, 0, now, Optional.empty(), now, 0, Stall.NONE, false);
    }

    Repair fitted(Fit found) {
        return new Repair(
                Optional.of(found), mustClone, failures, notBefore, why, checkNotBefore, checks, stall, rewindFailed);
    }

    Repair unfitted() {
        return new Repair(
                Optional.empty(), mustClone, failures, notBefore, why, checkNotBefore, checks, stall, rewindFailed);
    }

    /** Whether it fits could not be told, and is to be asked again then. */
    Repair unanswered(String reason, long next) {
        return new Repair(
                Optional.empty(),
                mustClone,
                failures,
                next,
                Optional.of(reason),
                checkNotBefore,
                checks,
                stall,
                rewindFailed);
    }

    Repair onlyAClone(boolean only) {
        return new Repair(fit, only, failures, notBefore, why, checkNotBefore, checks, stall, rewindFailed);
    }

    Repair afterFailedRewind() {
        return new Repair(fit, true, failures, notBefore, why, checkNotBefore, checks, stall, true);
    }

    boolean hasFailedBeyondARewind() {
        return failures > (rewindFailed ? 1 : 0);
    }

    Repair failed(String reason, long next) {
        return new Repair(
                fit, mustClone, failures + 1, next, Optional.of(reason), checkNotBefore, checks, stall, rewindFailed);
    }

    Repair tryAt(long next) {
        return new Repair(fit, mustClone, failures, next, why, checkNotBefore, checks, stall, rewindFailed);
    }

    /** The stream has just broken off: mostly somebody is about to say whom to follow. */
    Repair checkNotBefore(long next) {
        return new Repair(fit, mustClone, failures, notBefore, why, next, checks, stall, rewindFailed);
    }

    Repair checkAgain(long next) {
        return new Repair(fit, mustClone, failures, notBefore, why, next, checks + 1, stall, rewindFailed);
    }

    Repair with(Stall other) {
        return new Repair(fit, mustClone, failures, notBefore, why, checkNotBefore, checks, other, rewindFailed);
    }
}
