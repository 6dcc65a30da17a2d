package io.matriarch.agent.logical;

import io.matriarch.etcd.runtime.Deadline;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether the last comparison still holds. A new timeline of the source voids it, and so does DDL on the target or a write there that
 * the subscription did not make. A temporary slot shows such writes. It ends with its session, so a restart or a failover of the target
 * voids the comparison too.
 */
final class ValidComparison implements AutoCloseable {

    private record Basis(Session watcher, String slot, String sourceHistory, List<String> targetCatalog) {}

    private final Publication publication;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Basis basis;
    private volatile boolean hasPassed;

    ValidComparison(Publication publication) {
        this.publication = publication;
    }

    /** Before the first row is read. The slot waits for the transactions that run on the target's server. */
    void begin(Session source, Session.Opener admin) throws IOException {
        close();
        var watcher = admin.open();
        try {
            var slot = watcher.value(
                    "SELECT slot_name FROM pg_create_logical_replication_slot('matriarch_writes_' || pg_backend_pid(), 'test_decoding', true)");
            var begun = new Basis(watcher, slot, history(source), publication.catalog(watcher));
            lock.lock();
            try {
                basis = begun;
            } finally {
                lock.unlock();
            }
        } catch (IOException failed) {
            watcher.close();
            throw new IOException("cannot watch the target for other writers: " + failed.getMessage(), failed);
        }
    }

    void passed() {
        hasPassed = true;
    }

    boolean hasPassed() {
        return hasPassed;
    }

    /** Why it does not hold, or no longer. */
    Optional<String> flaw(Session source) throws IOException {
        return flaw(history(source)::equals);
    }

    /** Keeps the slot from retaining WAL, also while the source is unreachable. */
    void watchTarget() {
        var _ = flaw(_ -> true);
    }

    private Optional<String> flaw(Predicate<String> isSameSource) {
        lock.lock();
        try {
            if (basis == null) {
                return Optional.of("there is no valid comparison");
            }
            var flaw = isSameSource.test(basis.sourceHistory())
                    ? ofTarget(basis)
                    : Optional.of("the source has a new timeline, or a table was rewritten there");
            flaw.ifPresent(_ -> close());
            return flaw;
        } finally {
            lock.unlock();
        }
    }

    private Optional<String> ofTarget(Basis known) {
        try {
            var watcher = known.watcher();
            watcher.flush();
            var written = watcher.value("""
                    SELECT min(substring(data FROM '^table ([^:]*):')) FROM pg_logical_slot_get_changes('%s', NULL, NULL, 'only-local', '1', 'skip-empty-xacts', '1')""".formatted(known.slot()));
            if (!written.isEmpty()) {
                return Optional.of("a client has written to %s at the target".formatted(written));
            }
            var isSame = publication.catalog(watcher).equals(known.targetCatalog());
            return isSame ? Optional.empty() : Optional.of("DDL has changed the target");
        } catch (IOException failed) {
            return Optional.of("the watch for other writers has ended: " + failed.getMessage());
        }
    }

    /** Commits in the session that has seen all since the comparison began, and waits for the synchronous standbys. */
    void confirm(Session source, Deadline deadline) throws IOException {
        var history = history(source);
        var known = basis;
        if (!hasPassed || known == null || !history.equals(known.sourceHistory())) {
            throw new IOException("the comparison is no longer valid");
        }
        lock.lock();
        try {
            known.watcher().until(deadline).execute(Link.SYNCHRONOUS_COMMIT);
        } finally {
            known.watcher().within(Session.USUAL);
            lock.unlock();
        }
    }

    /** ALTER COLUMN ... USING can change every value, unreplicated, and leave no trace but a new version of the column's row. */
    private static String history(Session source) throws IOException {
        return source.value("""
                SELECT left(pg_walfile_name(pg_current_wal_flush_lsn()), 8) || ' ' || coalesce(sum(xmin::text::bigint), 0)
                FROM pg_attribute WHERE attnum > 0 AND attrelid IN (SELECT prrelid FROM pg_publication_rel)""");
    }

    @Override
    public void close() {
        lock.lock();
        try {
            hasPassed = false;
            if (basis != null) {
                basis.watcher().close();
                basis = null;
            }
        } finally {
            lock.unlock();
        }
    }
}
