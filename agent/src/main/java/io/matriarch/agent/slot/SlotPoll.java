package io.matriarch.agent.slot;

import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What {@code pg_replication_slots} shows at one moment. It is read from functions, because any role can queue a lock on a view.
 *
 * @param at by the server's clock, before anything was read
 * @param timeline absent on a standby
 * @param end of the WAL that is flushed or, on a standby, replayed
 * @param syncsSlots whether {@code sync_replication_slots} is on
 */
record SlotPoll(Instant at, Optional<Timeline> timeline, Lsn end, boolean syncsSlots, List<Slot> slots) {

    private static final String SERVER = """
            SELECT (extract(epoch FROM statement_timestamp()) * 1000)::bigint,
                   CASE WHEN NOT pg_is_in_recovery() THEN ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END,
                   coalesce(current_setting('sync_replication_slots', true)::bool, false)""";

    private static final String END =
            "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END";

    /** Columns that only some versions have are read from JSON. */
    private static final String SLOTS = """
            SELECT slot_name, coalesce(datname, '') AS database, temporary, active_pid,
                   coalesce(confirmed_flush_lsn, CASE WHEN datoid IS NULL THEN restart_lsn END, '0/0') AS position,
                   coalesce(%s - restart_lsn, 0) AS retained,
                   CASE WHEN wal_status = 'unreserved' THEN 0 ELSE safe_wal_size END AS safe,
                   coalesce(greatest(age(s.xmin), age(catalog_xmin)), 0) AS xmin_age,
                   coalesce(j ->> 'invalidation_reason', CASE WHEN wal_status = 'lost' THEN 'wal_removed'
                                                              WHEN (j ->> 'conflicting')::bool THEN 'rows_removed' END) AS lost,
                   coalesce(restart_lsn IS NOT NULL AND now() - (j ->> 'inactive_since')::timestamptz
                            > nullif(current_setting('idle_replication_slot_timeout', true)::interval, '0') * 0.75, false) AS expires,
                   coalesce((j ->> 'failover')::bool, false) AS failover,
                   CASE WHEN datoid IS NOT NULL THEN (SELECT total_txns FROM pg_stat_get_replication_slot(slot_name::text)) END AS sent,
                   a.query, (extract(epoch FROM a.query_start) * 1000)::bigint AS query_start
            FROM pg_get_replication_slots() s CROSS JOIN to_jsonb(s) j LEFT JOIN pg_database d ON d.oid = datoid
                 LEFT JOIN pg_stat_get_activity(NULL) a ON a.pid = active_pid AND a.backend_type = 'walsender'
            ORDER BY 1""".formatted(END);

    private static final Pattern APPLY_WORKER =
            Pattern.compile("START_REPLICATION SLOT \"\\w+\" LOGICAL \\S+ \\(proto_version '");

    private static final Pattern START = Pattern.compile(
            "(?i)\\s*START_REPLICATION\\s+SLOT\\s+\\S+\\s+LOGICAL\\s+(\\p{XDigit}{1,8}/\\p{XDigit}{1,8})\\b");

    /**
     * @param database empty for a physical slot
     * @param position up to where its consumer has confirmed; 0/0 while it is being created, or reserves nothing
     * @param safeBytes how much more WAL can be written before it is lost; absent without a limit
     * @param xminAge in transactions, of the oldest row version that it keeps
     * @param lost PostgreSQL's reason for its invalidation
     * @param expires whether it has been idle for most of {@code idle_replication_slot_timeout}
     * @param sent how many transactions were decoded for its consumers
     */
    record Slot(
            String name,
            String database,
            boolean temporary,
            Lsn position,
            long retainedBytes,
            Optional<Long> safeBytes,
            long xminAge,
            Optional<String> lost,
            boolean expires,
            boolean failover,
            long sent,
            Optional<Session> session) {}

    /** The process that uses a slot. It has a request while it streams logical changes. */
    record Session(long pid, Optional<Request> request) {}

    /** @param isOfASubscription whether PostgreSQL's apply worker asks, whose position is the end of the last commit that it has applied */
    record Request(Lsn from, Instant at, boolean isOfASubscription) {}

    boolean isPrimary() {
        return timeline.isPresent();
    }

    /** The logical slots that could outlive a failover. */
    List<Slot> logical() {
        return slots.stream()
                .filter(slot -> !slot.database().isEmpty()
                        && !slot.temporary()
                        && slot.lost().isEmpty()
                        && !slot.position().equals(Lsn.ZERO)
                        && !ReplicationSlot.isOfATableCopy(slot.name()))
                .toList();
    }

    /** The end of WAL is read last, so that no consumer can have got more from this server. */
    static SlotPoll read(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var server = statement.executeQuery(SERVER)) {
            server.next();
            var slots = slots(connection);
            return new SlotPoll(
                    Instant.ofEpochMilli(server.getLong(1)),
                    Optional.of(server.getInt(2)).filter(number -> number > 0).map(Timeline::new),
                    Lsn.parse(Sql.values(connection, "SELECT coalesce(%s, '0/0')".formatted(END))
                            .getFirst()),
                    server.getBoolean(3),
                    slots);
        }
    }

    private static List<Slot> slots(Connection connection) throws SQLException {
        var slots = new ArrayList<Slot>();
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(SLOTS)) {
            while (row.next()) {
                var request = request(row);
                slots.add(new Slot(
                        row.getString("slot_name"),
                        row.getString("database"),
                        row.getBoolean("temporary"),
                        Lsn.parse(row.getString("position")),
                        row.getLong("retained"),
                        Optional.ofNullable(row.getString("safe")).map(Long::parseLong),
                        row.getLong("xmin_age"),
                        Optional.ofNullable(row.getString("lost")),
                        row.getBoolean("expires"),
                        row.getBoolean("failover"),
                        row.getLong("sent"),
                        Optional.ofNullable(row.getString("active_pid"))
                                .map(pid -> new Session(Long.parseLong(pid), request))));
            }
        }
        return slots;
    }

    private static Optional<Request> request(ResultSet row) throws SQLException {
        var query = Objects.requireNonNullElse(row.getString("query"), "");
        var start = START.matcher(query);
        return start.lookingAt()
                ? Optional.of(new Request(
                        Lsn.parse(start.group(1).toUpperCase(Locale.ROOT)),
                        Instant.ofEpochMilli(row.getLong("query_start")),
                        APPLY_WORKER.matcher(query).lookingAt()))
                : Optional.empty();
    }
}
