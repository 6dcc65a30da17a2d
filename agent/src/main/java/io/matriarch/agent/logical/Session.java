package io.matriarch.agent.logical;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.UpgradeErrors;
import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** One connection of a link. It never reconnects, so that a restart of its server cannot go unnoticed. */
final class Session implements AutoCloseable {

    /** For statements whose time grows with the data. */
    static final Duration SLOW = Duration.ofHours(24);

    static final Duration USUAL = Duration.ofMinutes(2);

    private static final int FIRST_WITH_TRANSACTION_TIMEOUT = 17;

    /** Both sides have to print a row alike, whatever their versions and their owners' settings. */
    private static final String SETTINGS = """
            SET search_path = pg_catalog, pg_temp; SET ROLE NONE;
            SELECT set_config(name, value, false) FROM (VALUES
                ('row_security', 'off'), ('IntervalStyle', 'postgres'), ('TimeZone', 'GMT'), ('extra_float_digits', '3'),
                ('bytea_output', 'hex'), ('lc_monetary', 'C'), ('standard_conforming_strings', 'on'), ('quote_all_identifiers', 'off'),
                ('default_transaction_read_only', 'off'), ('default_transaction_isolation', 'read committed'), ('jit', 'off'),
                ('statement_timeout', '0'), ('lock_timeout', '1min'), ('transaction_timeout', '0'), ('idle_session_timeout', '0'),
                ('idle_in_transaction_session_timeout', '0'),
                ('client_connection_check_interval', CASE WHEN version() ~ 'linux' THEN '1s' ELSE '0' END)) wanted (name, value)
            WHERE current_setting(name, true) IS NOT NULL""";

    /** Makes a new session. */
    @FunctionalInterface
    interface Opener {
        Session open() throws IOException;
    }

    /** An error of a server, without the values that it quotes. */
    static final class Failure extends IOException {

        private static final long serialVersionUID = 1;

        private final String state;

        Failure(String side, SQLException cause) {
            super(side + ": "
                    + UpgradeErrors.message(String.valueOf(cause.getMessage()).replaceFirst("^(ERROR|FATAL): ", "")));
            state = String.valueOf(cause.getSQLState());
        }

        boolean is(String sqlState) {
            return state.equals(sqlState);
        }
    }

    private final Connection connection;
    private final String side;
    private Supplier<Duration> timeout = () -> USUAL;

    private Session(Connection connection, String side) {
        this.connection = connection;
        this.side = side;
    }

    /** On this host's socket. A superuser's session fires no triggers. */
    static Session local(Sql.Target target, String side) throws IOException {
        var more = target.user().equals(Configuration.SUPERUSER) ? "; SET session_replication_role = replica" : "";
        try {
            return new Session(Sql.open(target), side).begin(SETTINGS + more);
        } catch (SQLException failed) {
            throw new Failure(side, failed);
        }
    }

    static Session remote(String url, Properties properties, String side) throws IOException {
        try {
            var connection = DriverManager.getConnection(url, properties);
            var session = new Session(connection, side);
            if (!properties.containsKey("replication")) {
                return session.begin(SETTINGS);
            }
            // Before 2022 a WAL sender took only one plain statement at a time.
            for (var name : List.of("statement", "lock", "idle_in_transaction_session")) {
                session.begin("SET %s_timeout TO 0".formatted(name));
            }
            return connection.getMetaData().getDatabaseMajorVersion() >= FIRST_WITH_TRANSACTION_TIMEOUT
                    ? session.begin("SET transaction_timeout TO 0")
                    : session;
        } catch (SQLException failed) {
            throw new Failure(side, failed);
        }
    }

    private Session begin(String settings) throws IOException {
        try {
            execute(settings);
            return this;
        } catch (IOException failed) {
            close();
            throw failed;
        }
    }

    /** The limit of each later statement. */
    Session within(Duration limit) {
        timeout = () -> limit;
        return this;
    }

    Session until(Deadline deadline) {
        timeout = deadline::left;
        return this;
    }

    /** The rows of the last statement that returns any. A null is an empty string. */
    List<List<String>> rows(String sql) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("interrupted");
        }
        try (var statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, Math.clamp(timeout.get().toMillis(), 1, Integer.MAX_VALUE));
            statement.setEscapeProcessing(false);
            var rows = new ArrayList<List<String>>();
            for (var isQuery = statement.execute(sql);
                    isQuery || statement.getUpdateCount() != -1;
                    isQuery = statement.getMoreResults()) {
                if (isQuery) {
                    rows.clear();
                    for (var result = statement.getResultSet(); result.next(); ) {
                        var row = new String[result.getMetaData().getColumnCount()];
                        for (var i = 0; i < row.length; i++) {
                            row[i] = Objects.requireNonNullElse(result.getString(i + 1), "");
                        }
                        rows.add(List.of(row));
                    }
                }
            }
            return rows;
        } catch (SQLException failed) {
            throw new Failure(side, failed);
        }
    }

    void execute(String sql) throws IOException {
        rows(sql);
    }

    List<String> column(String sql) throws IOException {
        return rows(sql).stream().map(List::getFirst).toList();
    }

    /** Empty text without a row. */
    String value(String sql) throws IOException {
        return column(sql).stream().findFirst().orElse("");
    }

    boolean holds(String sql) throws IOException {
        return value(sql).equals("t");
    }

    boolean isAlive() {
        try {
            execute("ROLLBACK");
            return true;
        } catch (IOException lost) {
            return false;
        }
    }

    int version() throws IOException {
        return Integer.parseInt(value("SHOW server_version_num")) / 10_000;
    }

    /** A position that is flushed, and behind all that was committed before. */
    String flush() throws IOException {
        execute("SET LOCAL synchronous_commit = local; SELECT pg_logical_emit_message(true, 'matriarch', '')");
        return Quoting.literal(value("SELECT pg_current_wal_flush_lsn()"));
    }

    static String array(Collection<String> values) {
        return values.stream().map(Quoting::literal).collect(Collectors.joining(", ", "ARRAY[", "]::text[]"));
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException alreadyBroken) {
            // It is of no more use either way.
        }
    }
}
