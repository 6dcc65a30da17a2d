package io.matriarch.agent.mirror;

import io.matriarch.agent.backup.BackrestRepository;
import io.matriarch.agent.backup.BackupExpiry;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.member.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this host's repository equal to the union of the promotable members' ones, less what has expired on record. It works on a thread of its own, and
 * nothing waits for it without a limit.
 */
public final class Mirror {

    private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);

    /**
     * The agent checks its repositories every 30 s. If it has not done so for this long, backups have been turned off.
     */
    private static final Duration ABANDONED = Duration.ofMinutes(11);

    private final MirrorHost host;
    private final Object step = new Object();

    /** All guarded by {@link #step}. */
    private long requested;

    private long answered;
    private boolean runs;
    private Optional<Request> request = Optional.empty();

    private volatile Optional<MirrorSession> session = Optional.empty();

    /** @param leads whether this host's server accepts writes */
    record Request(ServerSettings settings, boolean leads, int repository) {}

    public Mirror(MirrorHost host) {
        this.host = host;
    }

    /** Begins a round, or ends the mirror where the settings have none. Does not block. */
    public void follow(ServerSettings settings, boolean leads) {
        var number = settings.cluster()
                .sidecars()
                .backups()
                .flatMap(BackrestOptions::mirrored)
                .filter(_ -> settings.cluster().databaseSettings().upstream().isEmpty())
                .filter(_ -> settings.members().stream()
                                .filter(Member::mayBePromoted)
                                .count()
                        > 1)
                .filter(_ -> Member.of(settings.instance(), settings.members())
                        .filter(Member::mayBePromoted)
                        .isPresent());
        synchronized (step) {
            request = number.map(repository -> new Request(settings, leads, repository));
            if (request.isPresent() && !runs) {
                runs = true;
                // It waits for disks, so it must not take a carrier of the virtual threads.
                Thread.ofPlatform().daemon().name("mirror").start(this::run);
            }
            requested++;
            step.notifyAll();
        }
    }

    /** Waits at most {@code limit} until the WAL that other members have now is copied, or has failed to be. */
    public void catchUp(Duration limit) {
        var deadline = Deadline.in(limit, host.ticker());
        synchronized (step) {
            var own = ++requested;
            step.notifyAll();
            try {
                while (runs && answered < own && !deadline.hasPassed()) {
                    step.wait(deadline.leftOrAtLeast(Duration.ofMillis(1)).toMillis());
                }
            } catch (InterruptedException cancelled) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Empty unless this host has a mirror. */
    public Optional<ArchiveReport.Mirror> status() {
        return session.map(MirrorSession::status);
    }

    /** Runs an expiry of the primary's, and records what it has deleted for the mirrors. */
    public void record(BackrestRepository repository, BackupExpiry.Run expiry) throws IOException {
        var stanza = host.stanzaOf(repository);
        // Also while no mirror runs: a member that has had one may get it back.
        if (stanza.isEmpty() || !stanza.get().has("mirror")) {
            expiry.run();
            return;
        }
        var before = ExpiryRecord.Contents.of(stanza.get(), repository.info().labels());
        expiry.run();
        host.updateExpiries(stanza.get(), record -> record.addExpired(before, stanza.get()));
    }

    private void run() {
        try {
            for (var next = await(); next.isPresent(); next = await()) {
                round(next.get());
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        } finally {
            end();
            synchronized (step) {
                runs = false;
                step.notifyAll();
            }
        }
    }

    private Optional<Request> await() throws InterruptedException {
        var deadline = Deadline.in(ABANDONED, host.ticker());
        synchronized (step) {
            while (requested == answered && !deadline.hasPassed()) {
                step.wait(deadline.leftOrAtLeast(Duration.ofMillis(1)).toMillis());
            }
            return request.filter(_ -> requested != answered);
        }
    }

    private void round(Request asked) {
        try {
            var repository = host
                    .repositories()
                    .declared(asked.settings().instance().cluster())
                    .stream()
                    .filter(one -> one.number() == asked.repository()
                            && host.ownership().mayPush(one))
                    .findFirst();
            if (!repository.equals(session.map(MirrorSession::repository))) {
                end();
                if (repository.isPresent()) {
                    session = Optional.of(new MirrorSession(host, repository.get(), asked));
                }
            }
            if (session.isPresent()) {
                session.get().copy(this::serve);
                return;
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("cannot mirror the backup repository: {}", e.toString());
            session.ifPresent(running -> running.report(List.of(e)));
        }
        synchronized (step) {
            answered = requested;
            step.notifyAll();
        }
    }

    /** Copies WAL if that has been asked for since it was last done. A long copy of a backup calls this between its batches. */
    private void serve(MirrorSession.WalRound wal) throws IOException {
        long number;
        Optional<Request> asked;
        synchronized (step) {
            if (requested == answered) {
                return;
            }
            number = requested;
            asked = request;
        }
        try {
            wal.run(asked.orElseThrow(() -> new IOException("the mirror has been turned off")));
        } finally {
            synchronized (step) {
                answered = asked.isPresent() ? number : answered;
                step.notifyAll();
            }
        }
    }

    private void end() {
        session.ifPresent(MirrorSession::close);
        session = Optional.empty();
    }
}
