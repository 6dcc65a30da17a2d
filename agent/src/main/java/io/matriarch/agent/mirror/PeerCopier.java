package io.matriarch.agent.mirror;

import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies what this host lacks from one other member. It remembers what it has compared, so a round without changes
 * costs one listing.
 */
final class PeerCopier {

    private static final Logger LOG = LoggerFactory.getLogger(PeerCopier.class);
    private static final int DIRECTORIES_AT_ONCE = 16;
    private static final int ANY_DEPTH = 64;
    private static final String STAGING = "mirror/staging";

    /** Times of files are in whole seconds, so a directory that has changed within this time is compared again. */
    private static final Duration SETTLED = Duration.ofSeconds(2);

    /** By path, the state of both sides when they were last found equal. */
    private final Map<String, String> compared = new HashMap<>();

    /** Backups that pgBackRest has removed again, because what they depend on has expired. */
    private final Set<String> rejected = new HashSet<>();

    private boolean fits;

    /** A member whose files fit into this host's stanza, in its {@link LocalStanza#version}. */
    record Source(PeerCopier copier, Peer peer, Peer.Listing listing, String version) {}

    /** Empty if the peer has no stanza, or another. */
    Optional<Source> open(Peer peer, Peer.Listing listing, LocalStanza local, boolean leads) throws IOException {
        var yields = listing.isPrimary() && !leads;
        var info = listing.entries().get(StanzaDirectory.ARCHIVE_INFO) + " " + yields;
        if (!fits || !(info + local.version()).equals(compared.get(StanzaDirectory.ARCHIVE_INFO))) {
            compared.clear();
            fits = local.join(peer, listing, yields);
            compared.put(StanzaDirectory.ARCHIVE_INFO, info + local.version());
        }
        return fits ? Optional.of(new Source(this, peer, listing, local.version())) : Optional.empty();
    }

    /** Fetches the lines of the peer's {@link ExpiryRecord}, if they have changed. */
    void copyExpiries(Source source, StanzaDirectory stanza, ExpiryLines lines) throws IOException {
        var entry = source.listing().entries().get(ExpiryRecord.PATH);
        if (entry != null && !entry.toString().equals(compared.get(entry.path()))) {
            var copy = stanza.resolve("mirror/expiries");
            source.peer()
                    .fetch(
                            List.of(new Peer.Transfer(entry, copy)),
                            stanza.resolve("mirror/expiries.partial"),
                            stanza,
                            _ -> {});
            lines.add(Files.readAllLines(copy));
            Files.delete(copy);
            compared.put(entry.path(), entry.toString());
        }
    }

    interface ExpiryLines {
        void add(List<String> lines) throws IOException;
    }

    void copyWal(Source source, StanzaDirectory stanza, ExpiryRecord expired, Peer.Pace pace) throws IOException {
        var histories = new ArrayList<Peer.Transfer>();
        var changed = new ArrayList<Peer.Entry>();
        for (var id : matching(source.listing().in("archive"), StanzaDirectory.ARCHIVE_ID)) {
            for (var history : matching(source.listing().in(id.path()), StanzaDirectory.HISTORY)) {
                var own = stanza.resolve(history.path());
                // An empty history file stands for a skipped timeline.
                if ((!Files.exists(own) || Files.size(own) < history.bytes()) && !expired.hasHistory(history.path())) {
                    histories.add(new Peer.Transfer(history, own));
                }
            }
            for (var directory : matching(source.listing().in(id.path()), StanzaDirectory.WAL_DIRECTORY)) {
                if (!state(directory, stanza).equals(compared.get(directory.path()))) {
                    changed.add(directory);
                }
            }
        }
        fetchWal(source, histories, stanza, pace);
        for (var directories : changed.stream()
                .gather(Gatherers.windowFixed(DIRECTORIES_AT_ONCE))
                .toList()) {
            var listing = source.peer()
                    .list(directories.stream().map(Peer.Entry::path).toList(), 1);
            for (var directory : directories) {
                fetchWal(source, missingWal(directory.path(), listing, stanza, expired), stanza, pace);
                if (directory.modified().plus(SETTLED).isBefore(source.listing().at())) {
                    compared.put(directory.path(), state(directory, stanza));
                }
            }
        }
    }

    private static String state(Peer.Entry directory, StanzaDirectory stanza) throws IOException {
        return directory.modified() + " "
                + stanza.resolve(directory.path()).toFile().lastModified();
    }

    /** A segment that is here with another checksum or compression is not missing: pgBackRest refuses duplicates. */
    private static List<Peer.Transfer> missingWal(
            String directory, Peer.Listing listing, StanzaDirectory stanza, ExpiryRecord expired) throws IOException {
        var present = stanza.names(directory, StanzaDirectory.WAL_FILE).stream()
                .map(PeerCopier::withoutChecksum)
                .collect(Collectors.toSet());
        var missing = new ArrayList<Peer.Transfer>();
        for (var file : matching(listing.in(directory), StanzaDirectory.WAL_FILE)) {
            if (!present.contains(withoutChecksum(file.name())) && !expired.hasWal(directory, file.name())) {
                missing.add(new Peer.Transfer(file, stanza.resolve(file.path())));
            }
        }
        return missing;
    }

    private static String withoutChecksum(String name) {
        return name.replaceFirst("-.*", "");
    }

    private static void fetchWal(Source source, List<Peer.Transfer> files, StanzaDirectory stanza, Peer.Pace pace)
            throws IOException {
        source.peer().fetch(files, stanza.resolve("mirror/wal.partial"), stanza, pace);
        syncDirectories(files);
    }

    private static void syncDirectories(List<Peer.Transfer> files) throws IOException {
        for (var directory :
                files.stream().map(file -> file.target().getParent()).distinct().toList()) {
            ServerFiles.sync(Objects.requireNonNull(directory));
        }
    }

    /** Copies the newest full backup first, and each backup before those that depend on it. */
    void copyBackups(Source source, LocalStanza local, ExpiryRecord expired, Peer.Pace pace) throws IOException {
        var stanza = local.directory();
        var labels = matching(source.listing().in("backup"), StanzaDirectory.LABEL).stream()
                .map(Peer.Entry::name)
                .filter(label -> source.listing().entries().containsKey(manifestOf(label)))
                .filter(label -> !expired.hasBackup(label) && !rejected.contains(label))
                .sorted(Comparator.comparing((String label) -> label.replaceFirst("_.*", ""))
                        .reversed()
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
        for (var label : labels) {
            if (!stanza.has(manifestOf(label))) {
                local.add(label, stage(source.peer(), label, stanza, pace), source.version());
                if (stanza.has(manifestOf(label))) {
                    LOG.info("copied backup {} from {}", label, source.peer().instance());
                } else {
                    rejected.add(label);
                }
            }
        }
    }

    private static String manifestOf(String label) {
        return "backup/%s/%s".formatted(label, StanzaDirectory.MANIFEST);
    }

    /** Resumes with the files that an earlier attempt has left, from any member. */
    private static Path stage(Peer peer, String label, StanzaDirectory stanza, Peer.Pace pace) throws IOException {
        var staged = stanza.resolve(STAGING + "/" + label);
        var missing = new ArrayList<Peer.Transfer>();
        var top = "backup/" + label;
        var entries = peer.list(List.of(top), ANY_DEPTH).entries();
        var manifest = entries.remove(manifestOf(label));
        if (manifest == null) {
            throw new IOException("backup %s has expired during its copy".formatted(label));
        }
        for (var entry : entries.values()) {
            var target = stanza.resolve(STAGING + "/" + label + entry.path().substring(top.length()));
            if (!entry.isDirectory() && !(Files.exists(target) && Files.size(target) == entry.bytes())) {
                missing.add(new Peer.Transfer(entry, target));
            }
        }
        // The manifest comes last: if it can still be read then, no expiry has removed files from the listing.
        missing.add(new Peer.Transfer(manifest, staged.resolve(StanzaDirectory.MANIFEST)));
        stanza.requireSpace(
                missing.stream().mapToLong(file -> file.source().bytes()).sum());
        peer.fetch(missing, stanza.resolve("mirror/backup.partial"), stanza, pace);
        syncDirectories(missing);
        return staged;
    }

    static void discardStaged(StanzaDirectory stanza) throws IOException {
        stanza.files().deleteTree(stanza.resolve(STAGING));
        Files.deleteIfExists(stanza.resolve("mirror/backup.partial"));
    }

    private static List<Peer.Entry> matching(List<Peer.Entry> entries, Pattern name) {
        return entries.stream()
                .filter(entry -> name.matcher(entry.name()).matches())
                .toList();
    }
}
