package io.matriarch.agent.upgrade;

import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.directory.WalVolume;
import io.matriarch.agent.system.MountPoints;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ServerFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What the place of a data directory, and of the directories in it, means for a major upgrade. Changes nothing. */
public record UpgradeLayout(Path data, ServerFiles files, OsAccount account) {

    private static final Path DEBIAN_DATA = Path.of("/var/lib/postgresql");

    /** The upgrade renames the data directory, and a file system that is mounted inside would stay with the old one. */
    void requireMovable() throws IOException {
        if (!files.mayRename(data) || !Files.exists(data.resolve("postgresql.conf"))) {
            throw new IOException(
                    "%s must contain postgresql.conf, be neither a mount point nor a link, and lie in a directory that %s can write to"
                            .formatted(data, account.name()));
        }
        try (var entries = Files.newDirectoryStream(data)) {
            for (var entry : entries) {
                if (MountPoints.isMountPoint(entry)) {
                    throw new IOException(
                            entry + " is a mount point; mount it elsewhere and replace it with a symbolic link");
                }
            }
        }
    }

    /** @param hasWalVolume whether {@code pg_wal_dir} is declared */
    public List<String> warnings(int from, boolean hasWalVolume) throws IOException {
        var warnings = new ArrayList<String>();
        var wal = data.resolve("pg_wal");
        if (Files.isSymbolicLink(wal) && !WalVolume.isLinkedByOperator(data) && !hasWalVolume) {
            warnings.add("the WAL moves from %s into the data directory, because pg_wal_dir is not declared"
                    .formatted(Files.readSymbolicLink(wal)));
        }
        for (var name : DataLayout.MADE_BY_INITDB) {
            if (Files.isSymbolicLink(data.resolve(name))) {
                warnings.add("%s moves from %s into the data directory"
                        .formatted(name, Files.readSymbolicLink(data.resolve(name))));
            }
        }
        if (data.startsWith(DEBIAN_DATA.resolve(Integer.toString(from)))) {
            warnings.add("the data stay in %s: do not purge the package postgresql-%s, which deletes them"
                    .formatted(data, from));
        }
        return warnings;
    }
}
