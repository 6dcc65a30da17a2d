package io.matriarch.agent.postgres;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The settings that Matriarch's own sessions rely on. Given at login, they override postgresql.conf, ALTER SYSTEM, ALTER DATABASE and ALTER
 * ROLE.
 */
public final class AgentSession {

    /** As libpq's {@code options}, for any role. */
    public static final String OPTIONS = options(List.of(
            "default_transaction_isolation=read\\ committed",
            "default_transaction_read_only=off",
            "default_transaction_deferrable=off",
            "statement_timeout=0",
            "lock_timeout=0",
            "idle_in_transaction_session_timeout=0",
            "idle_session_timeout=0",
            "role=none",
            "standard_conforming_strings=on",
            "transform_null_equals=off",
            "quote_all_identifiers=off",
            "exit_on_error=off",
            "local_preload_libraries=",
            "jit=off"));

    /** For the superuser, whose commits never wait for standbys. Its health checks stay out of the log, and so do its password verifiers. */
    static final String SUPERUSER_OPTIONS = OPTIONS + " "
            + options(List.of(
                    "synchronous_commit=local",
                    "session_preload_libraries=",
                    "client_min_messages=notice",
                    "log_statement=none",
                    "log_duration=off",
                    "log_min_duration_statement=-1"));

    /** For sessions that run no SQL of users. */
    static final String CATALOG_ONLY = " -c search_path=pg_catalog";

    private static final int FIRST_WITH_TRANSACTION_TIMEOUT = 17;
    private static final int FIRST_WITH_LOGIN_TRIGGERS = 17;
    private static final String NO_LOGIN_TRIGGERS = " -c event_triggers=off";

    private AgentSession() {}

    private static String options(List<String> settings) {
        return settings.stream().map(setting -> "-c " + setting).collect(Collectors.joining(" "));
    }

    /** Further options for the superuser that only the version of that data directory knows. */
    public static String ofVersionIn(Path data) {
        try {
            return UpgradeDirectories.version(data).orElse(0) >= FIRST_WITH_LOGIN_TRIGGERS ? NO_LOGIN_TRIGGERS : "";
        } catch (IOException unreadable) {
            return "";
        }
    }

    /** Sets what an older server would refuse the login for. */
    static void complete(Connection connection, String options) throws SQLException {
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
}
