package io.matriarch.agent.upgrade;

import io.matriarch.protocol.postgres.LockTable;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * The size of a server's shared lock table. pg_dump locks all tables of a database at once, and a full lock table fails the clients' statements
 * too. The old server cannot get a larger one just for pg_upgrade: after an undo, its standbys would stop at that change in the WAL.
 *
 * @param processes those that add to its size, without background workers, which pg_upgrade's servers lack
 */
record UpgradeLockTable(int locksPerTransaction, int processes) {

    /** From PostgreSQL 17 on pg_upgrade restores 1,000 objects in a transaction, and a table comes with types and a TOAST table. */
    private static final int LOCKS_FOR_RESTORE = 16_000;

    private static final String TABLES =
            "SELECT count(*) FROM pg_catalog.pg_class WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND oid >= 16384";

    static UpgradeLockTable of(ToIntFunction<String> parameter) {
        return new UpgradeLockTable(
                parameter.applyAsInt("max_locks_per_transaction"),
                parameter.applyAsInt("max_connections")
                        + parameter.applyAsInt("max_wal_senders")
                        + parameter.applyAsInt("max_prepared_transactions"));
    }

    /** By database. */
    static Map<String, Long> countTables(UpgradeQueries queries) throws IOException {
        var tables = new TreeMap<String, Long>();
        for (var database : queries.databases()) {
            tables.put(database, Long.valueOf(queries.column(database, TABLES).getFirst()));
        }
        return tables;
    }

    /** @param held the entries that clients use now */
    void requireCapacity(Map<String, Long> tables, long held) throws IOException {
        var largest =
                tables.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow();
        var needed = largest.getValue() + held;
        if (needed > entries()) {
            throw new IOException(
                    "pg_dump has to lock the %s tables of the database %s, and the lock table has %s free entries; set max_locks_per_transaction to %s in pg_parameters, apply, and upgrade again after the restart"
                            .formatted(
                                    largest.getValue(),
                                    largest.getKey(),
                                    Math.max(0, entries() - held),
                                    Math.ceilDiv(needed + needed / 4, processes)));
        }
    }

    /** How many databases pg_upgrade can dump at once, up to {@code most}. */
    int jobs(Map<String, Long> tables, int most) {
        var locks = 0L;
        var jobs = 0;
        for (var count :
                tables.values().stream().sorted(Comparator.reverseOrder()).toList()) {
            locks += count;
            if (locks > entries()) {
                return Math.clamp(jobs, 1, most);
            }
            jobs++;
        }
        return most;
    }

    /** max_locks_per_transaction of the new server during pg_upgrade. */
    int locksForRestore(int major) {
        return Math.max(locksPerTransaction, Math.ceilDiv(LOCKS_FOR_RESTORE, processes)) * LockTable.factor(major);
    }

    /** What the operator has to know if the new version holds fewer locks with the same value. */
    Optional<String> note(int from, int to) {
        var factor = LockTable.factor(to) / LockTable.factor(from);
        return factor > 1
                ? Optional.of(
                        "PostgreSQL %d needs max_locks_per_transaction = %d to hold as many locks as now; a default follows by itself, but a value from pg_parameters, ALTER SYSTEM or an adoption stays until you raise it"
                                .formatted(to, factor * locksPerTransaction))
                : Optional.empty();
    }

    private long entries() {
        return (long) locksPerTransaction * processes;
    }
}
