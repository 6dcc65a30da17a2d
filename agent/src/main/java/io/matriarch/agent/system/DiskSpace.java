package io.matriarch.agent.system;

import io.matriarch.protocol.report.ResourceHeadroom.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Measures free disk space. The kernel answers without disk I/O. */
public final class DiskSpace {

    private DiskSpace() {}

    /** The space of the file system that {@code directory} is on, links followed. */
    public static Optional<Disk> at(Path directory) {
        // For a FileStore Java reads the whole mount table, so one is used only to tell a full disk from a failure.
        var file = directory.toFile();
        var free = file.getUsableSpace();
        if (free > 0) {
            return Optional.of(new Disk(free, file.getTotalSpace())).filter(disk -> disk.totalBytes() > 0);
        }
        try {
            var store = Files.getFileStore(directory);
            return Optional.of(new Disk(store.getUsableSpace(), store.getTotalSpace()));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
