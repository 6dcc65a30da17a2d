package io.matriarch.agent.activity;

import io.matriarch.agent.sql.Sql;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.activity.LockWait;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The locks that sessions wait for. Only the database of a table knows its name.
 *
 * @param lockedDatabases those that cannot be entered now
 */
record LockWaits(List<Wait> waits, List<String> lockedDatabases) {

    private static final int MOST_DATABASES = 8;
    private static final Duration FOR_NAMES = Duration.ofSeconds(1);

    /** A session that waits for a row waits for its holder's transaction, and holds the row's tuple lock meanwhile. */
    private static final String WAITS = """
            WITH locks AS MATERIALIZED (SELECT * FROM pg_lock_status() WHERE NOT granted OR locktype = 'tuple'),
                waiting AS MATERIALIZED (SELECT * FROM locks WHERE NOT granted)
            SELECT w.pid, w.mode, w.waitstart, w.locktype, coalesce(w.relation, t.relation) AS relation, %s AS database,
                concat_ws(' ', w.locktype, w.transactionid, w.virtualxid, w.classid || '/' || w.objid) AS object,
                array_to_string(ARRAY(SELECT b FROM unnest(pg_blocking_pids(w.pid)) b GROUP BY b
                    ORDER BY b IN (SELECT pid FROM waiting), b LIMIT 5), ',') AS blockers
            FROM (SELECT * FROM waiting ORDER BY waitstart LIMIT $MOST) w
                LEFT JOIN locks t ON w.locktype = 'transactionid' AND t.pid = w.pid AND t.granted
                LEFT JOIN pg_database d ON d.oid = coalesce(w.database, t.database)""".formatted(Row.bytesOf("d.datname"));

    /** @param relation its OID, or 0 */
    record Wait(int pid, LockWait lock, String type, String database, long relation) {}

    static LockWaits read(Connection connection, int most) throws SQLException {
        // Reading pg_locks takes every lock of the lock manager for a moment.
        if (Sql.values(connection, "SELECT pid FROM pg_stat_get_activity(NULL) WHERE wait_event_type = 'Lock' LIMIT 1")
                .isEmpty()) {
            return new LockWaits(List.of(), List.of());
        }
        var waits = Row.all(connection, WAITS.replace("$MOST", Integer.toString(most)), row -> {
            var blockers = Stream.of(row.string("blockers").split(","))
                    .filter(pid -> !pid.isEmpty())
                    .map(Integer::valueOf)
                    .toList();
            return new Wait(
                    row.integer("pid"),
                    new LockWait(row.string("mode"), row.string("object"), row.time("waitstart"), blockers),
                    row.string("locktype"),
                    row.name("database").orElse(Sql.MAINTENANCE.value()),
                    row.number("relation"));
        });
        return new LockWaits(waits, InspectedServer.withLockedCatalog(connection));
    }

    Stream<Integer> blockers() {
        return waits.stream().flatMap(wait -> wait.lock().blockedBy().stream()).distinct();
    }

    /** By process ID. A table whose name cannot be read has its OID. */
    Map<Integer, LockWait> withNames(InspectedServer server) {
        var deadline = Deadline.in(FOR_NAMES, server.ticker());
        var names = new TreeMap<String, Map<Long, String>>();
        var named = new TreeMap<Integer, LockWait>();
        for (var wait : waits) {
            var lock = wait.lock();
            if (wait.relation() != 0) {
                if (names.size() < MOST_DATABASES && !deadline.hasPassed()) {
                    names.computeIfAbsent(wait.database(), database -> namesIn(server, database));
                }
                var table = names.getOrDefault(wait.database(), Map.of())
                        .getOrDefault(wait.relation(), "relation " + wait.relation());
                var object = switch (wait.type()) {
                    case "relation" -> table;
                    case "tuple", "transactionid" -> "a row of " + table;
                    default -> wait.type() + " of " + table;
                };
                lock = new LockWait(lock.mode(), object, lock.since(), lock.blockedBy());
            }
            named.put(wait.pid(), lock);
        }
        return named;
    }

    private Map<Long, String> namesIn(InspectedServer server, String database) {
        var oids = waits.stream()
                .filter(wait -> wait.database().equals(database))
                .map(wait -> Long.toString(wait.relation()))
                .distinct()
                .collect(Collectors.joining(","));
        var query =
                "SELECT oid, oid::regclass::text AS name FROM pg_class WHERE oid = ANY ('{%s}'::oid[])".formatted(oids);
        try {
            return server
                    .askIn(
                            database,
                            lockedDatabases,
                            connection ->
                                    Row.all(connection, query, row -> Map.entry(row.number("oid"), row.string("name"))))
                    .stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        } catch (IOException unreadable) {
            return Map.of();
        }
    }
}
