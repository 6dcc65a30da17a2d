package io.matriarch.agent.mirror;

import io.matriarch.agent.backup.BackrestRepository;
import io.matriarch.agent.backup.Repositories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The changes to this host's stanza that pgBackRest has to know of. None is made during a backup or an expiry. */
record LocalStanza(
        StanzaDirectory directory, BackrestRepository repository, Repositories repositories, ReentrantLock lock) {

    private static final Logger LOG = LoggerFactory.getLogger(LocalStanza.class);

    /** While it exists, backup.info may not list the backups that are there. */
    private static final String UNLISTED = "mirror/unlisted";

    /** In this order. Without the last there is no stanza yet, so an interrupted copy is made again. */
    private static final List<String> INFO_FILES = List.of(
            "backup/backup.info.copy", "backup/backup.info", "archive/archive.info.copy", StanzaDirectory.ARCHIVE_INFO);

    private interface Change {
        void make() throws IOException;
    }

    /** pgBackRest rebuilds backup.info from the manifests, so the lists of two hosts need no merging. */
    private void change(Change change) throws IOException {
        if (!lock.tryLock()) {
            throw new IOException("a backup or an expiry is running");
        }
        try {
            directory.files().write(directory.resolve(UNLISTED), "");
            change.make();
            if (directory.has(StanzaDirectory.ARCHIVE_INFO)) {
                repository.listBackupsAgain(directory.files());
            }
            Files.delete(directory.resolve(UNLISTED));
        } finally {
            lock.unlock();
        }
    }

    void finishInterruptedChange() throws IOException {
        if (directory.has(UNLISTED)) {
            change(this::undoPuttingAside);
        }
    }

    /** Undoes an interrupted move in which only the backups have moved. */
    private void undoPuttingAside() throws IOException {
        var aside = nextFormer();
        if (directory.has("archive") && !directory.has("backup") && aside.has("backup")) {
            directory.files().rename(aside.resolve("backup"), directory.resolve("backup"));
            repositories.removeFormer(repository, aside.root());
        }
    }

    /** Changes when the stanza is replaced or upgraded. */
    String version() throws IOException {
        return directory.has(StanzaDirectory.ARCHIVE_INFO)
                ? HexFormat.of().formatHex(Files.readAllBytes(directory.resolve(StanzaDirectory.ARCHIVE_INFO)))
                : "";
    }

    /**
     * Whether the peer's files fit into this stanza. A standby first takes the primary's stanza, and puts its own aside if that is another.
     *
     * @param yields whether this host is a standby and the peer its primary
     */
    boolean join(Peer peer, Peer.Listing listing, boolean yields) throws IOException {
        if (!listing.entries().keySet().containsAll(INFO_FILES)) {
            return false;
        }
        var theirs = new StanzaDirectory(directory.resolve("mirror/info"), directory.cluster(), directory.files());
        var transfers = new ArrayList<Peer.Transfer>();
        for (var path : INFO_FILES) {
            transfers.add(
                    new Peer.Transfer(Objects.requireNonNull(listing.entries().get(path)), theirs.resolve(path)));
        }
        try {
            peer.fetch(transfers, directory.resolve("mirror/info.partial"), directory, _ -> {});
            var version = version();
            var other = lineageOf(theirs);
            var own = version.isEmpty() ? Optional.<StanzaIdentity>empty() : Optional.of(lineageOf(directory));
            if (own.isPresent() && (own.get().includes(other) || !yields)) {
                return own.get().includes(other);
            }
            change(() -> {
                requireVersion(version);
                if (own.isPresent() && !other.includes(own.get())) {
                    putAside();
                }
                for (var path : INFO_FILES) {
                    directory.create(
                            Objects.requireNonNull(directory.resolve(path).getParent()));
                    directory.files().rename(theirs.resolve(path), directory.resolve(path));
                }
            });
            return true;
        } finally {
            directory.files().deleteTree(theirs.root());
        }
    }

    private StanzaIdentity lineageOf(StanzaDirectory stanza) throws IOException {
        return StanzaIdentity.parse(repository.archiveInfoIn(stanza.root()));
    }

    private void requireVersion(String version) throws IOException {
        if (!version().equals(version)) {
            throw new IOException("the stanza has changed during the copy");
        }
    }

    /** Moves the stanza aside. It stays restorable, as a former repository. */
    private void putAside() throws IOException {
        var aside = nextFormer();
        repositories.addFormer(repository, aside.root());
        for (var part : List.of("backup", "archive")) {
            if (directory.has(part)) {
                directory.create(aside.root().resolve(part));
                directory.files().rename(directory.resolve(part), aside.resolve(part));
            }
        }
        LOG.info("the primary's repository has another history or key; this host's is kept in {}", aside.root());
    }

    private StanzaDirectory nextFormer() throws IOException {
        var number = 1;
        while (former(Integer.toString(number)).has("archive")) {
            number++;
        }
        return former(Integer.toString(number));
    }

    private StanzaDirectory former(String number) {
        return new StanzaDirectory(
                directory
                        .root()
                        .resolve("former")
                        .resolve(directory.cluster().value())
                        .resolve(number),
                directory.cluster(),
                directory.files());
    }

    /** @param version of the stanza when the copy began */
    void add(String label, Path copy, String version) throws IOException {
        change(() -> {
            requireVersion(version);
            // What an interrupted deletion has left.
            directory.files().deleteTree(directory.resolve("backup/" + label));
            directory.files().rename(copy, directory.resolve("backup/" + label));
        });
    }

    /** Deletes what the record names, and the former repositories whose backups are all older than that. */
    void expire(ExpiryRecord record) throws IOException {
        var labels = directory.names("backup", StanzaDirectory.LABEL).stream()
                .filter(record::hasBackup)
                .toList();
        var trash = directory.resolve("mirror/expired");
        directory.files().deleteTree(trash);
        if (!labels.isEmpty()) {
            directory.create(trash);
            change(() -> {
                for (var label : labels.reversed()) {
                    directory.files().rename(directory.resolve("backup/" + label), trash.resolve(label));
                }
            });
            directory.files().deleteTree(trash);
            LOG.info("deleted the expired backups {} from the mirror", labels);
        }
        record.deleteWal(directory);
        for (var number : directory.names("former", Pattern.compile("\\d+"))) {
            var aside = former(number);
            var newest = aside.names("backup", StanzaDirectory.LABEL).stream()
                    .map(label -> label.replaceFirst(".*_", ""))
                    .max(Comparator.naturalOrder());
            if (record.isPast(newest.orElse(""))) {
                repositories.removeFormer(repository, aside.root());
                directory.files().deleteTree(aside.root());
                LOG.info("deleted {}, whose backups are older than an expired one", aside.root());
            }
        }
    }
}
