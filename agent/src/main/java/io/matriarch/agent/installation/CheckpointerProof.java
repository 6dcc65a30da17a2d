package io.matriarch.agent.installation;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Whether a running standby's commits would wait for standbys after a promotion. Backends go by a flag that only the checkpointer sets, and a busy
 * checkpointer does not read a new {@code synchronous_standby_names}. A start proves that it has, and so does a later checkpoint (ADR 11, L2).
 */
public final class CheckpointerProof {

    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(10);

    private boolean proven;

    /** Counts the changes to an empty {@code synchronous_standby_names}, each of which voids a checkpoint under way. */
    private long voided;

    private Optional<Thread> checkpoint = Optional.empty();

    synchronized void configured(String waitsFor) {
        if (waitsFor.equals(Configuration.NO_STANDBYS)) {
            proven = false;
            voided++;
        }
    }

    public synchronized void started(String waitsFor) {
        proven = !waitsFor.equals(Configuration.NO_STANDBYS);
    }

    /** Requests a checkpoint in the background unless there is a proof already, and returns whether there is. */
    public synchronized boolean request(Supplier<Sql> connections) {
        if (!proven && checkpoint.filter(Thread::isAlive).isEmpty()) {
            var before = voided;
            checkpoint = Optional.of(Thread.ofVirtual().name("checkpoint").start(() -> prove(connections, before)));
        }
        return proven;
    }

    private void prove(Supplier<Sql> connections, long before) {
        try (var sql = connections.get()) {
            if (sql.ask(CHECKPOINT_TIMEOUT, CheckpointerProof::checkpoint)
                    .toOptional()
                    .orElse(false)) {
                succeeded(before);
            }
        }
    }

    private synchronized void succeeded(long before) {
        proven |= voided == before;
    }

    /** Once a new connection shows the setting, the postmaster has signaled the checkpointer. */
    private static boolean checkpoint(Connection connection) throws SQLException {
        if (SyncStandbyConfig.standbyNames(connection).equals(Configuration.NO_STANDBYS)) {
            return false;
        }
        try (var statement = connection.createStatement()) {
            statement.execute("CHECKPOINT");
            // The checkpointer may have checked for a reload just before the signal, and for a request only afterwards.
            statement.execute("CHECKPOINT");
        }
        return true;
    }
}
