package io.matriarch.agent.drain;

import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.drain.ClientsReport;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A client's transaction.
 *
 * @param local whether it came through the Unix socket, as those of PgBouncer do
 */
public record OpenTransaction(String description, Duration age, boolean local) {

    /** A failed transaction has no start time, and keeps its pooled connection until the client rolls it back. */
    public static final String START =
            "CASE state WHEN 'idle in transaction (aborted)' THEN state_change ELSE xact_start END";

    /** Only ASCII: the name of a role or database can be invalid in this session's encoding, which would fail the health check. */
    private static final String DESCRIPTION = """
            'pid ' || pid || ' (' || concat_ws(', ', nullif(application_name, ''), host(client_addr),
                'since ' || to_char($START AT TIME ZONE 'UTC', 'HH24:MI:SS') || ' UTC') || ')'""";

    /** Any client can choose its application name. */
    public static final String OF_CLIENT = "(usesysid <> 'postgres'::regrole"
            + " OR (application_name NOT IN ('matriarch', 'matriarch-check') AND application_name NOT LIKE 'pgBackRest [%'))"
            + " AND (application_name <> 'matriarch-mirror' OR usesysid NOT IN (SELECT oid FROM pg_authid WHERE rolreplication))";

    /** An aggregate over the client backends in pg_stat_activity, with a line for each of the oldest transactions. */
    public static final String LONG_ONES =
            """
            array_to_string((array_agg(%s ORDER BY $START)
                FILTER (WHERE $START < statement_timestamp() - interval '1 s' AND %s))[1:%d], chr(10))""".formatted(DESCRIPTION, OF_CLIENT, ClientsReport.MOST_NAMED).replace("$START", START);

    private static final String ALL = """
            SELECT %s, (extract(epoch FROM statement_timestamp() - $START) * 1000)::bigint, client_addr IS NULL
            FROM pg_stat_activity WHERE backend_type = 'client backend' AND $START IS NOT NULL AND %s
            ORDER BY $START""".formatted(DESCRIPTION, OF_CLIENT).replace("$START", START);

    public static final String IS_NOT_COMMITTING =
            "lower(coalesce(wait_event, '')) NOT IN ('%s')".formatted(String.join("', '", Session.WAITS_OF_A_COMMIT));

    private static final String CLOSE = """
            SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND client_addr IS NULL AND usesysid <> 'postgres'::regrole
                AND coalesce($START > statement_timestamp() - ? * interval '1 ms', true)
                AND %s""".formatted(IS_NOT_COMMITTING).replace("$START", START);

    /**
     * Ends the sessions on the Unix socket that have no transaction of that age. A busy session is seldom seen idle, so a younger transaction is
     * rolled back, unless it is committing. Its client would have got the same error a moment before.
     */
    static boolean closeLocalSessions(Connection connection, Duration age) throws SQLException {
        try (var statement = connection.prepareStatement(CLOSE)) {
            statement.setLong(1, age.toMillis());
            return statement.execute();
        }
    }

    /** The oldest first. */
    static List<OpenTransaction> all(Connection connection) throws SQLException {
        var all = new ArrayList<OpenTransaction>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(ALL)) {
            while (rows.next()) {
                all.add(new OpenTransaction(rows.getString(1), Duration.ofMillis(rows.getLong(2)), rows.getBoolean(3)));
            }
        }
        return all;
    }

    boolean isAsOldAs(Duration time) {
        return age.compareTo(time) >= 0;
    }
}
