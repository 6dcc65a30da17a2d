package io.matriarch.persistence.journal;

import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;

/** The journal's database cannot be used. The message is for the operator, and never contains a password. */
public final class JournalException extends RuntimeException {

    /** SQLSTATE: connection exception, operator intervention, read-only transaction, idle-in-transaction timeout. */
    private static final String CONNECTION_FAILURES = "08...|57P..|25006|25P03";

    public JournalException(String sentence) {
        super(sentence);
    }

    public JournalException(String sentence, Throwable cause) {
        super(sentence, cause);
    }

    /** Whether the server could not be reached, ended the session or is not the primary, so that a later try may succeed. */
    public boolean isConnectionFailure() {
        return getCause() instanceof SQLException sql
                && (sql instanceof SQLTransientConnectionException
                        || String.valueOf(sql.getSQLState()).matches(CONNECTION_FAILURES));
    }
}
