package io.matriarch.orchestrator.dns;

import java.util.OptionalLong;

/**
 * Decides in which rounds all clusters are polled: in each while the journal grows or an answer is missing, and rarely
 * otherwise.
 */
final class PollSchedule {

    /** An event may be committed after a later one, and the actor may not have applied it yet. */
    private static final int ROUNDS_AFTER_A_CHANGE = 10;

    /** For files that were changed or deleted by hand. */
    private static final int IDLE_ROUNDS = 10;

    private OptionalLong end = OptionalLong.empty();
    private long unchanged;

    /**
     * @param journalEnd empty if the journal does not answer
     * @param wasComplete whether the last poll brought every file up to date
     */
    boolean isDue(OptionalLong journalEnd, boolean wasComplete) {
        unchanged = journalEnd.isPresent() && journalEnd.equals(end) && wasComplete ? unchanged + 1 : 0;
        end = journalEnd;
        return unchanged <= ROUNDS_AFTER_A_CHANGE || unchanged % IDLE_ROUNDS == 0;
    }
}
