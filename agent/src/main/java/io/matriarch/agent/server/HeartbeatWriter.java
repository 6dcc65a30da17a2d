package io.matriarch.agent.server;

import io.matriarch.agent.installation.SyncStandbyConfig;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.time.Ticker;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.postgresql.util.PSQLWarning;

/**
 * Commits heartbeat writes as a client would. It reconnects regularly, because a login can fail while an open session
 * still works.
 */
final class HeartbeatWriter implements AutoCloseable {

    /** With a short timeout, each attempt would leave a backend behind that waits for the same disk. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofHours(1);

    private static final Duration CONNECTION_LIFE = Duration.ofSeconds(5);

    private final Session local;
    private final Session synchronous;

    HeartbeatWriter(Supplier<Sql> connections, Ticker ticker) {
        local = new Session(connections, ticker);
        synchronous = new Session(connections, ticker);
    }

    Outcome commit() {
        return local.ask(connection -> commit(connection, "local", Optional.empty()));
    }

    /** @param waitsFor the expected value of synchronous_standby_names */
    Outcome commit(String waitsFor) {
        return synchronous.ask(connection -> commit(connection, "on", Optional.of(waitsFor)));
    }

    /** Sets synchronous_commit for this session, because a setting of the database or the role may lower it. */
    private static Outcome commit(Connection connection, String waits, Optional<String> names) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute("SET synchronous_commit = " + waits + "; SET client_min_messages = warning");
            if (names.isPresent() && !SyncStandbyConfig.standbyNames(connection).equals(names.get())) {
                return new Outcome.Failed("synchronous_standby_names differs from the expected value");
            }
            statement.execute("SELECT pg_catalog.pg_logical_emit_message(true, 'matriarch', '')");
            for (var warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
                if (isCanceledWait(warning)) {
                    return new Outcome.Failed(String.valueOf(warning.getMessage()));
                }
            }
            return new Outcome.Done();
        }
    }

    /** PostgreSQL reports a canceled wait for standbys as a success with a warning, which has no SQLSTATE of its own and may be translated. */
    @SuppressWarnings("NullAway") // it would read annotations of the driver that are not on the class path
    private static boolean isCanceledWait(SQLWarning warning) {
        return warning instanceof PSQLWarning sent
                && "syncrep.c".equals(sent.getServerErrorMessage().getFile());
    }

    @Override
    public void close() {
        local.close();
        synchronous.close();
    }

    /** One connection, for one heartbeat write at a time. */
    private static final class Session {

        private final Sql sql;
        private final Ticker ticker;
        private long openedNanos;

        Session(Supplier<Sql> connections, Ticker ticker) {
            this.sql = connections.get();
            this.ticker = ticker;
            this.openedNanos = ticker.nanos();
        }

        Outcome ask(Sql.Query<Outcome> question) {
            if (ticker.nanos() - openedNanos > CONNECTION_LIFE.toNanos()) {
                sql.abortConnection();
                openedNanos = ticker.nanos();
            }
            return switch (sql.ask(COMMIT_TIMEOUT, question)) {
                case Sql.Answer.Value<Outcome>(var outcome) -> outcome;
                case Sql.Answer.Rejected<Outcome> rejected -> new Outcome.Failed(rejected.problem());
                case Sql.Answer.Unreachable<Outcome> unreachable -> new Outcome.TimedOut(unreachable.problem());
                case Sql.Answer.TimedOut<Outcome> silent -> new Outcome.TimedOut(silent.problem());
            };
        }

        void close() {
            sql.close();
        }
    }
}
