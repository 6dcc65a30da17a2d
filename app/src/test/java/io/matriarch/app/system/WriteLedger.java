package io.matriarch.app.system;

import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** One client for each host that writes to it directly all the time, and what each was told is committed. Times are monotonic nanoseconds. */
final class WriteLedger implements AutoCloseable {

    static final String TABLE = "create table ledger (id bigint primary key, filler text)";

    private static final Duration PACE = Duration.ofMillis(20);
    private static final Duration RETRY = Duration.ofMillis(100);

    record Write(long id, String host, int timeline, long sentAt, long acknowledgedAt) {}

    private final Lab lab;
    private final ConcurrentLinkedQueue<Write> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong ids = new AtomicLong();
    private final List<Thread> clients;
    private volatile boolean closed;

    WriteLedger(Lab lab) {
        this.lab = lab;
        clients = lab.hosts().stream()
                .map(host -> Thread.ofPlatform().daemon().start(() -> write(host)))
                .toList();
    }

    private void write(LabHost host) {
        try {
            while (!closed) {
                writeUntilItFails(host);
                lab.time().sleep(RETRY);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeUntilItFails(LabHost host) throws InterruptedException {
        try (var connection =
                ServiceClients.connect(lab.url(host) + "?connectTimeout=1&socketTimeout=5", lab.login())) {
            while (!closed
                    && ServiceClients.ask(connection, "select pg_is_in_recovery()")
                            .equals("t")) {
                lab.time().sleep(RETRY);
            }
            while (!closed) {
                var id = ids.incrementAndGet();
                var sentAt = now();
                var insert =
                        "insert into ledger values (%d, repeat('x', 200)) returning substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)"
                                .formatted(id);
                var timeline = Integer.parseInt(ServiceClients.ask(connection, insert), 16);
                acknowledged.add(new Write(id, host.toString(), timeline, sentAt, now()));
                lab.time().sleep(PACE);
            }
        } catch (SQLException notAcknowledged) {
            // Committed or not: the ledger promises nothing about it.
        }
    }

    long now() {
        return lab.time().ticker().nanos();
    }

    List<Write> all() {
        return List.copyOf(acknowledged);
    }

    /** The first write that was sent after {@code moment} and acknowledged. */
    Optional<Write> firstAfter(long moment) {
        return acknowledged.stream()
                .filter(write -> write.sentAt() - moment > 0)
                .findFirst();
    }

    /** Writes that were sent to a server, and acknowledged by it, after another had acknowledged one on a later timeline. */
    List<Write> onOldTimelines() {
        var writes = all();
        var began = new TreeMap<Integer, Long>();
        writes.forEach(write -> began.merge(write.timeline(), write.acknowledgedAt(), Math::min));
        return writes.stream()
                .filter(write -> began.tailMap(write.timeline(), false).values().stream()
                        .anyMatch(at -> write.sentAt() - at > 0))
                .toList();
    }

    /** The acknowledged writes that {@code primary} does not have. */
    List<Write> missingOn(LabHost primary) throws SQLException {
        var writes = all();
        var there = new HashSet<Long>();
        try (var connection = ServiceClients.connect(lab.url(primary), lab.login());
                var statement = connection.createStatement();
                var rows = statement.executeQuery("select id from ledger")) {
            while (rows.next()) {
                there.add(rows.getLong(1));
            }
        }
        return writes.stream().filter(write -> !there.contains(write.id())).toList();
    }

    @Override
    public void close() {
        closed = true;
        clients.forEach(Thread::interrupt);
    }
}
