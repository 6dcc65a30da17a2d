package io.matriarch.agent.server;

import io.matriarch.agent.config.ServerTls;
import io.matriarch.agent.drain.OpenTransaction;
import io.matriarch.agent.parameter.PendingParameters;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.wal.ReceiverSilence;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.Replay;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.protocol.report.PostgresReport.Upstream;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.report.ServerAge;
import io.matriarch.protocol.report.SlotReport;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Queries the whole status of a running server in one round trip. For one thread at a time. */
final class StatusQuery {

    /**
     * A primary's timeline is in the name of the WAL file that it writes; pg_control shows a promotion only after the
     * next checkpoint. A standby's is the newest of those that it receives, must replay, and has checkpointed. Once its
     * stream has ended, only the names of its WAL files show the newest timeline that it has received. A timeline
     * without a history file is ignored: its promotion was interrupted.
     *
     * <p>A standby that has not streamed since its start reports only its replay position, not the end of its WAL.
     *
     * <p>The standbys are read first, so the primary's WAL position is never older than that list (the synchronous set relies on this). Likewise the replay position is read before the WAL receiver's row, so it
     * exceeds {@code latest_end_lsn} only if the upstream has less WAL.
     *
     * <p>No view is read, because any role can queue an exclusive lock on one. Every login needs pg_database anyway.
     */
    private static final String PREPARE =
            """
            DEALLOCATE ALL;
            SET lock_timeout = '200ms';
            PREPARE matriarch_standbys AS
            SELECT application_name, w.state, sent_lsn, flush_lsn, replay_lsn
                FROM pg_stat_get_wal_senders() w JOIN pg_stat_get_activity(NULL) a USING (pid) ORDER BY 1;
            PREPARE matriarch_position AS SELECT pg_current_wal_flush_lsn();
            PREPARE matriarch_status AS
            SELECT r.standby,
                   (SELECT system_identifier::text FROM pg_control_system()) AS system,
                   current_setting('server_version_num')::int AS version,
                   CASE WHEN r.standby THEN
                       greatest(coalesce(w.received_tli,
                                         (SELECT max(CASE WHEN (pg_stat_file('pg_wal/' || t || '.history', true)).size > 0
                                                          THEN ('x' || t)::bit(32)::int END)
                                          FROM (SELECT DISTINCT left(name, 8) AS t FROM pg_ls_dir('pg_wal') name
                                                WHERE octet_length(name) = 24 AND ltrim(name, '0123456789ABCDEF') = '') f)),
                                (SELECT min_recovery_end_timeline FROM pg_control_recovery()),
                                (SELECT timeline_id FROM pg_control_checkpoint()))
                   ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END AS timeline,
                   CASE WHEN NOT r.standby THEN pg_current_wal_flush_lsn()
                   WHEN pg_last_wal_receive_lsn() IS NOT NULL
                   THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) END AS position,
                   CASE WHEN r.standby THEN r.replayed END AS replayed,
                   w.status, w.sender_host, w.flushed_lsn, w.latest_end_lsn,
                   CASE WHEN r.standby THEN pg_is_wal_replay_paused() END AS paused,
                   CASE WHEN r.standby THEN
                       (SELECT CASE WHEN wait_event_type = 'Lock' OR wait_event IN ('BufferPin', 'BufferCleanup') OR wait_event LIKE 'RecoveryConflict%'
                                    THEN 'RECOVERY_CONFLICT'
                                    WHEN wait_event IN ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval',
                                                        'RestoreCommand', 'WalReceiverExit')
                                    THEN 'WAITING_FOR_WAL' ELSE 'APPLYING' END
                        FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup')
                   END AS startup,
                   extract(epoch FROM clock_timestamp() - w.last_msg_receipt_time) AS silence_seconds,
                   w.last_msg_receipt_time::text AS received_at, (extract(epoch FROM clock_timestamp()) * 1000)::bigint AS clock_millis,
                   (SELECT max(greatest(age(datfrozenxid), mxid_age(datminmxid))) FROM pg_database WHERE datconnlimit <> -2) AS id_age,
                   current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
                   - clients.count AS connections, clients.long_transactions,
                   CASE WHEN r.standby THEN
                       extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()
                                          - coalesce(w.last_msg_receipt_time - w.last_msg_send_time, '0') -- the hosts' clocks may differ
                                          - current_setting('recovery_min_apply_delay')::interval)
                   END AS behind_seconds,
                   current_setting('matriarch.parameters', true) AS declared,
                   (SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_get_replication_slots()
                    WHERE NOT temporary AND wal_status IS DISTINCT FROM 'lost') AS slots,
                   (SELECT string_agg(n, ', ')
                    FROM unnest(string_to_array(translate(lower(current_setting('synchronized_standby_slots', true)), ' "', ''), ',')) n
                    WHERE NOT r.standby AND n NOT IN (SELECT slot_name FROM pg_get_replication_slots() WHERE active)
                      AND EXISTS (SELECT FROM pg_get_replication_slots() s WHERE (to_jsonb(s) ->> 'failover')::bool)) AS awaited,
                   $TLS AS tls,
                   pg_conf_load_time()::text AS loaded_at
            FROM (SELECT pg_is_in_recovery() AS standby, pg_last_wal_replay_lsn() AS replayed) r
            LEFT JOIN pg_stat_get_wal_receiver() w ON w.pid IS NOT NULL,
                 (SELECT count(*)::int, $LONG AS long_transactions FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend') clients
            """.replace("$TLS", ServerTls.LOADED).replace("$LONG", OpenTransaction.LONG_ONES);

    private static final String QUERY = "EXECUTE matriarch_standbys; EXECUTE matriarch_status";

    private final PendingParameters parameters;
    private final ReceiverSilence silence = new ReceiverSilence(Ticker.system());

    /** The session that has the statements. Planning them takes the server longer than running them. */
    private Optional<Connection> prepared = Optional.empty();

    /** The last complete report of that session. */
    private Optional<PostgresReport> last = Optional.empty();

    private volatile String longTransactions = "";

    /** @param parameters caches the pending parameters between queries */
    StatusQuery(PendingParameters parameters) {
        this.parameters = parameters;
    }

    /** @throws SQLException also when the server is promoted in the middle of it */
    PostgresReport run(Connection connection) throws SQLException {
        try {
            last = Optional.of(complete(connection));
            return last.get();
        } catch (SQLException failed) {
            var primary = last.filter(
                            report -> report.isWritable() && Sql.LOCK_NOT_AVAILABLE.equals(failed.getSQLState()))
                    .orElseThrow(() -> failed);
            return withNewPositions(primary, connection);
        }
    }

    /** Any role can queue an exclusive lock on a catalog, too. What the pg_rpo guard and the synchronous set need comes from functions alone. */
    private static PostgresReport withNewPositions(PostgresReport primary, Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute("EXECUTE matriarch_standbys");
            var standbys = standbys(statement);
            var position = Lsn.parse(
                    Sql.values(connection, "EXECUTE matriarch_position").getFirst());
            return primary.with()
                    .position(Optional.of(position))
                    .standbys(standbys)
                    .build();
        }
    }

    private static List<StandbyLink> standbys(Statement statement) throws SQLException {
        var links = new ArrayList<StandbyLink>();
        try (var result = statement.getResultSet()) {
            while (result.next()) {
                links.add(standby(result));
            }
        }
        return links;
    }

    private PostgresReport complete(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            if (!prepared.equals(Optional.of(connection))) {
                last = Optional.empty();
                statement.execute(PREPARE);
                prepared = Optional.of(connection);
            }
            silence.asking();
            statement.execute(QUERY);
            var standbys = standbys(statement);
            statement.getMoreResults();
            try (var result = statement.getResultSet()) {
                result.next();
                var report = report(row(result), standbys);
                longTransactions = Objects.requireNonNullElse(result.getString("long_transactions"), "");
                var declared = result.getString("declared");
                var slots = slots(result);
                return report.with(parameters
                        .at(connection, declared, result.getString("loaded_at"))
                        .with(slots)
                        .with(ServerTls.report(result.getString("tls"))));
            }
        }
    }

    /** As of the last query. For any thread. */
    List<String> longTransactions() {
        return longTransactions.lines().toList();
    }

    private static SlotReport slots(ResultSet result) throws SQLException {
        return new SlotReport(
                Optional.ofNullable(result.getString("slots"))
                        .map(names -> List.of(names.split(" ")))
                        .orElse(List.of()),
                new TreeMap<>(),
                Optional.ofNullable(result.getString("awaited"))
                        .map(
                                "consumers of failover slots wait for %s: in synchronized_standby_slots, but missing or inactive"
                                        ::formatted)
                        .stream()
                        .toList(),
                false);
    }

    private record Row(
            boolean standby,
            SystemIdentifier system,
            int version,
            Optional<Timeline> timeline,
            Optional<Lsn> position,
            Optional<Lsn> replayed,
            Optional<Upstream> upstream,
            Optional<Replay> replay,
            ResourceHeadroom supplies) {}

    private Row row(ResultSet result) throws SQLException {
        var standby = result.getBoolean("standby");
        var timeline = result.getInt("timeline");
        return new Row(
                standby,
                new SystemIdentifier(result.getString("system")),
                result.getInt("version"),
                timeline == 0 ? Optional.empty() : Optional.of(new Timeline(timeline)),
                lsn(result.getString("position")),
                lsn(result.getString("replayed")),
                standby ? Optional.of(upstream(result)) : Optional.empty(),
                standby
                        ? Optional.of(new Replay(
                                result.getBoolean("paused"),
                                lsn(result.getString("latest_end_lsn")),
                                Optional.ofNullable(result.getString("startup")).map(PostgresReport.Startup::valueOf)))
                        : Optional.empty(),
                new ResourceHeadroom(
                        Optional.of(result.getInt("connections")),
                        Optional.empty(),
                        Optional.empty(),
                        duration(result.getBigDecimal("behind_seconds")),
                        Optional.empty(),
                        Optional.of(new ServerAge(result.getLong("clock_millis"), result.getLong("id_age")))));
    }

    private static PostgresReport report(Row row, List<StandbyLink> standbys) {
        return new PostgresReport(
                        ServerState.RUNNING,
                        Optional.of(row.standby() ? ServerRole.STANDBY : ServerRole.PRIMARY),
                        Optional.of(row.system()),
                        row.timeline(),
                        row.position(),
                        row.replayed(),
                        row.upstream(),
                        standbys,
                        Optional.of(row.version()),
                        Optional.empty())
                .with()
                .supplies(row.supplies())
                .replay(row.replay())
                .build();
    }

    private Upstream upstream(ResultSet result) throws SQLException {
        var receivedAt = String.valueOf(result.getString("received_at"));
        return new Upstream(
                address(result.getString("sender_host")),
                "streaming".equals(result.getString("status")),
                duration(result.getBigDecimal("silence_seconds")).map(told -> silence.bounded(receivedAt, told)),
                lsn(result.getString("flushed_lsn")));
    }

    private static Optional<Duration> duration(@Nullable BigDecimal seconds) {
        return Optional.ofNullable(seconds)
                .map(s -> Duration.ofMillis(Math.max(0, s.movePointRight(3).longValue())));
    }

    private static StandbyLink standby(ResultSet result) throws SQLException {
        return new StandbyLink(
                result.getString("application_name"),
                Optional.ofNullable(result.getString("state")).orElse(""),
                lsn(result.getString("sent_lsn")),
                lsn(result.getString("flush_lsn")),
                lsn(result.getString("replay_lsn")));
    }

    private static Optional<Lsn> lsn(@Nullable String text) {
        return Optional.ofNullable(text).map(Lsn::parse);
    }

    /** The agent configures only addresses, so a host name comes from a setting that it has not written. */
    private static Optional<NodeAddress> address(@Nullable String host) {
        try {
            return Optional.ofNullable(host).map(NodeAddress::new);
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }
}
