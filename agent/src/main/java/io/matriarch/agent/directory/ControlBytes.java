package io.matriarch.agent.directory;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.value.Require;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Parses the binary pg_control. A switchover and a crash recovery wait for its contents, and on a busy machine running
 * pg_controldata takes longer than all the rest.
 *
 * @see <a
 *     href="https://github.com/postgres/postgres/blob/REL_15_STABLE/src/include/catalog/pg_control.h">pg_control.h</a>
 */
public final class ControlBytes {

    private static final int SYSTEM = 0;
    private static final int LAYOUT = 8;
    private static final int STATE = 16;
    private static final int CHECKPOINT = 32;
    private static final int REDO = 40;
    private static final int CHECKPOINT_TIMELINE = 48;
    private static final int RECOVERY_END = 136;
    private static final int RECOVERY_TIMELINE = 144;
    private static final int FIRST_SETTING = 180;
    private static final int SEGMENT_BYTES = 228;

    /** By their numbers, as pg_controldata calls them. */
    private static final List<String> STATES = List.of(
            "starting up",
            "shut down",
            "shut down in recovery",
            "shutting down",
            "in crash recovery",
            "in archive recovery",
            "in production");

    /** In the order of the file. */
    private static final List<String> SETTINGS = List.of(
            "max_connections",
            "max_worker_processes",
            "max_wal_senders",
            "max_prepared_transactions",
            "max_locks_per_transaction");

    private ControlBytes() {}

    /**
     * Empty if the file has an unknown layout, is damaged, or is being written. The caller then runs pg_controldata.
     */
    public static Optional<ControlFile> read(Path file) throws IOException {
        return parse(Files.readAllBytes(file));
    }

    public static Optional<ControlFile> parse(byte[] file) {
        var bytes = ByteBuffer.wrap(file).order(ByteOrder.nativeOrder());
        if (file.length < LAYOUT + Integer.BYTES || !isWhole(bytes)) {
            return Optional.empty();
        }
        try {
            return Optional.of(fields(bytes));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    private static ControlFile fields(ByteBuffer bytes) {
        var state = bytes.getInt(STATE);
        Require.that(state >= 0 && state < STATES.size(), "unknown cluster state %s", state);
        var recoveryEnd = new Lsn(bytes.getLong(RECOVERY_END));
        var recoveryTimeline = bytes.getInt(RECOVERY_TIMELINE);
        return new ControlFile(
                new SystemIdentifier(Long.toUnsignedString(bytes.getLong(SYSTEM))),
                STATES.get(state),
                new Lsn(bytes.getLong(CHECKPOINT)),
                new Lsn(bytes.getLong(REDO)),
                new Timeline(bytes.getInt(CHECKPOINT_TIMELINE)),
                Optional.of(recoveryEnd).filter(end -> !end.equals(Lsn.ZERO)),
                recoveryTimeline == 0 ? Optional.empty() : Optional.of(new Timeline(recoveryTimeline)),
                bytes.getInt(SEGMENT_BYTES),
                settings(bytes));
    }

    private static boolean isWhole(ByteBuffer bytes) {
        var offset = checksumOffset(bytes.getInt(LAYOUT));
        if (offset.isEmpty()) {
            return false;
        }
        var checksum = offset.getAsInt();
        if (bytes.limit() < checksum + Integer.BYTES) {
            return false;
        }
        var sum = new CRC32C();
        sum.update(bytes.slice(0, checksum));
        return (int) sum.getValue() == bytes.getInt(checksum);
    }

    /**
     * The offset of the checksum on a 64-bit machine, by layout: 1300 is PostgreSQL 13 to 16. The fields that are read
     * have the same place in all of them: 17 has put wal_level into padding, and 18 has added default_char_signedness
     * behind them.
     */
    private static OptionalInt checksumOffset(int layout) {
        return switch (layout) {
            case 1_300, 1_700 -> OptionalInt.of(288);
            case 1_800 -> OptionalInt.of(292);
            default -> OptionalInt.empty();
        };
    }

    private static SortedMap<String, Integer> settings(ByteBuffer bytes) {
        var settings = new TreeMap<String, Integer>();
        for (var i = 0; i < SETTINGS.size(); i++) {
            settings.put(SETTINGS.get(i), bytes.getInt(FIRST_SETTING + i * Integer.BYTES));
        }
        return settings;
    }
}
