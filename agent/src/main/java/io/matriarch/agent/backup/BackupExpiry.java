package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.backup.SystemArchive;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what is past its retention: only in a stanza that this cluster owns, only after a sound backup, and not while a backup is being restored. */
public final class BackupExpiry {

    private static final Logger LOG = LoggerFactory.getLogger(BackupExpiry.class);

    /** The orchestrator repeats a hold; this covers its restart. */
    private static final Duration HOLD = Duration.ofMinutes(30);

    /** pgBackRest reads the clock a little later than the agent. */
    private static final Duration UNTIL_EXPIRY = Duration.ofMinutes(10);

    /** Reads the repository again, because it can be taken over during a backup or a hold. */
    public interface OwnerCheck {
        boolean stillOwns() throws IOException;
    }

    /** One call of pgBackRest's {@code expire}. */
    public interface Run {
        void run() throws IOException;
    }

    /** Runs an expiry, and records what it has deleted. */
    public interface Recorder {
        void record(BackrestRepository repository, Run expiry) throws IOException;
    }

    private record Due(
            List<String> command,
            BackupSpec declared,
            OwnerCheck check,
            Retention retention,
            List<Retention.Stored> backups) {

        boolean keepsASoundStart(Instant now) {
            return !retention.wouldRestOnDamaged(backups, now)
                    && !retention.wouldRestOnDamaged(backups, now.plus(UNTIL_EXPIRY));
        }
    }

    private final Ticker ticker;
    private final InstantSource clock;
    private final ReentrantLock lock;
    private final Recorder recorder;
    private final Map<BackrestRepository, Due> due = new ConcurrentHashMap<>();

    private volatile Deadline held;
    private volatile boolean running;
    private volatile Optional<String> failure = Optional.empty();

    /** @param lock held during each backup and each expiry */
    public BackupExpiry(Ticker ticker, InstantSource clock, ReentrantLock lock, Recorder recorder) {
        this.recorder = recorder;
        this.ticker = ticker;
        this.clock = clock;
        this.lock = lock;
        held = Deadline.in(Duration.ZERO, ticker);
    }

    public void hold(boolean holds) {
        held = Deadline.in(holds ? HOLD : Duration.ZERO, ticker);
    }

    public boolean isHeld() {
        return !held.hasPassed();
    }

    /** Once this is false after a hold, nothing expires any more. */
    public boolean isRunning() {
        return running;
    }

    public Optional<String> failure() {
        return failure;
    }

    /** Runs a backup, which calls {@link #allow} for each repository that has got a sound one; then the expiry. */
    public Outcome after(Supplier<Outcome> backup) {
        try {
            lock.lockInterruptibly();
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
            return new Outcome.Failed("cancelled");
        }
        try {
            due.clear();
            var outcome = backup.get();
            expire();
            return outcome;
        } finally {
            lock.unlock();
        }
    }

    /** pgBackRest counts a damaged or offline full backup towards the retention, so a count is raised by those, and a time waits until the newest and the oldest that stay are sound. */
    public void allow(BackrestRepository repository, Stanza stanza, BackupSpec declared, OwnerCheck check) {
        var retention = Retention.of(BackrestOptions.repository(declared, repository.number()));
        var backups = stanza.backups()
                .map(stored -> new Retention.Stored(
                        stored.backup().label(), stored.backup().endedAt(), !stored.sound()))
                .toList();
        var damaged = (long) stanza.unsoundFull();
        if (!BackrestOptions.expires(declared) || retention.awaitsSoundFull(backups) || followsAnotherSystem(stanza)) {
            return;
        }
        var raised = Math.min(Retention.UNLIMITED, retention.full() + damaged);
        due.put(
                repository,
                new Due(
                        retention.byDays() || damaged == 0
                                ? List.of("expire")
                                : List.of("--repo1-retention-full=" + raised, "expire"),
                        declared,
                        check,
                        retention,
                        backups));
    }

    /** pgBackRest begins another archive for each upgrade and each rollback, and would count their backups like any others. */
    private static boolean followsAnotherSystem(Stanza stanza) {
        var own = stanza.current().map(Stanza.Archive::backups).orElse(List.of());
        return stanza.backups().count() > own.size()
                && own.stream()
                                .filter(stored -> isFull(stored) && stored.sound())
                                .count()
                        <= Retention.FIRST_FULL_BACKUPS;
    }

    private static boolean isFull(SystemArchive.StoredBackup stored) {
        return stored.backup().type() == BackupType.FULL;
    }

    /** Catches up after a hold, without blocking. What was allowed under another declaration waits for the next backup. */
    public void resume(List<BackrestRepository> owned, BackupSpec declared) {
        due.keySet().retainAll(owned);
        due.values().removeIf(expiry -> !expiry.declared().equals(declared));
        if (!due.isEmpty() && held.hasPassed()) {
            Thread.ofVirtual().name("expire").start(() -> {
                if (lock.tryLock()) {
                    try {
                        expire();
                    } finally {
                        lock.unlock();
                    }
                }
            });
        }
    }

    private void expire() {
        running = true;
        for (var command : List.copyOf(due.entrySet())) {
            var repository = command.getKey();
            if (held.hasPassed()) {
                try {
                    // After a hold, other backups are past the limit than when the expiry was allowed.
                    if (!command.getValue().keepsASoundStart(clock.instant())) {
                        LOG.warn(
                                "no backup in {} expires, because the oldest full backup that would stay is damaged",
                                repository.name());
                    } else if (command.getValue().check().stillOwns()) {
                        recorder.record(
                                repository,
                                () -> repository.run(command.getValue().command()));
                    }
                    due.remove(repository);
                } catch (IOException e) {
                    failure = Optional.of(
                            "old backups in %s do not expire: %s".formatted(repository.name(), e.getMessage()));
                    LOG.warn("{}", failure.orElseThrow());
                }
            }
        }
        failure = failure.filter(_ -> !due.isEmpty());
        running = false;
    }
}
