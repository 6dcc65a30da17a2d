package io.matriarch.agent.mirror;

import io.matriarch.agent.backup.BackrestRepository;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.disk.DiskLimits;
import io.matriarch.protocol.id.InstanceId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The mirror of one repository. Only {@link #status} is for other threads. */
final class MirrorSession implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MirrorSession.class);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    /** Two rounds and a half. A mirror that was complete within this time is reported without its age, so that its report does not change. */
    private static final Duration CURRENT = Duration.ofSeconds(75);

    /** The time for a new primary to archive the WAL that it has retained as a standby. */
    private static final Duration AFTER_PROMOTION = Duration.ofMinutes(5);

    /** This file's modification time is when the mirror last had all that the primary had. */
    private static final String COMPLETE = "mirror/complete";

    /** Copies the WAL of all members. */
    interface WalRound {
        void run(Mirror.Request request) throws IOException;
    }

    /** Runs the round if one is due. */
    interface Schedule {
        void ifDue(WalRound round) throws IOException;
    }

    private final MirrorHost host;
    private final LocalStanza local;
    private final StanzaDirectory stanza;
    private final Map<InstanceId, PeerCopier> copiers = new HashMap<>();
    private final Sql sql;

    /**
     * A file that names the directory once another member was seen to use it. The directory then counts as shared even
     * while that member is down or the volume is not mounted.
     */
    private final Path sharedMark;

    private volatile Mirror.Request request;
    private List<PeerCopier.Source> sources = List.of();
    private Optional<Instant> walCompleteAt = Optional.empty();
    private Optional<Instant> ledSince = Optional.empty();
    private String appliedExpiries = "";
    private volatile Optional<Instant> completeAt;
    private volatile Optional<String> trouble = Optional.empty();
    private volatile boolean isShared;

    MirrorSession(MirrorHost host, BackrestRepository repository, Mirror.Request first) throws IOException {
        this.host = host;
        request = first;
        stanza = host.stanzaOf(repository).orElseThrow(() -> new IOException(repository.name() + " is no directory"));
        local = new LocalStanza(stanza, repository, host.repositories(), host.lock());
        sql = new Sql(() -> Sql.Target.superuser(host.home(), request.settings()), host.ticker());
        sharedMark = Path.of(repository.configuration() + ".shared");
        isShared = wasShared();
        completeAt = stanza.has(COMPLETE)
                ? Optional.of(
                        Files.getLastModifiedTime(stanza.resolve(COMPLETE)).toInstant())
                : Optional.empty();
    }

    BackrestRepository repository() {
        return local.repository();
    }

    ArchiveReport.Mirror status() {
        var at = completeAt;
        if (isShared) {
            return new ArchiveReport.Mirror(ArchiveReport.Mirror.State.SHARED, Optional.empty(), Optional.empty());
        }
        return at.filter(time -> time.plus(CURRENT).isAfter(host.clock().instant()))
                        .isPresent()
                ? new ArchiveReport.Mirror(ArchiveReport.Mirror.State.CURRENT, Optional.empty(), Optional.empty())
                : new ArchiveReport.Mirror(ArchiveReport.Mirror.State.BEHIND, at, trouble);
    }

    /** One round: the WAL of every member, then their backups, then the expiry. */
    void copy(Schedule schedule) throws IOException {
        var problems = new ArrayList<IOException>();
        schedule.ifDue(next -> copyWal(next, problems));
        var began = walCompleteAt;
        for (var source : sources) {
            attempt(
                    source,
                    problems,
                    () -> source.copier().copyBackups(source, local, ExpiryRecord.of(stanza), paced(schedule)));
        }
        var isFull = problems.stream().anyMatch(StanzaDirectory.Full.class::isInstance);
        var isComplete = began.isPresent() && problems.isEmpty();
        try {
            // The backups that replace the expired ones come first, unless they need the space.
            if (isFull || isComplete) {
                PeerCopier.discardStaged(stanza);
                expire();
            }
            if (isComplete) {
                stanza.files().touch(stanza.resolve(COMPLETE));
                Files.setLastModifiedTime(stanza.resolve(COMPLETE), FileTime.from(began.get()));
                completeAt = began;
            }
        } catch (IOException e) {
            problems.add(e);
        }
        report(problems);
    }

    void report(List<? extends Exception> problems) {
        var before = trouble;
        trouble = problems.stream()
                .findFirst()
                .map(problem ->
                        problem instanceof IOException known ? ServerFiles.describe(known) : problem.toString());
        if (trouble.isPresent() && !trouble.equals(before)) {
            LOG.info("the mirror of the backups is behind: {}", trouble.get());
        }
    }

    /** A backup is copied for half of the time, which leaves disks and network to replication. WAL goes on meanwhile. */
    private Peer.Pace paced(Schedule schedule) {
        var resumed = new AtomicLong(host.ticker().nanos());
        return bytes -> {
            LockSupport.parkNanos(Math.min(host.ticker().nanos() - resumed.get(), QUERY_TIMEOUT.toNanos()));
            schedule.ifDue(next -> {
                var problems = new ArrayList<IOException>();
                copyWal(next, problems);
                report(problems);
            });
            stanza.requireSpace(2 * bytes);
            resumed.set(host.ticker().nanos());
        };
    }

    private interface Step {
        void run() throws IOException;
    }

    /** What another standby cannot give comes from the primary, so its failure is no problem of this mirror. */
    private static void attempt(PeerCopier.Source source, List<IOException> problems, Step step) {
        try {
            step.run();
        } catch (IOException e) {
            LOG.debug("cannot copy from {}: {}", source.peer().instance(), e.toString());
            if (source.listing().isPrimary() || e instanceof StanzaDirectory.Full) {
                problems.add(e);
            }
        }
    }

    private void copyWal(Mirror.Request next, List<IOException> problems) {
        request = next;
        sources = List.of();
        walCompleteAt = Optional.empty();
        var began = host.clock().instant();
        try {
            var probe = SharingProbe.place(stanza, next.settings().instance());
            serve();
            sources = open(probe, problems);
            for (var source : sources) {
                attempt(source, problems, () -> {
                    source.copier()
                            .copyExpiries(
                                    source,
                                    stanza,
                                    lines -> host.updateExpiries(stanza, record -> record.addLines(lines)));
                    source.copier()
                            .copyWal(source, stanza, ExpiryRecord.of(stanza), bytes -> stanza.requireSpace(2 * bytes));
                });
            }
            walCompleteAt = Optional.of(began).filter(_ -> !isShared && problems.isEmpty());
            keepWal(problems.stream().noneMatch(StanzaDirectory.Full.class::isInstance));
        } catch (IOException e) {
            problems.add(e);
            keepWal(!(e instanceof StanzaDirectory.Full));
        }
    }

    /** The data directory is left alone while no server runs on it: it may be about to be replaced. */
    private void serve() throws IOException {
        var settings = request.settings();
        var isPrimary = request.leads();
        Sql.Query<Boolean> question = connection -> isPrimary
                && RepositoryFunctions.create(
                        connection, settings.cluster().databaseSettings().replicationRole());
        var answer = sql.ask(QUERY_TIMEOUT, question);
        // The first question after a restart of the server only finds the connection closed.
        if (!(answer instanceof Sql.Answer.Value<Boolean>)) {
            answer = sql.ask(QUERY_TIMEOUT, question);
        }
        if (answer instanceof Sql.Answer.Rejected<Boolean>) {
            LOG.warn("cannot create the functions by which members read the backups: {}", answer.problem());
        }
        if (answer instanceof Sql.Answer.Value<Boolean>) {
            RepositoryFunctions.serve(host.home(), stanza.files(), settings.instance(), stanza.root());
        }
    }

    /** The standbys come first, which spares the primary. */
    private List<PeerCopier.Source> open(SharingProbe probe, List<IOException> problems) throws IOException {
        var peers = host.peers(request.settings(), stanza);
        var listings = new LinkedHashMap<Peer, Peer.Listing>();
        var failures = new ArrayList<String>();
        for (var answer : peers.stream()
                .gather(Gatherers.mapConcurrent(peers.size(), Overview::of))
                .toList()) {
            answer.listing().ifPresent(listing -> listings.put(answer.peer(), listing));
            answer.failure().ifPresent(failures::add);
        }
        if (isShared(probe, listings, failures.isEmpty())) {
            return List.of();
        }
        if (!request.leads() && listings.values().stream().noneMatch(Peer.Listing::isPrimary)) {
            problems.add(new IOException(failures.isEmpty() ? "there is no primary" : String.join("; ", failures)));
        }
        try {
            local.finishInterruptedChange();
        } catch (IOException e) {
            problems.add(e);
        }
        var opened = new ArrayList<PeerCopier.Source>();
        for (var peer : listings.entrySet().stream()
                .sorted(Comparator.comparing(one -> !one.getValue().isPrimary()))
                .toList()) {
            var copier = copiers.computeIfAbsent(peer.getKey().instance(), _ -> new PeerCopier());
            try {
                copier.open(peer.getKey(), peer.getValue(), local, request.leads())
                        .ifPresentOrElse(opened::addFirst, () -> {
                            if (peer.getValue().isPrimary()) {
                                problems.add(new IOException(peer.getKey().instance() + " has no repository yet"));
                            }
                        });
            } catch (IOException e) {
                if (peer.getValue().isPrimary()) {
                    problems.add(e);
                }
            }
        }
        return List.copyOf(opened);
    }

    private record Overview(Peer peer, Optional<Peer.Listing> listing, Optional<String> failure) {

        static Overview of(Peer peer) {
            try {
                var listing = peer.list(List.of("archive", "backup", "mirror"), 2);
                return SharingProbe.of(peer.instance(), listing).isPresent()
                        ? new Overview(peer, Optional.of(listing), Optional.empty())
                        : new Overview(
                                peer,
                                Optional.empty(),
                                Optional.of(peer.instance() + " does not serve its repository"));
            } catch (IOException e) {
                return new Overview(peer, Optional.empty(), Optional.of(ServerFiles.describe(e)));
            }
        }
    }

    private boolean isShared(SharingProbe probe, Map<Peer, Peer.Listing> listings, boolean haveAllAnswered)
            throws IOException {
        var isSeen = false;
        for (var peer : listings.entrySet()) {
            isSeen |= probe.isSharedWith(
                    peer.getKey().instance(),
                    peer.getValue(),
                    stanza,
                    host.clock().instant());
        }
        if (isSeen) {
            stanza.files().update(sharedMark, stanza.root().toString());
        }
        isShared = isSeen;
        if (!isSeen && wasShared()) {
            isShared = !haveAllAnswered;
            throw new IOException(
                    "%s was shared with another member, and is no longer; mount it, or delete %s to have it mirrored"
                            .formatted(stanza.root(), sharedMark));
        }
        return isSeen;
    }

    private boolean wasShared() throws IOException {
        return Files.exists(sharedMark)
                && Files.readString(sharedMark).equals(stanza.root().toString());
    }

    private void expire() throws IOException {
        var record = ExpiryRecord.of(stanza);
        if (!isShared && !host.holdsExpiry().getAsBoolean() && !record.text().equals(appliedExpiries)) {
            local.expire(record);
            appliedExpiries = record.text();
        }
    }

    private void keepWal(boolean hasSpace) {
        var now = host.clock().instant();
        ledSince = request.leads() ? ledSince.or(() -> Optional.of(now)) : Optional.empty();
        var isTight = DiskSpace.at(host.home().data().resolve("pg_wal"))
                .filter(disk -> disk.freeBytes() < new DiskLimits(disk.totalBytes()).takeOver())
                .isPresent();
        if (isShared
                || !hasSpace
                || isTight
                || ledSince.filter(since -> since.plus(AFTER_PROMOTION).isBefore(now))
                        .isPresent()) {
            sql.abortConnection();
            return;
        }
        try {
            var mirrored = walCompleteAt.isPresent() ? stanza.newestWal() : Optional.<String>empty();
            if (sql.ask(QUERY_TIMEOUT, connection -> MirrorSlot.after(connection, mirrored))
                    instanceof Sql.Answer.Rejected<?>(var _, var why)) {
                LOG.warn("cannot keep the WAL that the mirror lacks: {}", why);
                sql.abortConnection();
            }
        } catch (IOException e) {
            LOG.warn("cannot list the mirror's WAL: {}", e.toString());
        }
    }

    @Override
    public void close() {
        sql.close();
        try {
            RepositoryFunctions.stopServing(host.home());
        } catch (IOException e) {
            LOG.warn("cannot stop serving the repository: {}", e.toString());
        }
    }
}
