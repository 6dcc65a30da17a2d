package io.matriarch.persistence.journal;

import akka.persistence.jdbc.config.JournalConfig;
import akka.persistence.jdbc.journal.dao.DefaultJournalDao;
import akka.serialization.Serialization;
import akka.stream.Materializer;
import java.sql.Connection;
import java.sql.SQLException;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import slick.jdbc.JdbcBackend;
import slick.jdbc.JdbcProfile;
import slick.jdbc.SimpleJdbcAction;

/**
 * Finds a cluster's last event with one index lookup. For the plugin's own query H2 reads all events of the cluster, and a recovery
 * fails if that outlasts the circuit breaker. {@code matriarch-journal.conf} names this class.
 */
public final class IndexedJournalDao extends DefaultJournalDao {

    /** H2 uses the index order only if the query names the whole primary key. */
    private static final String HIGHEST =
            "SELECT \"sequence_number\" FROM \"event_journal\" WHERE \"persistence_id\" = ?"
                    + " ORDER BY \"persistence_id\" DESC, \"sequence_number\" DESC LIMIT 1";

    /** Called by the plugin, by reflection. */
    public IndexedJournalDao(
            JdbcBackend.DatabaseDef database,
            JdbcProfile profile,
            JournalConfig config,
            Serialization serialization,
            ExecutionContext executor,
            Materializer materializer) {
        super(database, profile, config, serialization, executor, materializer);
    }

    @Override
    public Future<Object> highestSequenceNr(String persistenceId, long from) {
        return highest(db(), persistenceId);
    }

    /** The last sequence number as a {@code Long}, or 0 without events. Does not block. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // Java cannot express the variance of Slick's effect type.
    public static Future<Object> highest(JdbcBackend.DatabaseDef database, String persistenceId) {
        SimpleJdbcAction action = new SimpleJdbcAction<Long>(context -> {
            try {
                return highest(context.connection(), persistenceId);
            } catch (SQLException failure) {
                throw new IllegalStateException(failure.getMessage(), failure);
            }
        });
        return database.run(action);
    }

    /** The last sequence number, or 0 without events. */
    public static long highest(Connection connection, String persistenceId) throws SQLException {
        try (var statement = connection.prepareStatement(HIGHEST)) {
            statement.setString(1, persistenceId);
            try (var rows = statement.executeQuery()) {
                return rows.next() ? rows.getLong(1) : 0;
            }
        }
    }
}
