package io.matriarch.agent.wal;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.wal.QuarantinedWal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.TreeSet;

/**
 * Picks the committed transactions out of WAL records, without the agent's own heartbeat writes.
 *
 * @see <a href="https://github.com/postgres/postgres/blob/REL_15_STABLE/src/include/access/xact.h">xact.h</a>
 * @see <a href="https://github.com/postgres/postgres/blob/REL_15_STABLE/src/include/access/xlogrecord.h">xlogrecord.h</a>
 */
public final class WalCommits implements WalRecords.Visitor {

    private static final int TRANSACTION_MANAGER = 1;
    private static final int LOGICAL_MESSAGE_MANAGER = 21;
    private static final int OPERATION_MASK = 0x70;
    private static final int COMMIT = 0x00;
    private static final int PREPARE = 0x10;
    private static final int COMMIT_PREPARED = 0x30;

    private static final int DATA_SHORT = 255;
    private static final int DATA_LONG = 254;
    private static final int ORIGIN = 253;
    private static final int TOP_LEVEL_XID = 252;

    /** Where the prefix begins in xl_logical_message. */
    private static final int MESSAGE_PREFIX = 24;

    private static final ByteBuffer HEARTBEAT_PREFIX = StandardCharsets.US_ASCII.encode("matriarch\0");
    private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");

    /** Receives each commit in WAL order. */
    @FunctionalInterface
    public interface Sink {
        void accept(QuarantinedWal.Commit commit) throws IOException;
    }

    private final Lsn from;
    private final Sink sink;
    private final Set<Long> heartbeats = new TreeSet<>();
    private boolean prepare;

    /** @param from commits that begin before this position are left out */
    public WalCommits(Lsn from, Sink sink) {
        this.from = from;
        this.sink = sink;
    }

    @Override
    public void visit(Lsn start, long xid, int manager, int info, ByteBuffer body) throws IOException {
        if (manager == LOGICAL_MESSAGE_MANAGER && xid != 0 && isHeartbeat(mainData(body))) {
            heartbeats.add(xid);
        }
        var operation = info & OPERATION_MASK;
        prepare |= manager == TRANSACTION_MANAGER && operation == PREPARE && start.isAtLeast(from);
        if (manager == TRANSACTION_MANAGER && (operation == COMMIT || operation == COMMIT_PREPARED)) {
            var data = mainData(body);
            if (!heartbeats.remove(xid) && start.isAtLeast(from) && data.remaining() >= Long.BYTES) {
                sink.accept(
                        new QuarantinedWal.Commit(xid, start, POSTGRES_EPOCH.plus(data.getLong(0), ChronoUnit.MICROS)));
            }
        }
    }

    public boolean hasSeenPrepare() {
        return prepare;
    }

    private static boolean isHeartbeat(ByteBuffer message) {
        var length = HEARTBEAT_PREFIX.remaining();
        return message.remaining() >= MESSAGE_PREFIX + length
                && message.slice(MESSAGE_PREFIX, length).equals(HEARTBEAT_PREFIX);
    }

    /** The main data of a record without block references; empty for any other. */
    private static ByteBuffer mainData(ByteBuffer body) {
        var at = 0;
        while (at < body.limit()) {
            var id = Byte.toUnsignedInt(body.get(at));
            var headerBytes = switch (id) {
                case DATA_SHORT -> 2;
                case ORIGIN -> 3;
                case DATA_LONG, TOP_LEVEL_XID -> 5;
                default -> body.limit();
            };
            at = Math.min(at + headerBytes, body.limit());
            if (id == DATA_SHORT || id == DATA_LONG) {
                break;
            }
        }
        return body.slice(at, body.limit() - at).order(ByteOrder.nativeOrder());
    }
}
