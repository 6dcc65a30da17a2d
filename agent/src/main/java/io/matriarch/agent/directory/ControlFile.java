package io.matriarch.agent.directory;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.value.Require;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The fields of pg_control that the agent uses.
 *
 * @param state such as "in production", "shut down", "shut down in recovery"
 * @param redo where recovery would start
 * @param checkpointTimeline of the last checkpoint; stale for a while after a promotion
 * @param recoveryTimeline of the point that recovery must reach, when there is one; fresh after a promotion
 * @param segmentBytes of a WAL file
 * @param settings the primary's values of the parameters that must not be lower on a standby
 * @see <a href="https://www.postgresql.org/docs/15/app-pgcontroldata.html">pg_controldata</a>
 */
public record ControlFile(
        SystemIdentifier system,
        String state,
        Lsn checkpoint,
        Lsn redo,
        Timeline checkpointTimeline,
        Optional<Lsn> recoveryEnd,
        Optional<Timeline> recoveryTimeline,
        long segmentBytes,
        SortedMap<String, Integer> settings) {

    /** Each parameter's name, and its label in pg_controldata. */
    private static final List<List<String>> SETTINGS = List.of(
            List.of("max_connections", "max_connections"),
            List.of("max_worker_processes", "max_worker_processes"),
            List.of("max_wal_senders", "max_wal_senders"),
            List.of("max_prepared_transactions", "max_prepared_xacts"),
            List.of("max_locks_per_transaction", "max_locks_per_xact"));

    /** @throws IllegalArgumentException for values with which no WAL file can be found */
    public ControlFile {
        Require.that(
                Long.bitCount(segmentBytes) == 1 && segmentBytes >= 1 << 20 && segmentBytes <= 1 << 30,
                "pg_control is corrupt: a WAL segment size of %s is not a power of two from 1 MB to 1 GB",
                segmentBytes);
        Require.that(
                checkpoint.value() >= 0 && redo.value() >= 0, "pg_control is corrupt: checkpoint at %s", checkpoint);
    }

    /**
     * Reads the output of pg_controldata under {@code LC_ALL=C}.
     *
     * @throws IllegalArgumentException when something is missing, or the file's checksum was wrong
     */
    public static ControlFile parse(String output) {
        if (output.contains("CRC checksum does not match")) {
            throw new IllegalArgumentException("pg_control is corrupt: checksum mismatch");
        }
        var fields = new TreeMap<String, String>();
        for (var line : output.lines().toList()) {
            var colon = line.indexOf(':');
            if (colon > 0) {
                fields.put(line.substring(0, colon), line.substring(colon + 1).strip());
            }
        }
        var recoveryTimeline = Integer.parseInt(field(fields, "Min recovery ending loc's timeline"));
        var recoveryEnd = Lsn.parse(field(fields, "Minimum recovery ending location"));
        return new ControlFile(
                new SystemIdentifier(field(fields, "Database system identifier")),
                field(fields, "Database cluster state"),
                Lsn.parse(field(fields, "Latest checkpoint location")),
                Lsn.parse(field(fields, "Latest checkpoint's REDO location")),
                new Timeline(Integer.parseInt(field(fields, "Latest checkpoint's TimeLineID"))),
                Optional.of(recoveryEnd).filter(end -> !end.equals(Lsn.ZERO)),
                recoveryTimeline == 0 ? Optional.empty() : Optional.of(new Timeline(recoveryTimeline)),
                Long.parseLong(field(fields, "Bytes per WAL segment")),
                settings(fields));
    }

    private static SortedMap<String, Integer> settings(Map<String, String> fields) {
        var settings = new TreeMap<String, Integer>();
        SETTINGS.forEach(names ->
                settings.put(names.getFirst(), Integer.parseInt(field(fields, names.getLast() + " setting"))));
        return settings;
    }

    /** The newest timeline it knows of. */
    public Timeline timeline() {
        return recoveryTimeline
                .filter(other -> other.compareTo(checkpointTimeline) > 0)
                .orElse(checkpointTimeline);
    }

    /** If so, its last checkpoint is the last record of its WAL. */
    public boolean wasPrimaryAtShutdown() {
        return state.equals("shut down");
    }

    /** If so, its data files have no change from after {@link #recoveryEnd}. */
    public boolean wasStandby() {
        return state.equals("in archive recovery") || state.equals("shut down in recovery");
    }

    public boolean isCleanlyShutDown() {
        return state.equals("shut down") || state.equals("shut down in recovery");
    }

    private static String field(Map<String, String> fields, String name) {
        var value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("pg_controldata printed no '" + name + "'");
        }
        return value;
    }
}
