package io.matriarch.persistence.journal;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.MigrationState;

/**
 * The tables of the journal, made and brought up to date by the product itself. They may stand beside tables of others in the
 * same schema.
 */
final class Schema {

    /** What Flyway remembers its steps in. */
    private static final String HISTORY = "matriarch_schema";

    /** A number of ours among PostgreSQL's advisory locks: the word "matri" in ASCII. */
    private static final long ADVISORY_LOCK = 0x6D_61_74_72_69L;

    private Schema() {}

    /**
     * Takes every step that is missing; none when all are taken. Orchestrators that start at once wait for each other.
     *
     * @throws JournalException when a newer version of the product has been here, or a step fails
     */
    static void migrate(DataSource database, DatabaseKind kind, Consumer<DataSource> lastStep) {
        switch (kind) {
            case H2 -> migrateAlone(database, kind, lastStep);
            case POSTGRESQL -> {
                // Flyway's own lock guards its table, and not the making of it.
                try (var connection = database.getConnection()) {
                    callWithLock(connection, "SELECT pg_advisory_lock(?)");
                    try {
                        migrateAlone(database, kind, lastStep);
                    } finally {
                        callWithLock(connection, "SELECT pg_advisory_unlock(?)");
                    }
                } catch (SQLException failed) {
                    throw new JournalException("cannot migrate the journal: " + failed.getMessage(), failed);
                }
            }
        }
    }

    private static Flyway flyway(DataSource database, DatabaseKind kind) {
        return Flyway.configure()
                .dataSource(database)
                .locations(kind.schemaLocation())
                .table(HISTORY)
                .baselineOnMigrate(true)
                .baselineVersion("0")
                .cleanDisabled(true)
                .load();
    }

    private static void migrateAlone(DataSource database, DatabaseKind kind, Consumer<DataSource> lastStep) {
        var flyway = flyway(database, kind);
        try {
            refuseNewer(flyway.info().all());
            flyway.migrate();
        } catch (FlywayException failed) {
            throw new JournalException("cannot migrate the journal: " + failed.getMessage(), failed);
        }
        lastStep.accept(database);
    }

    /** @throws JournalException when a newer version of the product has been here */
    static void refuseNewer(DataSource database, DatabaseKind kind) {
        try {
            refuseNewer(flyway(database, kind).info().all());
        } catch (FlywayException failed) {
            throw new JournalException("cannot read the journal's schema: " + failed.getMessage(), failed);
        }
    }

    /** Whether the step with that number is still to be taken. Writes nothing. */
    static boolean isBefore(DataSource database, DatabaseKind kind, int step) {
        try {
            var last = flyway(database, kind).info().current();
            return last == null || !last.getVersion().isAtLeast(Integer.toString(step));
        } catch (FlywayException failed) {
            throw new JournalException("cannot read the journal's schema: " + failed.getMessage(), failed);
        }
    }

    private static void refuseNewer(MigrationInfo[] steps) {
        Stream.of(steps)
                .filter(step -> step.getState() == MigrationState.FUTURE_SUCCESS
                        || step.getState() == MigrationState.FUTURE_FAILED)
                .findFirst()
                .ifPresent(step -> {
                    throw new JournalException(
                            "the journal was written by a newer version of Matriarch (unknown schema migration %s, %s); run that version"
                                    .formatted(step.getVersion(), step.getDescription()));
                });
    }

    private static void callWithLock(Connection connection, String sql) throws SQLException {
        try (var statement = connection.prepareStatement(sql)) {
            statement.setLong(1, ADVISORY_LOCK);
            statement.execute();
        }
    }
}
