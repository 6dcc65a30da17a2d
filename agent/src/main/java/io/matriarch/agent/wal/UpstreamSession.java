package io.matriarch.agent.wal;

import io.matriarch.agent.config.Configuration;
import io.matriarch.agent.config.ServerTls;
import io.matriarch.agent.directory.OwnerId;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.TimelineCompatibility;
import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.agent.slot.PromotionSlot;
import io.matriarch.agent.sql.ReplicationLogin;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.agent.sql.SuperuserSession;
import io.matriarch.agent.system.AgentSession;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.state.SitePair;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A replication session with an upstream, for its timeline history, slots and WAL. The replication protocol shows the
 * timeline of a promotion at once, whereas pg_control shows it only after the next checkpoint. All queries share one
 * connection, because the first commit after a failover may wait for this standby.
 *
 * @see <a href="https://www.postgresql.org/docs/15/protocol-replication.html">Streaming replication protocol</a>
 */
public final class UpstreamSession implements AutoCloseable {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration FIRST_LOGIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private final Sql sql;
    private final Supplier<ServerSettings> settings;
    private final ReplicationLogin login;

    public UpstreamSession(
            Upstream leader,
            ServerTls.Client tls,
            Supplier<ServerSettings> settings,
            ReplicationLogin login,
            Ticker ticker) {
        this.settings = settings;
        this.login = login;
        Supplier<Sql.Target> target = () -> new Sql.Target(
                leader.address(),
                leader.port(),
                Configuration.SUPERUSER,
                settings.get().cluster().databaseSettings().replicationRole().value(),
                login.password(settings.get()),
                Optional.empty(),
                AgentSession.OPTIONS + SuperuserSession.CATALOG_ONLY,
                tls,
                true,
                Optional.empty(),
                List.of());
        sql = new Sql(target, ticker);
    }

    /** The first query of a comparison or a clone, so it also finds the password that the upstream accepts. */
    public Sql.Answer<TimelineCompatibility.WalHistory> walHistory() {
        return login.ask(settings, () -> sql.ask(QUERY_TIMEOUT, UpstreamSession::walHistory));
    }

    /** The same for a rejoin. After a boot the first login is slow, and another would have to begin again. */
    public Sql.Answer<TimelineCompatibility.WalHistory> walHistoryAfterBoot() {
        return login.ask(settings, () -> sql.ask(FIRST_LOGIN_TIMEOUT, UpstreamSession::walHistory));
    }

    /** Whether pg_control names the timeline that it writes, which it does from the first checkpoint after a promotion on. */
    public Sql.Answer<Boolean> showsTimeline() {
        return sql.ask(QUERY_TIMEOUT, connection -> {
            var walHistory = walHistory(connection);
            try (var statement = connection.createStatement();
                    var row = statement.executeQuery("SELECT timeline_id FROM pg_catalog.pg_control_checkpoint()")) {
                row.next();
                // Before 16, pg_rewind goes by the last restartpoint of a standby. In a pair, SiteProbe brings that
                // about.
                var isEnough = connection.getMetaData().getDatabaseMajorVersion() >= 16
                        || !SitePair.isIn(settings.get().cluster());
                return (walHistory.receives() && isEnough)
                        || row.getInt(1) == walHistory.history().current().value();
            }
        });
    }

    /**
     * What an upstream still retains for a standby.
     *
     * @param segment whether it has the requested WAL segment, or has yet to write it. An older one may remain while it
     *     waits to be archived
     * @param slotLost whether the standby's slot retains nothing, because it was invalidated or dropped
     */
    public record Kept(boolean segment, boolean slotLost) {}

    /**
     * Makes the upstream retain WAL for a standby. A slot that already does so stays. An invalidated one is recreated,
     * because newer servers refuse to stream from it. On an upstream that is a standby itself the slot retains WAL only
     * once it is used, or it might do so for ever.
     *
     * @param slot its name
     */
    public Sql.Answer<Boolean> reserve(String slot) {
        return sql.ask(QUERY_TIMEOUT, connection -> {
            var keeps = keepsWal(connection, slot);
            try (var statement = connection.createStatement()) {
                if (keeps.isPresent() && !keeps.get()) {
                    // The primary's agent may have replaced it since.
                    statement.execute("""
                            SELECT pg_catalog.pg_drop_replication_slot(slot_name) FROM pg_catalog.pg_replication_slots
                            WHERE slot_name = %s AND NOT active AND coalesce(wal_status IN ('unreserved', 'lost'), true)
                            """.formatted(Quoting.literal(slot)));
                }
                if (!keeps.orElse(false) && !isStandby(connection)) {
                    // Fails if the primary's agent does the same, or drops the original, at this moment.
                    var _ = SqlStep.execute(connection, List.of(PromotionSlot.copyAs(slot)));
                }
                if (keepsWal(connection, slot).isEmpty()) {
                    statement.execute("CREATE_REPLICATION_SLOT " + Quoting.identifier(slot) + " PHYSICAL"
                            + (isStandby(connection) ? "" : " RESERVE_WAL"));
                }
                return true;
            }
        });
    }

    private static boolean isStandby(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery("SELECT pg_catalog.pg_is_in_recovery()")) {
            row.next();
            return row.getBoolean(1);
        }
    }

    /** Whether that slot retains WAL or is in use; empty if it does not exist. */
    private static Optional<Boolean> keepsWal(Connection connection, String slot) throws SQLException {
        try (var statement = connection.prepareStatement("""
                SELECT active OR coalesce(wal_status NOT IN ('unreserved', 'lost'), false)
                FROM pg_catalog.pg_replication_slots WHERE slot_name = ?
                """)) {
            statement.setString(1, slot);
            try (var row = statement.executeQuery()) {
                return row.next() ? Optional.of(row.getBoolean(1)) : Optional.empty();
            }
        }
    }

    /** pg_ls_waldir also reads the size of each file, but a foreign upstream need only have granted pg_monitor. */
    private static String walNames(Connection connection) throws SQLException {
        return Sql.values(
                                connection,
                                "SELECT has_function_privilege('pg_catalog.pg_ls_dir(text, boolean, boolean)', 'execute')")
                        .equals(List.of("t"))
                ? "pg_catalog.pg_ls_dir('pg_wal', true, false) name"
                : "pg_catalog.pg_ls_waldir()";
    }

    /** @param segment the name of a WAL file, without the timeline */
    public Sql.Answer<Kept> keptFor(String slot, String segment) {
        return sql.ask(QUERY_TIMEOUT, connection -> {
            try (var statement = connection.prepareStatement("""
                    SELECT coalesce(bool_or(substr(name, 9) = ?) OR bool_and(substr(name, 9) COLLATE "C" < ?), true),
                           NOT EXISTS (SELECT FROM pg_catalog.pg_replication_slots
                                       WHERE slot_name = ? AND (active OR wal_status IS DISTINCT FROM 'lost'))
                    FROM %s WHERE octet_length(name) = 24 AND ltrim(name, '0123456789ABCDEF') = ''
                    """.formatted(walNames(connection)))) {
                statement.setString(1, segment);
                statement.setString(2, segment);
                statement.setString(3, slot);
                try (var row = statement.executeQuery()) {
                    row.next();
                    return new Kept(row.getBoolean(1), row.getBoolean(2));
                }
            }
        });
    }

    /**
     * The upstream's bytes at the position of {@code ours}; none if it has removed that file.
     *
     * @param timeline the upstream's; the first segment of a timeline begins with a copy of the WAL before the
     *     promotion
     */
    public Sql.Answer<ByteBuffer> sameRange(WalSample ours, Timeline timeline) {
        return sql.ask(QUERY_TIMEOUT, connection -> {
            try (var statement = connection.prepareStatement("""
                    SELECT bytes FROM (SELECT name, pg_catalog.pg_read_binary_file('pg_wal/' || name, ?, ?, true) AS bytes
                                       FROM (VALUES (?), (?)) files (name)) found
                    WHERE bytes IS NOT NULL ORDER BY name LIMIT 1
                    """)) {
                statement.setLong(1, ours.offset());
                statement.setLong(2, ours.bytes().capacity());
                statement.setString(3, ours.file());
                statement.setString(4, ours.fileOn(timeline));
                try (var row = statement.executeQuery()) {
                    var bytes = row.next() ? row.getBytes(1) : null;
                    return bytes == null ? ByteBuffer.allocate(0) : ByteBuffer.wrap(bytes);
                }
            }
        });
    }

    /**
     * Whether commits there wait for the standby of that name: synchronous_standby_names lists it, and fewer of the listed standbys stream
     * than a commit needs. The replication role sees no state of a WAL sender, but a slot is active only while WAL is streamed.
     */
    public boolean waitsFor(String applicationName) {
        return sql.ask(QUERY_TIMEOUT, connection -> {
                    try (var statement = connection.prepareStatement("""
                            SELECT strpos(names, '"' || ? || '"') > 0
                               AND substring(names FROM '^ANY ([0-9]+)')::int >
                                   (SELECT count(*) FROM pg_catalog.pg_stat_replication r
                                    JOIN pg_catalog.pg_replication_slots s ON s.active_pid = r.pid
                                    WHERE strpos(names, '"' || r.application_name || '"') > 0)
                            FROM pg_catalog.current_setting('synchronous_standby_names') AS names
                            """)) {
                        statement.setString(1, applicationName);
                        try (var row = statement.executeQuery()) {
                            return row.next() && row.getBoolean(1);
                        }
                    }
                })
                .toOptional()
                .orElse(false);
    }

    /** The value of a parameter; empty where the server has none of that name. */
    public Sql.Answer<String> setting(String name) {
        return sql.ask(QUERY_TIMEOUT, connection -> {
            try (var statement =
                    connection.prepareStatement("SELECT coalesce(pg_catalog.current_setting(?, true), '')")) {
                statement.setString(1, name);
                try (var row = statement.executeQuery()) {
                    row.next();
                    return row.getString(1);
                }
            }
        });
    }

    public Sql.Answer<Integer> majorVersion() {
        return sql.ask(READ_TIMEOUT, connection -> connection.getMetaData().getDatabaseMajorVersion());
    }

    /** The locations of its tablespaces, by OID. */
    public Sql.Answer<Map<String, Path>> tablespaces() {
        return sql.ask(READ_TIMEOUT, connection -> {
            var locations = new TreeMap<String, Path>();
            try (var statement = connection.createStatement();
                    var rows = statement.executeQuery(
                            "SELECT oid, pg_catalog.pg_tablespace_location(oid) FROM pg_catalog.pg_tablespace")) {
                while (rows.next()) {
                    locations.put(rows.getString(1), Path.of(rows.getString(2)));
                }
            }
            locations.values().removeIf(location -> !location.isAbsolute());
            return locations;
        });
    }

    /**
     * Its segments before that one, newest first; none when it does not answer. A rewind needs those since a checkpoint, so no more are
     * named than several checkpoints span.
     *
     * @param segment the name of a WAL file, without the timeline
     */
    public List<String> segmentsBefore(String segment) {
        return sql.ask(READ_TIMEOUT, connection -> Sql.values(connection, """
                SELECT name FROM pg_catalog.pg_ls_dir('pg_wal', true, false) name
                WHERE name ~ '^[0-9A-F]{24}$' AND substr(name, 9) COLLATE "C" < %s ORDER BY name COLLATE "C" DESC
                LIMIT 64 + 3 * pg_size_bytes(current_setting('max_wal_size')) / pg_size_bytes(current_setting('wal_segment_size'))""".formatted(Quoting.literal(segment))))
                .toOptional()
                .orElse(List.of());
    }

    /** A part of a file in its pg_wal; empty if the file is gone or the upstream does not answer. */
    public Optional<byte[]> read(String walFile, long offset, int bytes) {
        return read(walFile, offset, bytes, READ_TIMEOUT);
    }

    Optional<byte[]> read(String walFile, long offset, int bytes, Duration timeout) {
        return sql.ask(timeout, connection -> {
                    try (var statement =
                            connection.prepareStatement("SELECT pg_catalog.pg_read_binary_file(?, ?, ?, true)")) {
                        statement.setString(1, "pg_wal/" + walFile);
                        statement.setLong(2, offset);
                        statement.setLong(3, bytes);
                        try (var row = statement.executeQuery()) {
                            return Optional.ofNullable(row.next() ? row.getBytes(1) : null);
                        }
                    }
                })
                .toOptional()
                .flatMap(part -> part);
    }

    /** The {@link OwnerId} in its data directory; empty when it does not answer. */
    public Optional<String> ownerId(ClusterName cluster) {
        return sql.ask(QUERY_TIMEOUT, connection -> {
                    try (var statement = connection.prepareStatement(
                            "SELECT pg_catalog.pg_read_binary_file(?, 0::bigint, 100::bigint, true)")) {
                        statement.setString(1, OwnerId.nameInData(cluster));
                        try (var row = statement.executeQuery()) {
                            var bytes = row.next() ? row.getBytes(1) : null;
                            return bytes == null ? OwnerId.ORIGINAL : new String(bytes, StandardCharsets.UTF_8).strip();
                        }
                    }
                })
                .toOptional();
    }

    @Override
    public void close() {
        sql.close();
    }

    private static TimelineCompatibility.WalHistory walHistory(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            SystemIdentifier system;
            Timeline timeline;
            Lsn position;
            try (var row = statement.executeQuery("IDENTIFY_SYSTEM")) {
                row.next();
                system = new SystemIdentifier(row.getString(1));
                timeline = new Timeline(row.getInt(2));
                position = Lsn.parse(row.getString(3));
            }
            boolean standby;
            try (var row = statement.executeQuery("SHOW in_hot_standby")) {
                row.next();
                standby = row.getString(1).equals("on");
            }
            if (timeline.value() == 1) {
                return new TimelineCompatibility.WalHistory(system, TimelineHistory.first(), position, standby);
            }
            try (var row = statement.executeQuery("TIMELINE_HISTORY " + timeline)) {
                row.next();
                return new TimelineCompatibility.WalHistory(
                        system, TimelineHistory.parse(timeline, row.getString(2)), position, standby);
            }
        }
    }
}
