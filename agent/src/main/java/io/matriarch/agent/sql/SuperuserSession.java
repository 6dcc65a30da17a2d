package io.matriarch.agent.sql;

import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.system.AgentSession;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/** What the agent's sessions as the superuser set in addition to {@link AgentSession#OPTIONS}. */
public final class SuperuserSession {

    /** Keeps the text of statements out of pg_stat_statements, which can be told to store utility statements. */
    public static final String NO_STATISTICS = "pg_stat_statements.track=none";

    /**
     * For the superuser, whose commits never wait for standbys. Its health checks stay out of the log, and so do its password verifiers and
     * baselines. Statements, durations, plans and audit records all have the level LOG, which ranks below FATAL.
     */
    public static final String SUPERUSER_OPTIONS = AgentSession.OPTIONS + " -c "
            + String.join(
                    " -c ",
                    "synchronous_commit=local",
                    "session_preload_libraries=",
                    "client_min_messages=notice",
                    "log_min_messages=fatal",
                    "log_min_error_statement=panic",
                    NO_STATISTICS);

    /** For sessions that run no SQL of users. */
    public static final String CATALOG_ONLY = " -c search_path=pg_catalog";

    /** Without it a backend that waits for a lock keeps its connection slot after the agent has hung up. */
    static final String ENDS_WITH_CLIENT = " -c client_connection_check_interval=1s";

    /**
     * A table's readers queue behind DDL that waits for its lock. An autovacuum in the way is canceled after deadlock_timeout, which therefore
     * has to be shorter. A baseline or CREATE DATABASE that outlasts the agent's timeout runs to its end.
     */
    static final String CATALOG_WORK =
            " -c lock_timeout=1s -c deadlock_timeout=200ms -c client_connection_check_interval=0";

    private static final int FIRST_WITH_LOGIN_TRIGGERS = 17;
    private static final int FIRST_WITH_TRANSACTION_TIMEOUT = 17;

    public static final String NO_LOGIN_TRIGGERS = " -c event_triggers=off";

    /** A database's owner can define functions and operators that match a query better than those of pg_catalog do. */
    public static final String PIN_SEARCH_PATH = "SET search_path = pg_catalog, pg_temp";

    /** Only for SQL that the inventory declares. It has no effect in a session with {@link #CATALOG_ONLY}. */
    public static final String USE_DATABASE_SEARCH_PATH = "RESET search_path";

    private SuperuserSession() {}

    /** Pins the search_path if the login has not, and sets what an older server would refuse the login for. */
    static void complete(Connection connection, String options) throws SQLException {
        if (!options.contains(CATALOG_ONLY)) {
            Sql.values(connection, PIN_SEARCH_PATH);
        }
        if (connection.getMetaData().getDatabaseMajorVersion() >= FIRST_WITH_TRANSACTION_TIMEOUT) {
            try (var statement = connection.createStatement()) {
                statement.execute("SET transaction_timeout = 0");
                if (options.contains(NO_LOGIN_TRIGGERS) && !options.contains(CATALOG_ONLY)) {
                    // Users' SQL fires their DDL triggers.
                    statement.execute("SET event_triggers = on");
                }
            }
        }
    }

    /** Additional options that only the PostgreSQL version of that data directory accepts. */
    public static String ofVersionIn(Path data) {
        try {
            return DataLayout.majorVersion(data).orElse(0) >= FIRST_WITH_LOGIN_TRIGGERS ? NO_LOGIN_TRIGGERS : "";
        } catch (IOException unreadable) {
            return "";
        }
    }
}
