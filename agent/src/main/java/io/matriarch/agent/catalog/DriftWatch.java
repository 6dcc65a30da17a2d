package io.matriarch.agent.catalog;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.DatabaseName;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * Compares a primary's catalog with the declaration, for {@code list}, and changes nothing. It does so soon after a change to a role or a
 * database, and once a minute for what is inside the databases. One thread calls {@link #check}.
 */
public final class DriftWatch {

    private static final Duration FINGERPRINT_EVERY = Duration.ofSeconds(5);
    private static final Duration COMPARE_EVERY = Duration.ofMinutes(1);
    private static final Duration AFTER_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_NAMED = 6;

    private static final String FINGERPRINT = """
            SELECT concat(count(*), ' ', sum(xmin::text::bigint)) FROM (
              SELECT xmin FROM pg_authid UNION ALL SELECT xmin FROM pg_database
              UNION ALL SELECT xmin FROM pg_auth_members UNION ALL SELECT xmin FROM pg_db_role_setting) shared""";

    private final Sql sql;
    private final Function<DatabaseName, Sql> connections;
    private final Ticker ticker;

    private List<String> fingerprint = List.of();
    private Deadline fingerprintDue;
    private Deadline comparisonDue;

    private long version;
    private long compared = -1;
    private List<String> differences = List.of();

    public DriftWatch(Sql sql, Function<DatabaseName, Sql> connections, Ticker ticker) {
        this.sql = sql;
        this.connections = connections;
        this.ticker = ticker;
        fingerprintDue = Deadline.in(Duration.ZERO, ticker);
        comparisonDue = fingerprintDue;
    }

    /** The objects that differ, as far as that is known. */
    public synchronized List<String> differences() {
        return differences;
    }

    /** The agent has changed the catalog, so the last comparison and one that is running are outdated. */
    public synchronized void reset() {
        version++;
        differences = List.of();
    }

    public void check(ServerSettings settings) {
        if (!fingerprintDue.hasPassed()) {
            return;
        }
        fingerprintDue = Deadline.in(FINGERPRINT_EVERY, ticker);
        long begun;
        synchronized (this) {
            begun = version;
        }
        // A login that waits for a locked catalog would keep its connection slot.
        var found = CatalogGuard.<List<String>>ask(
                        sql,
                        connection -> Sql.values(connection, CatalogGuard.WITH_LOCKED_CATALOG)
                                        .isEmpty()
                                ? Sql.values(connection, FINGERPRINT)
                                : List.of())
                .toOptional()
                .orElse(List.of());
        if (found.isEmpty() || (found.equals(fingerprint) && begun == compared && !comparisonDue.hasPassed())) {
            return;
        }
        var deadline = Deadline.in(TIMEOUT, ticker);
        var objects = new Drift(connections, settings, List.of()).objects(deadline);
        fingerprint = found;
        compared = begun;
        comparisonDue = Deadline.in(COMPARE_EVERY, ticker);
        if (deadline.hasPassed()) {
            fingerprintDue = Deadline.in(AFTER_TIMEOUT, ticker);
        }
        synchronized (this) {
            if (begun == version) {
                differences = CatalogWork.abridged(objects, MAX_NAMED);
            }
        }
    }
}
