package io.matriarch.agent.parameter;

import io.matriarch.protocol.report.ParameterReport;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a running server that wait for a restart. Reading all parameters costs more than the rest of a
 * health check, so they are read once after each reload.
 */
public final class PendingParameters {

    /** Not the view pg_settings: every role may lock that, and the standbys replay the lock. */
    private static final String QUERY =
            "SELECT name, current_setting(name) FROM pg_catalog.pg_show_all_settings() WHERE pending_restart";

    private volatile @Nullable Known known;

    private record Known(String loadedAt, SortedMap<String, String> pending) {}

    /**
     * The server's own view of its parameters.
     *
     * @param declared the mark in its configuration
     * @param loadedAt when this session last read the configuration
     */
    public ParameterReport at(Connection connection, @Nullable String declared, String loadedAt) throws SQLException {
        var last = known;
        if (last == null || !last.loadedAt().equals(loadedAt)) {
            last = new Known(loadedAt, pending(connection));
            known = last;
        }
        return new ParameterReport(Optional.ofNullable(declared), last.pending(), List.of(), new TreeMap<>());
    }

    private static SortedMap<String, String> pending(Connection connection) throws SQLException {
        var pending = new TreeMap<String, String>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(QUERY)) {
            while (rows.next()) {
                pending.put(rows.getString(1), rows.getString(2));
            }
        }
        return pending;
    }
}
