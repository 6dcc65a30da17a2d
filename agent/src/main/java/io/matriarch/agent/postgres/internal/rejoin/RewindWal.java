package io.matriarch.agent.postgres.internal.rejoin;

import io.matriarch.agent.postgres.internal.server.ControlFile;
import io.matriarch.agent.postgres.internal.server.ServerFiles;
import io.matriarch.agent.postgres.internal.wal.LeaderHistory;
import io.matriarch.agent.postgres.internal.wal.WalFiles;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The WAL from the last common checkpoint to the point of divergence. pg_rewind reads it in the target, and recovery replays it afterwards
 * from that checkpoint's redo position; but pg_rewind deletes the part before the checkpoint record unless the source has it, too.
 */
public final class RewindWal implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RewindWal.class);
    private static final int PART_BYTES = 1 << 20;

    private final Path data;
    private final Path wal;
    private final Path aside;
    private final ServerFiles files;
    private final long segmentBytes;
    private final long forkSegment;

    /** @param aside a directory beside the data directory that does not exist yet; deleted on close */
    public RewindWal(Path data, Path aside, ServerFiles files, Lsn fork, long segmentBytes) {
        this.data = data;
        this.wal = data.resolve("pg_wal");
        this.aside = aside;
        this.files = files;
        this.segmentBytes = segmentBytes;
        this.forkSegment = fork.value() / segmentBytes;
    }

    /** Copies the leader's segments that are older than all here, newest first, for as long as it has them. */
    public void fetchOlder(LeaderHistory leader) throws IOException {
        long oldest;
        try (var entries = Files.list(wal)) {
            oldest = entries.flatMap(file -> segmentOf(file).stream()).reduce(forkSegment, Math::min);
        }
        var older = leader.segmentsBefore(
                WalFiles.fileName(new Timeline(1), oldest, segmentBytes).substring(8));
        for (var name : older) {
            if (!fetch(leader, name)) {
                return;
            }
        }
    }

    private Optional<Long> segmentOf(Path file) {
        return WalFiles.segmentOf(file.getFileName().toString(), segmentBytes);
    }

    private boolean fetch(LeaderHistory leader, String name) throws IOException {
        var partial = wal.resolve("xlogtemp.fetched");
        try {
            Files.deleteIfExists(partial);
            files.touch(partial);
            for (var offset = 0L; offset < segmentBytes; offset += PART_BYTES) {
                var part = leader.read(name, offset, PART_BYTES).filter(bytes -> bytes.length == PART_BYTES);
                if (part.isEmpty()) {
                    return false;
                }
                Files.write(partial, part.get(), StandardOpenOption.APPEND);
            }
            ServerFiles.sync(partial);
            files.rename(partial, wal.resolve(name));
            return true;
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Makes a hard link to each segment before the divergence, which takes neither time nor space. */
    public void preserve() {
        try (var entries = Files.newDirectoryStream(wal)) {
            files.directory(aside);
            for (var file : entries) {
                if (segmentOf(file).orElse(forkSegment) < forkSegment) {
                    Files.createLink(aside.resolve(file.getFileName()), file);
                }
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot preserve WAL across pg_rewind, so recovery must fetch it from the primary or the archive: {}",
                    e.toString());
        }
    }

    /** Puts back the preserved segments that recovery needs and pg_rewind has deleted. */
    public void putBack(ControlFile rewound) throws IOException {
        var first = WalFiles.recoveryStart(data, rewound).value() / segmentBytes;
        for (var segment : WalFiles.segmentsFrom(first, aside, segmentBytes).entrySet()) {
            if (!Files.exists(wal.resolve(segment.getKey()))) {
                Files.move(aside.resolve(segment.getKey()), wal.resolve(segment.getKey()));
            }
        }
        ServerFiles.sync(wal);
    }

    @Override
    public void close() throws IOException {
        files.deleteTree(aside);
    }
}
