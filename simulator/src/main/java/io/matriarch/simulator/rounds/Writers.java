package io.matriarch.simulator.rounds;

import io.matriarch.simulator.installation.RealTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** One client for each member. It writes whenever that server is not in recovery, so the writes of a second primary are recorded too. */
public final class Writers implements AutoCloseable {

    private static final Duration PACE = Duration.ofMillis(40);
    private static final Duration RETRY = Duration.ofMillis(250);
    private static final String WRITE = """
            with moved as (update accounts set balance = balance + 1 where id = ? % 5000)
            insert into ledger values (?, md5(random()::text))
            returning current_setting('server_version_num')::int / 10000, left(pg_walfile_name(pg_current_wal_lsn()), 8)""";

    private final Ledger ledger;
    private final RealTime time;
    private final List<Thread> threads;
    private volatile boolean closed;

    public Writers(List<Database> members, Ledger ledger, RealTime time) {
        this.ledger = ledger;
        this.time = time;
        threads = members.stream()
                .map(member -> Thread.ofPlatform()
                        .daemon()
                        .name("writer-" + member.name())
                        .start(() -> run(member)))
                .toList();
    }

    private void run(Database member) {
        try {
            while (!closed) {
                writeUntilFailure(member);
                time.sleep(RETRY);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeUntilFailure(Database member) throws InterruptedException {
        try (var connection = member.connect(Duration.ofSeconds(5))) {
            while (!closed
                    && Database.column(connection, "select pg_is_in_recovery()").contains("t")) {
                time.sleep(RETRY);
            }
            while (!closed) {
                write(connection);
                time.sleep(PACE);
            }
        } catch (SQLException unknown) {
            // The write may or may not have been committed, so it is not in the ledger.
        }
    }

    private void write(Connection connection) throws SQLException {
        var id = ledger.nextId();
        var sent = time.ticker().nanos();
        try (var statement = connection.prepareStatement(WRITE)) {
            statement.setLong(1, id);
            statement.setLong(2, id);
            try (var row = statement.executeQuery()) {
                // PostgreSQL warns if the wait for a synchronous standby was cancelled.
                if (row.next() && statement.getWarnings() == null) {
                    ledger.add(new Ledger.Write(
                            id,
                            row.getInt(1),
                            Integer.parseInt(row.getString(2), 16),
                            sent,
                            time.ticker().nanos()));
                }
            }
        }
    }

    /** Returns when no client writes any more; the socket timeout bounds that. */
    @Override
    public void close() {
        closed = true;
        try {
            for (var thread : threads) {
                thread.join();
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
