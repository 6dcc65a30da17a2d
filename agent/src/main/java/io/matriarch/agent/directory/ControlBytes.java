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

    /** The offsets that depend on the version, on a 64-bit machine. */
    private record Layout(int recoveryEnd, int firstSetting, int segmentBytes, int checksum) {

        /**
         * By pg_control's version number: 1300 is PostgreSQL 13 to 16. 17 has put wal_level into padding, 18 has added
         * default_char_signedness behind the fields that are read, and 19 has a longer checkpoint record before them.
         */
        static Optional<Layout> of(int version) {
            return switch (version) {
                case 1_300, 1_700 -> Optional.of(new Layout(136, 180, 228, 288));
                case 1_800 -> Optional.of(new Layout(136, 180, 228, 292));
                case 1_905 -> Optional.of(new Layout(144, 188, 240, 308));
                default -> Optional.empty();
            };
        }

        int recoveryTimeline() {
            return recoveryEnd + Long.BYTES;
        }
    }

    private ControlBytes() {}

    /**
     * Empty if the file has an unknown layout, is damaged, or is being written. The caller then runs pg_controldata.
     */
    public static Optional<ControlFile> read(Path file) throws IOException {
        return parse(Files.readAllBytes(file));
    }

    public static Optional<ControlFile> parse(byte[] file) {
        var bytes = ByteBuffer.wrap(file).order(ByteOrder.nativeOrder());
        if (file.length < LAYOUT + Integer.BYTES) {
            return Optional.empty();
        }
        try {
            return Layout.of(bytes.getInt(LAYOUT))
                    .filter(layout -> isWhole(bytes, layout.checksum()))
                    .map(layout -> fields(bytes, layout));
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    private static ControlFile fields(ByteBuffer bytes, Layout layout) {
        var state = bytes.getInt(STATE);
        Require.that(state >= 0 && state < STATES.size(), "unknown cluster state %s", state);
        var recoveryEnd = new Lsn(bytes.getLong(layout.recoveryEnd()));
        var recoveryTimeline = bytes.getInt(layout.recoveryTimeline());
        return new ControlFile(
                new SystemIdentifier(Long.toUnsignedString(bytes.getLong(SYSTEM))),
                STATES.get(state),
                new Lsn(bytes.getLong(CHECKPOINT)),
                new Lsn(bytes.getLong(REDO)),
                new Timeline(bytes.getInt(CHECKPOINT_TIMELINE)),
                Optional.of(recoveryEnd).filter(end -> !end.equals(Lsn.ZERO)),
                recoveryTimeline == 0 ? Optional.empty() : Optional.of(new Timeline(recoveryTimeline)),
                bytes.getInt(layout.segmentBytes()),
                settings(bytes, layout.firstSetting()));
    }

    private static boolean isWhole(ByteBuffer bytes, int checksum) {
        if (bytes.limit() < checksum + Integer.BYTES) {
            return false;
        }
        var sum = new CRC32C();
        sum.update(bytes.slice(0, checksum));
        return (int) sum.getValue() == bytes.getInt(checksum);
    }

    private static SortedMap<String, Integer> settings(ByteBuffer bytes, int first) {
        var settings = new TreeMap<String, Integer>();
        for (var i = 0; i < SETTINGS.size(); i++) {
            settings.put(SETTINGS.get(i), bytes.getInt(first + i * Integer.BYTES));
        }
        return settings;
    }
}
