package io.matriarch.agent.host;

import io.matriarch.agent.sql.ObjectNames;
import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.leadership.DurabilityReport;
import io.matriarch.protocol.value.NameList;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The SQL behind a {@link DurabilityReport}. It reads only catalogs, locks no table of a user, and runs on a standby. */
final class DurabilityQueries {

    /**
     * Both catalogs keep a value as it was spelled. The measure is {@code on} in either mode: the agent raises the cluster's setting to that
     * whenever commits have to wait for a standby.
     */
    private static final String LOWERED = """
            SELECT subname, rolname, datname, lower(value), count(*) OVER ()
            FROM (SELECT subname, 0::oid, subdbid, subsynccommit FROM pg_subscription
              UNION ALL SELECT NULL, setrole, setdatabase, split_part(setting, '=', 2) FROM pg_db_role_setting, unnest(setconfig) setting
                WHERE lower(split_part(setting, '=', 1)) = 'synchronous_commit') settings (subname, roleid, databaseid, value)
              LEFT JOIN pg_authid r ON r.oid = roleid LEFT JOIN pg_database d ON d.oid = databaseid
            WHERE lower(value) NOT IN ('on', 'remote_apply', 'true', 'yes', '1') ORDER BY 1, 2, 3""";

    private static final String SUBSCRIPTIONS =
            "SELECT datname, subname, count(*) OVER () FROM pg_subscription JOIN pg_database d ON d.oid = subdbid ORDER BY 1, 2";

    private static final String UNLOGGED = """
            SELECT current_database(), nspname, relname, count(*) OVER () FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relpersistence = 'u' AND relkind = 'r' ORDER BY 2, 3""";

    private DurabilityQueries() {}

    /** Empty if the database does not answer. */
    static Optional<NameList> unloggedTables(Sql database) {
        return ObjectNames.ask(database, connection -> ObjectNames.read(connection, UNLOGGED, DurabilityReport.MOST))
                .toOptional();
    }

    /**
     * Empty if the shared catalogs cannot be read.
     *
     * @param unlogged of each database that has answered
     */
    static Optional<DurabilityReport> report(Sql server, List<String> databases, Map<String, NameList> unlogged) {
        var tables = joined(databases.stream().map(database -> unlogged.getOrDefault(database, NameList.NONE)));
        var unsurveyed = joined(databases.stream()
                .filter(database -> !unlogged.containsKey(database))
                .map(ObjectNames::quoted)
                .map(NameList::of));
        return ObjectNames.ask(server, connection -> read(connection, tables, unsurveyed))
                .toOptional();
    }

    private static NameList joined(Stream<NameList> lists) {
        return lists.reduce(NameList.NONE, (all, next) -> all.plus(next, DurabilityReport.MOST));
    }

    private static DurabilityReport read(Connection connection, NameList unlogged, NameList unsurveyed)
            throws SQLException {
        var lowered = new ArrayList<DurabilityReport.LoweredCommit>();
        var total = 0L;
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(LOWERED + " LIMIT " + DurabilityReport.MOST)) {
            while (rows.next()) {
                lowered.add(new DurabilityReport.LoweredCommit(
                        name(rows, 1), name(rows, 2), name(rows, 3), rows.getString(4)));
                total = rows.getLong(5);
            }
        }
        var subscriptions = ObjectNames.read(connection, SUBSCRIPTIONS, DurabilityReport.MOST);
        return new DurabilityReport(lowered, total, subscriptions, unlogged, unsurveyed);
    }

    private static Optional<String> name(ResultSet row, int column) throws SQLException {
        return Optional.ofNullable(row.getString(column)).map(ObjectNames::quoted);
    }
}
