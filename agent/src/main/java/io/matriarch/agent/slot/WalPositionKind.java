package io.matriarch.agent.slot;

import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.id.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;

/** What this server's WAL has at a consumer's position. */
enum WalPositionKind {
    /** A record or a page begins there, and belongs to no transaction that is open or aborted here. */
    COMMITTED,
    /** A record of such a transaction begins there. */
    UNCOMMITTED,
    /** It is in the middle of a record, so this server has never reported that position. */
    INSIDE_A_RECORD,
    UNREADABLE;

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
    private static final int PAGE_BYTES = 8_192;
    private static final int SHORT_HEADER_BYTES = 24;
    private static final int LONG_HEADER_BYTES = 40;
    private static final int CONTINUES_A_RECORD = 1;
    private static final int HAS_LONG_HEADER = 2;

    /** Where a segment has several files, that of the latest timeline begins with the others' WAL. */
    @SuppressWarnings("InlineFormatString") // with its reason
    private static final String PAGE = """
            SELECT encode(pg_read_binary_file('pg_wal/' || max(name COLLATE "C"), file_offset - 1, %d, true), 'hex')
            FROM pg_walfile_name_offset('%s') JOIN pg_ls_dir('pg_wal') name
                 ON substr(name, 9) = substr(file_name, 9) AND name COLLATE "C" <= file_name
            GROUP BY file_offset""";

    /** Adds the epoch to a transaction ID. */
    @SuppressWarnings("InlineFormatString") // with its reason
    private static final String STATUS = """
            SELECT pg_xact_status((next - ((next - %d) & 4294967295))::text::xid8)
            FROM (SELECT pg_snapshot_xmax(pg_current_snapshot())::text::bigint + 1000000 AS next) n""";

    /** On a primary. Some consumers add a byte to their position, and records are aligned. */
    static WalPositionKind at(Lsn position, Sql sql) {
        var offset = (int) (position.value() % PAGE_BYTES) & -Long.BYTES;
        var start = position.value() - position.value() % PAGE_BYTES;
        return sql.ask(QUERY_TIMEOUT, connection -> {
                    // At the first byte of a segment, versions differ in the file that they name.
                    var hex = Sql.values(connection, PAGE.formatted(PAGE_BYTES, new Lsn(start + 1)));
                    var page = ByteBuffer.wrap(HexFormat.of().parseHex(String.join("", hex)))
                            .order(ByteOrder.nativeOrder());
                    if (page.limit() < PAGE_BYTES || page.getLong(8) != start) {
                        return UNREADABLE;
                    }
                    var xid = transactionAt(page, offset);
                    if (xid.isEmpty()) {
                        return INSIDE_A_RECORD;
                    }
                    return xid.get() == 0
                                    || Sql.values(connection, STATUS.formatted(xid.get()))
                                            .contains("committed")
                            ? COMMITTED
                            : UNCOMMITTED;
                })
                .toOptional()
                .orElse(UNREADABLE);
    }

    /**
     * The transaction ID of the record that begins at that offset of a page, or 0 for none; empty in the middle of a
     * record. See xlog_internal.h.
     */
    private static Optional<Long> transactionAt(ByteBuffer page, int offset) {
        var flags = page.getShort(2);
        var header = (flags & HAS_LONG_HEADER) == 0 ? SHORT_HEADER_BYTES : LONG_HEADER_BYTES;
        var next = header + ((flags & CONTINUES_A_RECORD) == 0 ? 0 : aligned(page.getInt(16)));
        while (next < offset && page.getInt((int) next) != 0) {
            next += aligned(page.getInt((int) next));
        }
        if (next == offset) {
            return Optional.of(Integer.toUnsignedLong(page.getInt(offset + 4)));
        }
        // Zeros follow the last record of a segment that was switched.
        return offset <= header || next < offset ? Optional.of(0L) : Optional.empty();
    }

    private static long aligned(int length) {
        return (Integer.toUnsignedLong(length) + Long.BYTES - 1) & -Long.BYTES;
    }
}
