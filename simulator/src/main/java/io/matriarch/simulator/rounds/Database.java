package io.matriarch.simulator.rounds;

import io.matriarch.simulator.installation.InstallationFailure;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The application's database on one member. A failed query throws {@link InstallationFailure}.
 *
 * @param url for JDBC, without parameters
 * @param amcheck runs pg_amcheck there and returns its output, or throws {@link InstallationFailure}
 */
public record Database(String name, String url, String user, String password, Supplier<String> amcheck) {

    /** The tables of {@link Writers}. */
    public static final String SCHEMA = """
            create table ledger (id bigint primary key, note text);
            create index on ledger (note);
            create table accounts (id int primary key, balance bigint, filler text);
            create index on accounts (balance);
            insert into accounts select n, 0, repeat(md5(n::text), 4) from generate_series(0, 4999) n""";

    private static final Duration QUERY_LIMIT = Duration.ofSeconds(60);

    Connection connect(Duration timeout) throws SQLException {
        return DriverManager.getConnection(
                "%s?connectTimeout=%d&socketTimeout=%2$d&sslResponseTimeout=%d"
                        .formatted(url, timeout.toSeconds(), timeout.toMillis()),
                user,
                password);
    }

    /** The first column of the first result; empty for a statement that returns no rows. */
    public List<String> query(String sql) {
        try (var connection = connect(QUERY_LIMIT)) {
            return column(connection, sql);
        } catch (SQLException failed) {
            throw new InstallationFailure("a query on %s failed: %s".formatted(name, failed.getMessage()), failed);
        }
    }

    static List<String> column(Connection connection, String sql) throws SQLException {
        var values = new ArrayList<String>();
        try (var statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                try (var rows = statement.getResultSet()) {
                    while (rows.next()) {
                        values.add(String.valueOf(rows.getString(1)));
                    }
                }
            }
        }
        return values;
    }

    /** The row count and a digest of each table. */
    String contents() {
        return query("select quote_ident(tablename) from pg_tables where schemaname = 'public' order by 1").stream()
                .map(table -> table + " "
                        + query(
                                        "select concat(count(*), ' rows ', md5(string_agg(t::text, ',' order by t::text))) from %s t"
                                                .formatted(table))
                                .getFirst())
                .collect(Collectors.joining(", "));
    }

    /** What pg_amcheck has to say, which is nothing about a sound database. */
    String damage() {
        try {
            return amcheck.get();
        } catch (InstallationFailure failed) {
            return failed.sentence();
        }
    }
}
