package io.matriarch.agent.activity;

import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Redaction;
import io.matriarch.protocol.activity.StatementCost;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** Reads the statements of all databases from {@code pg_stat_statements} in the database {@code postgres}. */
public final class StatementReader {

    /** Only a superuser can create this extension. */
    private static final String SCHEMA =
            "SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'pg_stat_statements'";

    private static final String COSTLIEST =
            """
            SELECT queryid, %s AS role, %s AS database, calls, (total_exec_time * 1000)::bigint AS micros, rows, shared_blks_read,
                temp_blks_written, %s AS statement, getdatabaseencoding() AS encoding
            FROM (SELECT * FROM $SCHEMA.pg_stat_statements(true) ORDER BY total_exec_time DESC LIMIT 20) s
                LEFT JOIN pg_database d ON d.oid = dbid
            ORDER BY total_exec_time DESC""".formatted(Row.bytesOf("pg_get_userbyid(userid)"), Row.bytesOf("datname"), Row.bytesOf("query"));

    private StatementReader() {}

    public static List<StatementCost> read(InspectedServer server) throws IOException {
        return server.ask(StatementReader::costliest)
                .orElseThrow(() -> new IOException("the database postgres lacks the extension pg_stat_statements;"
                        + " declare pg_optional_extensions: public.pg_stat_statements, and apply"));
    }

    private static Optional<List<StatementCost>> costliest(Connection connection) throws SQLException {
        if (!Sql.values(connection, "SELECT current_database()").contains(Sql.MAINTENANCE.value())) {
            throw new SQLException("the database postgres, which has pg_stat_statements, admits no session now");
        }
        var schema = Sql.values(connection, SCHEMA);
        return schema.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Row.all(connection, COSTLIEST.replace("$SCHEMA", schema.getFirst()), StatementReader::cost));
    }

    private static StatementCost cost(Row row) throws SQLException {
        return new StatementCost(
                row.string("queryid"),
                row.name("role"),
                row.name("database"),
                row.number("calls"),
                Duration.of(row.number("micros"), ChronoUnit.MICROS),
                row.number("rows"),
                row.number("shared_blks_read"),
                row.number("temp_blks_written"),
                row.decoded("statement", row.string("encoding")).map(Redaction::of));
    }
}
