package io.matriarch.persistence.journal;

import java.util.OptionalLong;
import java.util.function.Consumer;

/** The last sequence number in an actor's journal, by which it detects a second writer. */
@FunctionalInterface
public interface JournalHead {

    /**
     * Asks for the highest sequence number under {@code persistenceId}, 0 when there is none. Does not block.
     *
     * @param answered called once, on any thread; with empty if the query failed
     */
    void ask(String persistenceId, Consumer<OptionalLong> answered);
}
