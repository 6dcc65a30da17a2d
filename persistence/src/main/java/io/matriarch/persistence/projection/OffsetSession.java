package io.matriarch.persistence.projection;

import akka.japi.function.Function;
import akka.projection.jdbc.JdbcSession;
import io.matriarch.persistence.journal.JournalException;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** One transaction of Akka Projection's offset store, on the journal's pool. */
final class OffsetSession implements JdbcSession {

    private final Connection connection;

    OffsetSession(DataSource database) {
        try {
            connection = database.getConnection();
        } catch (SQLException failed) {
            throw new JournalException("cannot reach the stored offsets: " + failed.getMessage(), failed);
        }
    }

    @Override
    public <R> R withConnection(Function<Connection, R> work) throws Exception {
        connection.setAutoCommit(false);
        return work.apply(connection);
    }

    @Override
    public void commit() throws SQLException {
        connection.commit();
    }

    @Override
    public void rollback() throws SQLException {
        connection.rollback();
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
