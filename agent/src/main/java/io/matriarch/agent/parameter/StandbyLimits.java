package io.matriarch.agent.parameter;

import io.matriarch.agent.postgres.ServerErrors;
import io.matriarch.protocol.report.PostgresReport;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A standby pauses its replay at the WAL record by which its primary announces a higher {@code max_connections} or the like. It has
 * written the new values to pg_control by then, from where the next start takes them.
 *
 * @see <a href="https://www.postgresql.org/docs/15/hot-standby.html#HOT-STANDBY-ADMIN">Administrator's overview</a>
 */
public final class StandbyLimits {

    private StandbyLimits() {}

    /** The primary's values that exceed what this server runs with, as {@code name = value}. */
    public static List<String> exceeded(Connection connection, Map<String, Integer> ofPrimary) throws SQLException {
        var exceeded = new ArrayList<String>();
        try (var statement = connection.prepareStatement("SELECT current_setting(?)::int")) {
            for (var limit : ofPrimary.entrySet()) {
                statement.setString(1, limit.getKey());
                try (var row = statement.executeQuery()) {
                    if (row.next() && row.getInt(1) < limit.getValue()) {
                        exceeded.add(limit.getKey() + " = " + limit.getValue());
                    }
                }
            }
        }
        return exceeded;
    }

    /** The report with the reason for the pause, if any value is {@link #exceeded}. */
    public static PostgresReport explain(PostgresReport report, List<String> exceeded) {
        return exceeded.isEmpty() ? report : report.withError(ServerErrors.TOO_LOW + String.join(", ", exceeded));
    }
}
