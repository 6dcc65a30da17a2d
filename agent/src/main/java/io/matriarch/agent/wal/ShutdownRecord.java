package io.matriarch.agent.wal;

import io.matriarch.agent.directory.ControlFile;
import io.matriarch.protocol.id.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The shutdown checkpoint that ends a stopped primary's WAL. pg_control names it, so the end is known without a scan,
 * for which a switchover would wait.
 *
 * @see <a href="https://www.postgresql.org/docs/15/wal-internals.html">WAL internals</a>
 */
public final class ShutdownRecord {

    /** XLogRecord: its length, the transaction, the record before it, kind, manager, padding and checksum. */
    private static final int HEADER_BYTES = 24;

    private static final int INFO = 16;
    private static final int MANAGER = 17;
    /** XLOG_CHECKPOINT_SHUTDOWN of the manager XLOG. */
    private static final int KIND = 0;

    private ShutdownRecord() {}

    /** Where it ends; empty when the server was not shut down as a primary, or there is another record. */
    public static Optional<Lsn> end(Path data, ControlFile control) throws IOException {
        if (!control.wasPrimaryAtShutdown()) {
            return Optional.empty();
        }
        var start = control.checkpoint();
        var segment = start.value() / control.segmentBytes();
        var file = data.resolve("pg_wal")
                .resolve(WalFiles.fileName(control.checkpointTimeline(), segment, control.segmentBytes()));
        var header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.nativeOrder());
        try (var channel = FileChannel.open(file)) {
            channel.read(header, start.value() % control.segmentBytes());
        }
        var isWhole = !header.hasRemaining() && header.get(INFO) == KIND && header.get(MANAGER) == 0;
        var length = header.getInt(0);
        return isWhole && length > HEADER_BYTES
                ? Optional.of(WalEnd.after(start, length, control.segmentBytes()))
                : Optional.empty();
    }
}
