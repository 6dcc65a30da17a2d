package io.matriarch.persistence.journal;

import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds out whether the journal can be written, and reopens an H2 file that a failed write has closed. */
final class WriteCheck {

    private static final Logger LOG = LoggerFactory.getLogger(WriteCheck.class);

    private static final String WRITE =
            "UPDATE \"matriarch_schema\" SET \"installed_on\" = \"installed_on\" WHERE \"version\" = '1'";

    /** With less than this on the disk, only a write tells. */
    private static final long AMPLE_BYTES = 16 << 20;

    private final HikariDataSource pool;
    private final Optional<Path> file;
    private boolean writable = true;

    WriteCheck(HikariDataSource pool, JournalConfig config) {
        this.pool = pool;
        this.file = config.file().map(name -> Path.of(name + ".mv.db"));
    }

    synchronized boolean run() {
        try (var connection = pool.getConnection()) {
            if (file.isPresent()) {
                requireOpenStore(connection);
            }
            // Each write makes an H2 file longer for a while.
            if (!writable || file.filter(WriteCheck::hasFreeSpace).isEmpty()) {
                write(connection);
            }
            if (!writable) {
                LOG.info("the journal can be written again");
            }
            writable = true;
        } catch (SQLException | RuntimeException failed) {
            if (writable) {
                LOG.error("the journal cannot be written: {}", failed.getMessage());
            }
            writable = false;
        }
        return writable;
    }

    /** A commit that waits for a standby keeps its row lock after the client has given up. Later checks must not queue behind it. */
    private void write(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        if (file.isEmpty()) {
            Statements.update(connection, "SET LOCAL lock_timeout = '2s'");
        }
        Statements.update(connection, WRITE);
        connection.commit();
    }

    /** H2 closes its store after one failed write, but its sessions stay valid for the pool and keep the file from being opened again. */
    private void requireOpenStore(Connection connection) throws SQLException {
        var session = (SessionLocal) connection.unwrap(JdbcConnection.class).getSession();
        if (session.isClosed() || session.getDatabase().getStore().getMvStore().isClosed()) {
            if (!session.isClosed()) {
                session.getDatabase().shutdownImmediately();
            }
            pool.getHikariPoolMXBean().softEvictConnections();
            throw new SQLException("a write to %s has failed; is its disk full?".formatted(file.orElseThrow()));
        }
    }

    private static boolean hasFreeSpace(Path file) {
        try {
            return Files.getFileStore(file).getUsableSpace() >= AMPLE_BYTES;
        } catch (IOException unknown) {
            return false;
        }
    }
}
