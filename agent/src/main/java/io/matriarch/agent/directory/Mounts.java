package io.matriarch.agent.directory;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.MountPoints;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Records on which mount points a running server has its data, WAL and tablespaces. Without that, a volume that is not mounted looks
 * like deleted data, and a clone would fill the disk below it.
 */
public record Mounts(Home home, ServerFiles files) {

    public static final String LINK = "pgdata";

    private Path file() {
        return home.directory().resolve("mounts");
    }

    /** @throws IOException if a directory is missing; the record then stays as it is */
    public void record() throws IOException {
        var directories = new ArrayList<>(List.of(home.data(), home.data().resolve("pg_wal")));
        directories.addAll(Tablespaces.links(home.data()).keySet());
        var points = MountPoints.all();
        var text = new StringBuilder();
        for (var directory : directories) {
            if (!Files.exists(directory)) {
                throw new IOException(directory + " is missing, or is a link to a missing directory");
            }
            points.stream()
                    .filter(directory.toRealPath()::startsWith)
                    .max(Comparator.comparingInt(Path::getNameCount))
                    .ifPresent(point ->
                            text.append(directory).append('\t').append(point).append('\n'));
        }
        if (!ServerFiles.text(file()).contentEquals(text)) {
            files.write(file(), text.toString());
        }
    }

    /** Files that were moved off a volume need it no more, and neither does a dropped tablespace. */
    public void requireMounted() throws IOException {
        for (var line : ServerFiles.text(file()).lines().toList()) {
            var fields = line.split("\t", -1);
            var directory = Path.of(fields[0]);
            var isUsed = directory.equals(home.data()) || Files.exists(directory, LinkOption.NOFOLLOW_LINKS);
            if (fields.length == 2
                    && isUsed
                    && isEmpty(directory)
                    && !MountPoints.all().contains(Path.of(fields[1]))) {
                throw new IOException("%s was on %s, which is not mounted; mount it, or delete %s to go on without it"
                        .formatted(directory, fields[1], file()));
            }
        }
    }

    public void forget() throws IOException {
        Files.deleteIfExists(file());
    }

    public static boolean isEmpty(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return true;
        }
        try (var entries = Files.list(directory)) {
            return entries.allMatch(entry -> entry.endsWith("lost+found")
                    || entry.endsWith(LINK + ".instance")
                    || entry.toString().matches(".*\\.reserve(\\.new)?"));
        }
    }
}
