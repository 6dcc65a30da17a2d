package io.matriarch.agent.postgres;

import io.matriarch.protocol.spec.NamedSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * WAL on another volume ({@code pg_wal_dir}). Each data directory has a subdirectory of its own there, to which its pg_wal is a link, so that it
 * is replaced and deleted together with its WAL.
 */
final class WalVolume {

    private static final String PREFIX = "matriarch-wal-";

    private final ServerFiles files;

    WalVolume(ServerFiles files) {
        this.files = files;
    }

    /** Makes the directory for the WAL of a new data directory; empty if that is to have its WAL inside. */
    Optional<Path> create(ServerSettings settings, String stamp) throws IOException {
        var volume = settings.cluster().value(NamedSetting.WAL).map(Path::of);
        if (volume.isEmpty()) {
            return volume;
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

    /** Moves the WAL of a restored data directory, which is not in use, to the volume. */
    void moveOut(Path data, ServerSettings settings, String stamp) throws IOException {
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

    void delete(Path data) throws IOException {
        var directory = of(data);
        if (directory.isPresent()) {
            files.deleteTree(directory.get());
        }
    }
}
