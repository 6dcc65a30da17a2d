package io.matriarch.agent.recovery;

import io.matriarch.agent.directory.ControlBytes;
import io.matriarch.core.recovery.ScratchSpace;
import io.matriarch.protocol.id.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The WAL that a recovery in single-user mode has fetched. Without a checkpointer PostgreSQL would keep all of it until the end. */
public record ReplayedWal(Path data, long segmentBytes) {

    /**
     * Deletes all but the newest, unless prepared transactions are enabled: the end of recovery reads their records again.
     *
     * @return about where replay is
     */
    public Optional<Lsn> prune() throws IOException {
        var wal = data.resolve("pg_wal");
        List<String> newestFirst;
        try (var entries = Files.list(wal)) {
            newestFirst = entries.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("[0-9A-F]{24}"))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
        if (!isAllKept(data) && Files.exists(data.resolve("recovery.signal"))) {
            for (var name : newestFirst.stream()
                    .skip(ScratchSpace.KEPT_WAL_BYTES / segmentBytes + 2)
                    .toList()) {
                Files.deleteIfExists(wal.resolve(name));
                Files.deleteIfExists(wal.resolve("archive_status").resolve(name + ".done"));
            }
        }
        return newestFirst.stream()
                .findFirst()
                .map(name -> new Lsn(
                        (Long.parseLong(name, 8, 16, 16) << 32) + Long.parseLong(name, 16, 24, 16) * segmentBytes));
    }

    public static boolean isAllKept(Path data) throws IOException {
        return ControlBytes.read(data.resolve("global/pg_control"))
                .filter(control -> control.settings().getOrDefault("max_prepared_transactions", 1) == 0)
                .isEmpty();
    }
}
