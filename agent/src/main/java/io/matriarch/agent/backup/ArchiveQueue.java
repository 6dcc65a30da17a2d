package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.disk.DiskLimits;
import java.io.IOException;
import java.nio.file.Files;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells archive-push.sh when WAL that waits for the archive has to be dropped: only when the disk of pg_wal requires it. */
public record ArchiveQueue(Home home, ServerFiles files) {

    private static final Logger LOG = LoggerFactory.getLogger(ArchiveQueue.class);

    /**
     * From the stage that cleans up on, before slots are released or writes refused. Dropping a queue of less than half a margin would not help. A
     * declared {@code archive_push_queue_max} holds instead.
     */
    public void limit(BackupSpec backups) {
        var file = new BackrestFiles(home).directory().resolve("queue-limit");
        try {
            var disk = DiskSpace.at(home.data().resolve("pg_wal"));
            if (backups.options().global().containsKey("archive-push-queue-max")) {
                Files.deleteIfExists(file);
            } else if (disk.isPresent()) {
                var limits = new DiskLimits(disk.get().totalBytes());
                files.updateWithoutSync(file, "%d %d\n".formatted(limits.cleanUp(), limits.refuseWrites() / 2));
            }
        } catch (IOException e) {
            LOG.warn("cannot limit the archive's queue: {}", e.toString());
        }
    }
}
