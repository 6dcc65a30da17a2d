package io.matriarch.agent.postgres;

import io.matriarch.protocol.id.OperationId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The directories of one major upgrade, beside the data directory so that hard links work. The data directory is renamed to {@link #old} before
 * anything else, and {@link #fresh} takes its name last, so the agent never finds a half-made one. Each method can be repeated after a crash.
 */
final class UpgradeDirectories {

    static final String INFIX = ".upgrade-";

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    /** Top-level files that belong to one data directory or one run of its server. */
    private static final Pattern NOT_CARRIED_OVER =
            Pattern.compile("PG_VERSION|postmaster\\..*|backup_.*|tablespace_map.*|current_logfiles|core(\\..*)?");

    private final Path data;
    private final OperationId upgrade;
    private final ServerFiles files;
    private final Waiting waiting;

    UpgradeDirectories(Path data, OperationId upgrade, ServerFiles files, Waiting waiting) {
        this.data = data;
        this.upgrade = upgrade;
        this.files = files;
        this.waiting = waiting;
    }

    Path data() {
        return data;
    }

    Path old() {
        return sibling("old");
    }

    /** The name that pg_upgrade gives the old pg_control just before it links. */
    Path disabledControlFile() {
        return old().resolve("global/pg_control.old");
    }

    Path fresh() {
        return sibling("new");
    }

    /** The scratch server of the rehearsal. */
    Path scratch() {
        return sibling("scratch");
    }

    /** The working directory of all programs. */
    Path work() {
        return sibling("work");
    }

    Path archive() {
        return work().resolve("new-files.zip");
    }

    private Path sibling(String what) {
        return data.resolveSibling(data.getFileName() + INFIX + what + "-" + upgrade);
    }

    /** Empty where there is no data directory. */
    static Optional<Integer> version(Path directory) throws IOException {
        var file = directory.resolve("PG_VERSION");
        var text = Files.exists(file) ? Files.readString(file).strip() : "";
        return text.matches("\\d{1,3}") ? Optional.of(Integer.parseInt(text)) : Optional.empty();
    }

    boolean hasVersion(int major) throws IOException {
        return version(data).equals(Optional.of(major));
    }

    /** Programs of an agent that was killed, and the servers that they have started. */
    void endPrograms() throws IOException {
        for (var directory : List.of(work(), old(), fresh(), scratch())) {
            if (Files.exists(directory) && !new Processes(directory, waiting).killAll(KILL_TIMEOUT)) {
                throw new IOException("processes are still running in " + directory);
            }
        }
    }

    void requireStopped() throws IOException {
        var left = new Processes(data, waiting).all();
        if (!left.isEmpty()) {
            throw new IOException("processes are still running in the data directory: " + left);
        }
    }

    /** A leftover fork or segment would become part of the relation that is linked beside it. */
    void requireNoTablespaceFilesOf(int major) throws IOException {
        for (var link : Tablespaces.links(data).keySet()) {
            var left = ServerFiles.siblings(link.resolve("PG_" + major), "_");
            if (!left.isEmpty()) {
                throw new IOException("%s already exists; move it out of the tablespace"
                        .formatted(left.getFirst().toRealPath()));
            }
        }
    }

    void retireData() throws IOException {
        files.rename(data, old());
        Files.deleteIfExists(old().resolve("postmaster.pid"));
    }

    /** Configuration, certificates, logs and whatever else is kept in the data directory beside PostgreSQL's own files. */
    void carryOverFiles() throws IOException {
        try (var entries = Files.list(old())) {
            for (var entry : entries.toList()) {
                var name = entry.getFileName().toString();
                if (Files.isRegularFile(entry)
                        && !NOT_CARRIED_OVER.matcher(name).matches()) {
                    Files.deleteIfExists(fresh().resolve(name));
                    files.copy(entry, fresh().resolve(name));
                } else if (Files.isDirectory(entry) && !Files.exists(fresh().resolve(name))) {
                    linkTree(entry, fresh().resolve(name));
                }
            }
        }
    }

    /** With hard links, because clients wait and a log directory may be large. */
    private void linkTree(Path from, Path to) throws IOException {
        try (var tree = Files.walk(from)) {
            for (var entry : tree.toList()) {
                var copy = to.resolve(from.relativize(entry));
                if (Files.isSymbolicLink(entry)) {
                    Files.createSymbolicLink(copy, Files.readSymbolicLink(entry));
                } else if (Files.isDirectory(entry)) {
                    files.directory(copy);
                } else {
                    Files.createLink(copy, entry);
                }
            }
        }
    }

    void install() throws IOException {
        files.rename(fresh(), data);
    }

    /** Only as long as no server has been started on the new data directory: it shares its relation files with the old one. */
    void restoreOld() throws IOException {
        if (Files.exists(old()) && Files.exists(data)) {
            delete(fresh());
            files.rename(data, fresh());
        }
        if (Files.exists(old())) {
            var disabled = disabledControlFile();
            if (Files.exists(disabled)) {
                files.rename(disabled, old().resolve("global/pg_control"));
            }
            files.rename(old(), data);
        }
        delete(fresh());
    }

    /** The upgraded data have writes that the fallback lacks, so they are kept. Returns where. */
    Path setAside(int upgradedTo) throws IOException {
        var kept = sibling("rolled-back");
        if (hasVersion(upgradedTo)) {
            files.rename(data, kept);
        }
        if (Files.exists(kept)) {
            delete(old());
        } else {
            restoreOld();
        }
        return kept;
    }

    /** Under the name that is deleted once the clone streams. */
    void discardData() throws IOException {
        files.rename(data, data.resolveSibling(data.getFileName() + DataReplacement.REPLACED + upgrade));
    }

    void delete(Path directory) throws IOException {
        new DataReplacement(data, files).delete(directory);
    }
}
