package io.matriarch.persistence.journal;

import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the head with one lookup in the primary key of akka-persistence-jdbc's table. */
public final class JdbcJournalHead implements JournalHead {

    private static final Logger log = LoggerFactory.getLogger(JdbcJournalHead.class);

    private static final long PERMIT_TIMEOUT_SECONDS = 5;

    /** One query at a time, so that the clusters' queries leave connections for writes. */
    private final Semaphore readPermit = new Semaphore(1, true);

    private final Transactions transactions;
    private final Executor blocking;

    /** @param blocking whose threads may wait for the database */
    public JdbcJournalHead(DataSource database, Executor blocking) {
        this.transactions = new Transactions(database);
        this.blocking = blocking;
    }

    @Override
    public void ask(String persistenceId, Consumer<OptionalLong> answered) {
        try {
            blocking.execute(() -> answered.accept(readWithPermit(persistenceId)));
        } catch (RejectedExecutionException closing) {
            answered.accept(OptionalLong.empty());
        }
    }

    private OptionalLong readWithPermit(String persistenceId) {
        try {
            if (!readPermit.tryAcquire(PERMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                return OptionalLong.empty();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return OptionalLong.empty();
        }
        try {
            return read(persistenceId);
        } finally {
            readPermit.release();
        }
    }

    private OptionalLong read(String persistenceId) {
        try {
            return OptionalLong.of(transactions.run(
                    "read the last sequence number of " + persistenceId,
                    connection -> IndexedJournalDao.highest(connection, persistenceId)));
        } catch (JournalException unknown) {
            log.debug(
                    "{}: cannot read the last sequence number from the journal: {}", persistenceId, unknown.toString());
            return OptionalLong.empty();
        }
    }
}
