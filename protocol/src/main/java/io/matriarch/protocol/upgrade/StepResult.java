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
 * @param mismatchKind present if the failure is a {@link #mismatch}, except in results of release 0.4.0
 * @param lostSubscriptions of a rehearsal: those that would lose their positions; absent if there are none
 */
public record StepResult(
        UpgradeStep step,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> failure,
        List<String> notes,
        List<String> lostSlots,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpgradedData> upgraded,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DataMismatch> mismatchKind,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> lostSubscriptions) {

    public StepResult {
        notes = List.copyOf(notes);
        lostSlots = List.copyOf(lostSlots);
        lostSubscriptions = lostSubscriptions.filter(some -> !some.isEmpty()).map(List::copyOf);
    }

    /** Any result but a mismatch. */
    public StepResult(
            UpgradeStep step,
            Optional<String> failure,
            List<String> notes,
            List<String> lostSlots,
            Optional<UpgradedData> upgraded) {
        this(step, failure, notes, lostSlots, upgraded, Optional.empty(), Optional.empty());
    }

    public static StepResult done(UpgradeStep step, List<String> notes) {
        return new StepResult(step, Optional.empty(), notes, List.of(), Optional.empty());
    }

    /** A failure after which only a clone makes the member equal to the others. Its old data directory is in place. */
    public static StepResult mismatch(UpgradeStep step, String difference) {
        return differing(step, DataMismatch.FILES, difference);
    }

    /** A {@link #mismatch} that casts no doubt on the data of either side. */
    public static StepResult otherFormat(UpgradeStep step, String difference) {
        return differing(step, DataMismatch.FORMAT, "storage format: " + difference);
    }

    private static StepResult differing(UpgradeStep step, DataMismatch kind, String difference) {
        var why = Optional.of("data directory mismatch: " + difference);
        return new StepResult(step, why, List.of(), List.of(), Optional.empty(), Optional.of(kind), Optional.empty());
    }

    /** Whether this is an {@link #otherFormat}. */
    public boolean foundOtherFormat() {
        return found().equals(Optional.of(DataMismatch.FORMAT));
    }

    /** Whether this is a {@link #mismatch}. */
    public boolean foundMismatch() {
        return found().isPresent();
    }

    private Optional<DataMismatch> found() {
        return mismatchKind.or(() -> failure.flatMap(LegacyEventTexts::mismatchKind));
    }

    public static StepResult failed(UpgradeStep step, String why) {
        return new StepResult(step, Optional.of(why), List.of(), List.of(), Optional.empty());
    }
}
