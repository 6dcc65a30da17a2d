package io.matriarch.agent.upgrade;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * One fork of a relation of a stopped server: the file {@code first}, and its segments up to the first that is missing or empty.
 *
 * @see <a href="https://www.postgresql.org/docs/18/storage-page-layout.html">Database Page Layout</a>
 */
public record RelationFork(Path first, int blockBytes) {

    private static final int HEADER_BYTES = 24;
    private static final int PD_LSN = 0;
    private static final int PD_LOWER = 12;

    public long blocks() throws IOException {
        var blocks = 0L;
        for (var segment = segments() - 1; segment >= 0; segment--) {
            blocks += Files.size(file(segment)) / blockBytes;
        }
        return blocks;
    }

    /**
     * The blocks without the unused pages at the end. Extending a relation writes no WAL, so sound members differ in
     * those.
     */
    public long usedBlocks() throws IOException {
        var used = 0L;
        for (var segment = segments() - 1; segment >= 0; segment--) {
            used += used == 0 ? usedBlocks(file(segment)) : Files.size(file(segment)) / blockBytes;
        }
        return used;
    }

    private long usedBlocks(Path segment) throws IOException {
        var bytes = new byte[HEADER_BYTES];
        var header = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
        try (var in = new RandomAccessFile(segment.toFile(), "r")) {
            for (var blocks = in.length() / blockBytes; blocks > 0; blocks--) {
                in.seek((blocks - 1) * blockBytes);
                in.readFully(bytes);
                // A page written under wal_level = minimal has items but no LSN.
                if (header.getLong(PD_LSN) != 0 || header.getChar(PD_LOWER) > HEADER_BYTES) {
                    return blocks;
                }
            }
        }
        return 0;
    }

    private int segments() throws IOException {
        var count = 0;
        while (Files.exists(file(count)) && Files.size(file(count)) > 0) {
            count++;
        }
        return count;
    }

    private Path file(int segment) {
        return segment == 0 ? first : first.resolveSibling(first.getFileName() + "." + segment);
    }
}
