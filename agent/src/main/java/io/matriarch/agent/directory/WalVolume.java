package io.matriarch.agent.directory;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * WAL on another volume ({@code pg_wal_dir}, or where an operator has linked it).
 * Each data directory has a subdirectory of its own there, to which its pg_wal is a link, so that it
 * is replaced and deleted together with its WAL.
 */
public final class WalVolume {

    private static final String PREFIX = "matriarch-wal-";

    /** Ends the name of a directory that succeeds one which an operator has linked. */
    private static final String LINKED = ".linked";

    private static final Pattern OF_POSTGRES = Pattern.compile(
            "[0-9A-F]{24}(\\.partial|\\.[0-9A-F]{8}\\.backup)?|[0-9A-F]{8}\\.history|archive_status|summaries");

    private final Path inUse;
    private final ServerFiles files;

    /** @param inUse the instance's data directory */
    public WalVolume(Path inUse, ServerFiles files) {
        this.inUse = inUse;
        this.files = files;
    }

    /** Makes the directory for the WAL of a new data directory; empty if that is to have its WAL inside. */
    public Optional<Path> create(ServerSettings settings, String stamp) throws IOException {
        var volume = settings.cluster().value(NamedSetting.WAL).map(Path::of);
        if (volume.isEmpty()) {
            return besideLinked(PREFIX + settings.instance() + "-" + stamp + LINKED);
        }
        var directory = volume.get().resolve(PREFIX + settings.instance() + "-" + stamp);
        try {
            files.directory(volume.get());
            files.directory(directory);
        } catch (IOException denied) {
            throw new IOException(
                    "pg_wal_dir %s must be a directory that the PostgreSQL user can write to: %s"
                            .formatted(volume.get(), denied),
                    denied);
        }
        return Optional.of(directory);
    }

    private Optional<Path> besideLinked(String name) throws IOException {
        var data = new DataReplacement(inUse, files).lastUsed();
        if (!isLinkedByOperator(data)) {
            return Optional.empty();
        }
        var directory = new DataLayout(data, files).onVolumeOf(data.resolve("pg_wal"), name);
        if (directory.startsWith(data.toRealPath())) {
            return Optional.empty();
        }
        files.directory(directory);
        return Optional.of(directory);
    }

    public static boolean isLinkedByOperator(Path data) throws IOException {
        return Files.isSymbolicLink(data.resolve("pg_wal"))
                && of(data).map(own -> own.toString().endsWith(LINKED)).orElse(true);
    }

    /** A warning if an operator's link leads elsewhere than {@code pg_wal_dir}, which takes precedence. */
    public static Optional<String> comingMove(Path data, ServerSettings settings) throws IOException {
        var declared = settings.cluster().value(NamedSetting.WAL).map(Path::of).filter(Files::exists);
        var wal = data.resolve("pg_wal").toRealPath();
        return declared.isPresent()
                        && isLinkedByOperator(data)
                        && !wal.startsWith(declared.get().toRealPath())
                ? Optional.of("pg_wal is linked to %s; the next clone or restore moves it to pg_wal_dir %s"
                        .formatted(wal, declared.get()))
                : Optional.empty();
    }

    /** Moves the WAL of a restored data directory, which is not in use, to the volume. */
    public void moveOut(Path data, ServerSettings settings, String stamp) throws IOException {
        var inside = data.resolve("pg_wal");
        var outside = Files.isSymbolicLink(inside) ? Optional.<Path>empty() : create(settings, stamp);
        if (outside.isEmpty()) {
            return;
        }
        try (var tree = Files.walk(inside)) {
            for (var entry : tree.toList()) {
                var copy = outside.get().resolve(inside.relativize(entry));
                if (Files.isDirectory(entry)) {
                    files.directory(copy);
                } else {
                    files.copy(entry, copy);
                }
            }
        }
        ServerFiles.sync(outside.get());
        files.deleteTree(inside);
        files.link(inside, outside.get());
    }

    /** The directory on the volume; empty if the WAL is inside, or where an operator has put it. */
    static Optional<Path> of(Path data) throws IOException {
        var link = data.resolve("pg_wal");
        return Files.isSymbolicLink(link)
                ? Optional.of(Files.readSymbolicLink(link))
                        .filter(target -> target.getFileName().toString().startsWith(PREFIX))
                : Optional.empty();
    }

    /** An operator's directory stays, with whatever else is in it. */
    void delete(Path data) throws IOException {
        var wal = data.resolve("pg_wal");
        var live = inUse.resolve("pg_wal");
        if (!Files.isSymbolicLink(wal)
                || !Files.isDirectory(wal)
                || (!data.equals(inUse) && Files.exists(live) && Files.isSameFile(wal, live))) {
            return;
        }
        var real = wal.toRealPath();
        if (of(data).isPresent()
                && ServerFiles.siblings(real.resolve(PREFIX), "").isEmpty()) {
            files.deleteTree(real);
            return;
        }
        try (var entries = Files.newDirectoryStream(
                real,
                entry -> OF_POSTGRES.matcher(entry.getFileName().toString()).matches())) {
            for (var entry : entries) {
                files.deleteTree(entry);
            }
        }
    }
}
