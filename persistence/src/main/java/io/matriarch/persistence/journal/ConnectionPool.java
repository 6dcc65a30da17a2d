package io.matriarch.persistence.journal;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool.PoolInitializationException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.h2.api.ErrorCode;

/** Opens the connection pool that the journal, snapshots, queries, audit and secrets share. */
final class ConnectionPool {

    /** Extra connections for audit, secrets and migration. */
    private static final int OTHER_CONNECTIONS = 4;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /**
     * H2 writes each commit before it acknowledges it, leaves closing the file to us, and waits for a locked row
     * instead of failing.
     */
    private static final String H2_SETTINGS =
            ";WRITE_DELAY=0;AUTO_SERVER=FALSE;DB_CLOSE_ON_EXIT=FALSE;FILE_LOCK=FS;LOCK_TIMEOUT=10000;TRACE_LEVEL_FILE=0";

    /** A role or database whose default is off would lose acknowledged events when its server loses power. */
    private static final String POSTGRESQL_DURABLE = "SELECT set_config('synchronous_commit', 'on', false)"
            + " WHERE current_setting('synchronous_commit') = 'off'";

    /** An orchestrator that is frozen or cut off in a transaction would keep its row locks, and block the one that takes over. */
    private static final String POSTGRESQL_IDLE_LIMIT = "SET idle_in_transaction_session_timeout = '10s'";

    private ConnectionPool() {}

    /**
     * Opens the pool and its first connection.
     *
     * @throws JournalException when that fails, with the reason
     */
    static HikariDataSource open(JournalConfig config) {
        var pool = switch (config.kind()) {
            case H2 -> h2(config);
            case POSTGRESQL -> postgresql(config);
        };
        pool.setPoolName("journal");
        pool.setUsername(config.user());
        pool.setPassword(config.password().value());
        pool.setMaximumPoolSize(config.kind().journalConnections() + OTHER_CONNECTIONS);
        pool.setConnectionTimeout(CONNECT_TIMEOUT.toMillis());
        try {
            return new HikariDataSource(pool);
        } catch (PoolInitializationException failed) {
            throw new JournalException(sentence(config, failed), failed);
        }
    }

    private static HikariConfig h2(JournalConfig config) {
        DurableFilePath.register();
        var pool = new HikariConfig();
        pool.setJdbcUrl(
                "jdbc:h2:" + DurableFilePath.SCHEME + ":" + config.file().orElseThrow() + H2_SETTINGS);
        pool.setDriverClassName(H2Driver.class.getName());
        return pool;
    }

    private static HikariConfig postgresql(JournalConfig config) {
        var pool = new HikariConfig();
        pool.setJdbcUrl(config.url());
        pool.setDriverClassName("org.postgresql.Driver");
        pool.setConnectionInitSql(POSTGRESQL_DURABLE + "; " + POSTGRESQL_IDLE_LIMIT);
        // Each pooled connection to a lost primary costs this long before it is replaced.
        pool.setValidationTimeout(Duration.ofSeconds(1).toMillis());
        pool.setMinimumIdle(2);
        pool.addDataSourceProperty("ApplicationName", "matriarch");
        pool.addDataSourceProperty("connectTimeout", "2");
        // With several hosts in the URL: how long the driver remembers that a host was a standby, or unreachable.
        pool.addDataSourceProperty("hostRecheckSeconds", "3");
        // As long as Akka's circuit breaker waits. A statement sent to a lost primary occupies a journal thread until
        // then.
        pool.addDataSourceProperty("socketTimeout", "10");
        pool.addDataSourceProperty("tcpKeepAlive", "true");
        return pool;
    }

    private static String sentence(JournalConfig config, PoolInitializationException failed) {
        var cause = sqlException(failed);
        var locked = cause.filter(e -> e.getErrorCode() == ErrorCode.DATABASE_ALREADY_OPEN_1)
                .isPresent();
        return locked
                ? "the journal %s.mv.db is locked by another process; several orchestrators require a PostgreSQL journal"
                        .formatted(config.file().orElseThrow())
                : "cannot open the journal at %s: %s"
                        .formatted(
                                config.url(), cause.map(Throwable::getMessage).orElse(failed.getMessage()));
    }

    private static Optional<SQLException> sqlException(Throwable failed) {
        for (var cause = failed; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException sql) {
                return Optional.of(sql);
            }
        }
        return Optional.empty();
    }
}
