package io.matriarch.protocol.upgrade;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/**
 * How a step ended.
 *
 * @param failure absent when it succeeded
 * @param notes what an operator should know, a sentence each
 * @param lostSlots of a rehearsal: the users' replication slots that the upgrade cannot carry over
 * @param upgraded of a successful {@link UpgradeStep#UPGRADE}
 */
public record StepResult(
        UpgradeStep step,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure,
        List<String> notes,
        List<String> lostSlots,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpgradedData> upgraded) {

    /** Stored in the journal as the start of a failure, so that earlier releases read it as any other. */
    private static final String MISMATCH = "data directory mismatch: ";

    private static final String FORMAT = "storage format: ";

    public StepResult {
        notes = List.copyOf(notes);
        lostSlots = List.copyOf(lostSlots);
    }

    public static StepResult done(UpgradeStep step, List<String> notes) {
        return new StepResult(step, Optional.empty(), notes, List.of(), Optional.empty());
    }

    /** A failure after which only a clone makes the member equal to the others. Its old data directory is in place. */
    public static StepResult mismatch(UpgradeStep step, String difference) {
        return failed(step, MISMATCH + difference);
    }

    /** A {@link #mismatch} that casts no doubt on the data of either side. */
    public static StepResult otherFormat(UpgradeStep step, String difference) {
        return mismatch(step, FORMAT + difference);
    }

    /** Whether this is an {@link #otherFormat}. */
    public boolean foundOtherFormat() {
        return failure.filter(why -> why.startsWith(MISMATCH + FORMAT)).isPresent();
    }

    /** Whether this is a {@link #mismatch}. */
    public boolean foundMismatch() {
        return failure.filter(why -> why.startsWith(MISMATCH)).isPresent();
    }

    public static StepResult failed(UpgradeStep step, String why) {
        return new StepResult(step, Optional.of(why), List.of(), List.of(), Optional.empty());
    }
}
