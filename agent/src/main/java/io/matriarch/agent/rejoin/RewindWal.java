package io.matriarch.agent.rejoin;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.agent.directory.DataLayout;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.wal.Quarantine;
import io.matriarch.agent.wal.RewindFilter;
import io.matriarch.agent.wal.UpstreamSession;
import io.matriarch.agent.wal.WalFiles;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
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

    /** Its pg_rewind keeps a segment before the divergence that both servers have, even a damaged one. So the agent copies those. */
    private static final int FIRST_SKIPPING_COMMON_WAL = 19;

    private final Path data;
    private final Path wal;
    private final Path aside;
    private final ServerFiles files;
    private final long segmentBytes;
    private final long forkSegment;

    /** The segments from here to the divergence are not copied from the source. */
    private long reusedFrom;

    /** @param aside a directory beside the data directory that does not exist yet; deleted on close */
    public RewindWal(Path data, Path aside, ServerFiles files, Lsn fork, long segmentBytes) {
        this.data = data;
        this.wal = data.resolve("pg_wal");
        this.aside = aside;
        this.files = files;
        this.segmentBytes = segmentBytes;
        this.forkSegment = fork.value() / segmentBytes;
        this.reusedFrom = forkSegment;
    }

    /** Copies the upstream's segments that are older than all local ones, newest first, for as long as it has them. */
    public void fetchOlder(UpstreamSession leader) throws IOException {
        long oldest;
        try (var entries = Files.list(wal)) {
            oldest = entries.flatMap(file -> segmentOf(file).stream()).reduce(forkSegment, Math::min);
        }
        var older = leader.segmentsBefore(withoutTimeline(oldest));
        for (var name : older) {
            if (!fetch(leader, name)) {
                return;
            }
        }
    }

    private Optional<Long> segmentOf(Path file) {
        return WalFiles.segmentOf(file.getFileName().toString(), segmentBytes);
    }

    private boolean fetch(UpstreamSession leader, String name) throws IOException {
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
            ServerFiles.sync(aside);
            ServerFiles.sync(aside.resolve(".."));
        } catch (IOException e) {
            LOG.warn(
                    "cannot preserve WAL across pg_rewind, so recovery must fetch it from the primary or the archive: {}",
                    e.toString());
        }
    }

    /**
     * After {@link #preserve}: uses the preserved segments in place of the upstream's, back from the divergence to the
     * first that either lacks. The comparison has read them from the start of recovery on. Older ones are read here,
     * and not used if one is damaged.
     */
    public void reuse(UpstreamSession leader, ControlFile control) throws IOException {
        var first = forkSegment;
        var common = new ArrayList<String>();
        for (var name : leader.segmentsBefore(withoutTimeline(forkSegment))) {
            if (WalFiles.segmentOf(name, segmentBytes).orElseThrow() >= first) {
                continue; // a later timeline has that segment too
            }
            if (!name.endsWith(withoutTimeline(first - 1)) || !isPreserved(name)) {
                break;
            }
            first--;
            common.add(name);
        }
        var surveyed =
                Math.min(forkSegment, WalFiles.recoveryStart(data, control).value() / segmentBytes + 1);
        reusedFrom = new WalFiles(data).isWhole(control, first, new Lsn(surveyed * segmentBytes))
                ? first
                : Math.max(first, surveyed);
        LOG.info("{} WAL segments before the divergence need no copy", forkSegment - reusedFrom);
        if (DataLayout.majorVersion(data).orElse(0) >= FIRST_SKIPPING_COMMON_WAL) {
            for (var name : common.subList(Math.toIntExact(forkSegment - reusedFrom), common.size())) {
                if (!fetch(leader, name)) {
                    return;
                }
            }
        }
    }

    /** pg_rewind truncates a file that it is going to copy, and with it the link. */
    private boolean isPreserved(String name) {
        return aside.resolve(name).toFile().length() == segmentBytes;
    }

    /** The words to put before pg_rewind. Programs have to be allowed in {@code directory}. */
    public List<String> launcher(Path directory) {
        return new RewindFilter(withoutTimeline(reusedFrom), withoutTimeline(forkSegment)).launcher(directory);
    }

    private String withoutTimeline(long segment) {
        return WalFiles.fileName(new Timeline(1), segment, segmentBytes).substring(Quarantine.TIMELINE_DIGITS);
    }

    /** Puts back the preserved segments that pg_rewind has deleted, if they are reused or recovery needs them. */
    public void putBack(ControlFile rewound) throws IOException {
        var first = Math.min(reusedFrom, WalFiles.recoveryStart(data, rewound).value() / segmentBytes);
        for (var segment : WalFiles.segmentsFrom(first, aside, segmentBytes).entrySet()) {
            if (!Files.exists(wal.resolve(segment.getKey())) && isPreserved(segment.getKey())) {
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
