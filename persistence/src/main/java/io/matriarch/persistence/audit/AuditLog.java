package io.matriarch.persistence.audit;

import java.io.IOException;
import java.io.OutputStream;

/** The events of all clusters and tokens, as one {@link AuditChain}. Calls block, and may throw a {@code JournalException}. */
@FunctionalInterface
public interface AuditLog {

    /**
     * The log up to now.
     *
     * @param record whether to store the order of the events that are new. Then every later export begins with this one, so its head
     *     can be kept. Otherwise nothing is written, and only earlier heads are sure to be found again.
     */
    Export export(boolean record);

    /** JSON Lines. */
    @FunctionalInterface
    interface Export {

        /** Leaves {@code out} open. Holds no database connection while it waits for {@code out}. */
        void writeTo(OutputStream out) throws IOException;
    }
}
