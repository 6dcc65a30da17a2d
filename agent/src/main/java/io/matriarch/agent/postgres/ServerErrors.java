package io.matriarch.agent.postgres;

import io.matriarch.protocol.report.PostgresReport;

/** Recognizes the failures that a server reports by their text. */
public final class ServerErrors {

    /** The prefix of an error that is quoted from PostgreSQL's log. */
    public static final String QUOTED = "FATAL: ";
    /** The prefix of the reason why a standby has paused its replay at a parameter change of the primary. */
    public static final String TOO_LOW = "WAL replay needs a restart with the primary's ";

    private ServerErrors() {}

    /** Whether the failure in a report is an error from PostgreSQL's log. */
    public static boolean isQuoted(String failure) {
        return failure.startsWith(QUOTED);
    }

    /** Whether the log of a failed start blames the data directory, rather than the configuration or the host. */
    public static boolean showsFailedRecovery(String log) {
        return log.contains("startup process (PID");
    }

    /** Whether replay is paused until a restart with higher limits. False if an operator has paused it. */
    public static boolean needRestart(PostgresReport report) {
        return report.failure().filter(why -> why.startsWith(TOO_LOW)).isPresent();
    }
}
