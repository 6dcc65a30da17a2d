package io.matriarch.agent.upgrade;

import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.directory.DataReplacement;
import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.ServerProcesses;
import io.matriarch.agent.system.Waiting;
import io.matriarch.protocol.id.OperationId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The directories of one major upgrade, beside the data directory so that hard links work. The data directory is renamed to {@link #old} before
 * anything else, and {@link #fresh} takes its name last, so the agent never finds a half-made one. Each method can be repeated after a crash.
 */
public final class UpgradeDirectories {

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);

    /** Top-level files that belong to one data directory or one run of its server. */
    private static final Pattern NOT_CARRIED_OVER =
            Pattern.compile("PG_VERSION|postmaster\\..*|backup_.*|tablespace_map.*|current_logfiles|core(\\..*)?|"
                    + Pattern.quote(UpgradeSettings.FILE));

    private final Path data;
    private final OperationId upgrade;
    private final ServerFiles files;
    private final Waiting waiting;

    public UpgradeDirectories(Path data, OperationId upgrade, ServerFiles files, Waiting waiting) {
        this.data = data;
        this.upgrade = upgrade;
        this.files = files;
        this.waiting = waiting;
    }

    Path data() {
        return data;
    }

    public Path old() {
        return sibling("old");
    }

    /** The name that pg_upgrade gives the old pg_control just before it links. */
    public Path disabledControlFile() {
        return old().resolve("global/pg_control.old");
    }

    public Path fresh() {
        return sibling("new");
    }

    /** The scratch server of the rehearsal. */
    Path scratch() {
        return sibling("scratch");
    }

    /** The working directory of all programs. */
    public Path work() {
        return sibling("work");
    }

    Path archive() {
        return work().resolve("new-files.zip");
    }

    /** Where a rollback keeps the upgraded data. */
    Path rolledBack() {
        return sibling("rolled-back");
    }

    /** pg_upgrade's {@code --jobs}, which the rehearsal chooses while it can ask the server. */
    void storeJobs(int jobs) throws IOException {
        files.write(work().resolve("jobs"), Integer.toString(jobs));
    }

    int jobs() throws IOException {
        var file = work().resolve("jobs");
        return Files.exists(file) ? Integer.parseInt(Files.readString(file)) : 1;
    }

    private Path sibling(String what) {
        return data.resolveSibling(data.getFileName() + DataReplacement.UPGRADE_INFIX + what + "-" + upgrade);
    }

    /** Whether a new data directory waits beside that one for pg_upgrade. */
    public static boolean isRehearsed(Path data) {
        try {
            return !ServerFiles.siblings(data, DataReplacement.UPGRADE_INFIX + "new-")
                    .isEmpty();
        } catch (IOException unreadable) {
            return false;
        }
    }

    boolean hasVersion(int major) throws IOException {
        return DataLayout.majorVersion(data).equals(Optional.of(major));
    }

    /** Kills the programs of an agent that was killed, and the servers that they have started. */
    void endPrograms() throws IOException {
        for (var directory : List.of(work(), old(), fresh(), scratch())) {
            if (Files.exists(directory) && !new ServerProcesses(directory, waiting).killAll(KILL_TIMEOUT)) {
                throw new IOException("processes are still running in " + directory);
            }
        }
    }

    /** It exists while an archive_command may be running in the data directory. */
    Path archiveScript() {
        return work().resolve("archive.sh");
    }

    /** Kills what such a command has left behind, which would count as a running server and block an undo. */
    void endArchiving() throws IOException {
        var processes = new ServerProcesses(data, waiting);
        if (Files.exists(archiveScript()) && processes.postmaster().isEmpty() && processes.killAll(KILL_TIMEOUT)) {
            Files.delete(archiveScript());
        }
    }

    void requireStopped() throws IOException {
        var left = new ServerProcesses(data, waiting).all();
        if (!left.isEmpty()) {
            throw new IOException("processes are still running in the data directory: " + left);
        }
    }

    /** A leftover fork or segment would become part of the relation that is linked beside it. */
    public void requireNoTablespaceFilesOf(int major) throws IOException {
        for (var link : Tablespaces.links(data).keySet()) {
            var left = ServerFiles.siblings(link.resolve("PG_" + major), "_");
            if (!left.isEmpty()) {
                throw new IOException("%s already exists; move it out of the tablespace"
                        .formatted(left.getFirst().toRealPath()));
            }
        }
    }

    public void retireData() throws IOException {
        files.rename(data, old());
        Files.deleteIfExists(old().resolve("postmaster.pid"));
    }

    /**
     * Carries over configuration, certificates, logs and all other files in the data directory that are not
     * PostgreSQL's own.
     */
    public void carryOverFiles() throws IOException {
        try (var entries = Files.newDirectoryStream(old())) {
            for (var entry : entries) {
                var name = entry.getFileName().toString();
                var copy = fresh().resolve(name);
                if (Files.isDirectory(copy)
                        || (!Files.isDirectory(entry)
                                && NOT_CARRIED_OVER.matcher(name).matches())) {
                    continue;
                }
                Files.deleteIfExists(copy);
                if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
                    files.copy(entry, copy);
                } else {
                    linkTree(entry, copy);
                }
            }
        }
    }

    /** With hard links, because clients wait and a log directory may be large. */
    private void linkTree(Path from, Path to) throws IOException {
        if (Files.isSymbolicLink(from)) {
            Files.createSymbolicLink(to, Files.readSymbolicLink(from));
        } else if (Files.isDirectory(from)) {
            files.directory(to);
            try (var entries = Files.newDirectoryStream(from)) {
                for (var entry : entries) {
                    linkTree(entry, to.resolve(entry.getFileName()));
                }
            }
        } else if (Files.isRegularFile(from)) {
            Files.createLink(to, from);
        }
    }

    /** Called before {@link #install}. A server changes pg_control before it writes to any relation, as primary or as standby. */
    void recordUnstarted() throws IOException {
        files.write(unstartedControl(), controlDigest(fresh()));
    }

    /** Whether the new data directory is in place, and it is certain that no server has run on it. */
    boolean isUnstarted() throws IOException {
        return Files.exists(unstartedControl())
                && Files.exists(data.resolve("global/pg_control"))
                && Files.readString(unstartedControl()).equals(controlDigest(data));
    }

    private Path unstartedControl() {
        return work().resolve("pg_control.sha256");
    }

    private static String controlDigest(Path directory) throws IOException {
        return UpgradeArchive.sha256(directory.resolve("global/pg_control"));
    }

    /** The two data directories share their relation files. An earlier release left no record, and relied on the orchestrator alone. */
    void requireOldUsable() throws IOException {
        var wasStarted = Files.exists(data) && Files.exists(unstartedControl()) && !isUnstarted();
        if (Files.exists(old()) && (wasStarted || Files.exists(rolledBack()))) {
            throw new IOException(
                    "the new version has run on the linked files, so the old data directory cannot be used");
        }
    }

    public void install() throws IOException {
        files.rename(fresh(), data);
    }

    public void restoreOld() throws IOException {
        requireOldUsable();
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
        var kept = rolledBack();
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

    /** Reverses {@link #setAside}, unless a clone has taken the place. */
    void restoreUpgraded() throws IOException {
        if (Files.exists(rolledBack()) && Files.notExists(data)) {
            new Tablespaces(files).attach(rolledBack());
            files.rename(rolledBack(), data);
        }
    }

    /** Renames the data directory to the name that is deleted once the clone streams. */
    void discardData() throws IOException {
        files.rename(data, data.resolveSibling(data.getFileName() + DataReplacement.REPLACED + upgrade));
    }

    public void delete(Path directory) throws IOException {
        new DataReplacement(data, files).delete(directory);
    }
}
