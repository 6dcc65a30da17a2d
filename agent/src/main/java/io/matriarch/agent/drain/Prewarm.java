package io.matriarch.agent.drain;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.sql.Sql;
import io.matriarch.agent.system.Waiting;
import io.matriarch.etcd.runtime.Deadline;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.SitePair;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a successor read the blocks that are in the primary's shared buffers, the most used first, so that they are in its host's page cache.
 * The replication role may read files for pg_rewind, so no database needs an extension.
 */
public record Prewarm(Home home, ServerSettings settings, Waiting waiting, BooleanSupplier isWanted) {

    private static final Logger LOG = LoggerFactory.getLogger(Prewarm.class);
    private static final int RANGES_AT_ONCE = 512;

    /** Neighbors among 16 blocks are read together. Since that includes the gaps, the total is limited to twice the shared buffers. */
    private static final String RANGES = """
            WITH ranges AS (
                SELECT space, db, file, fork, min(block) AS first, max(block) - min(block) + 1 AS blocks, sum(uses + 1) AS uses
                FROM pg_temp.buffers() AS (id int, file oid, space oid, db oid, fork int2, block int8, dirty bool, uses int2, pins int)
                WHERE file IS NOT NULL GROUP BY space, db, file, fork, block / 16),
            ranked AS (
                SELECT *, sum(blocks) OVER (ORDER BY uses / blocks DESC, space, db, file, fork, first) AS total FROM ranges)
            SELECT CASE space WHEN 1664 THEN 'global' WHEN 1663 THEN 'base/' || db
                        ELSE concat('pg_tblspc/', space, '/PG_', current_setting('server_version_num')::int / 10000, '_', catalog_version_no, '/', db) END
                       || concat('/', file, (ARRAY['_fsm', '_vm', '_init'])[fork], '.' || nullif(first / blocks_per_segment, 0)),
                   first % blocks_per_segment * database_block_size, blocks * database_block_size
            FROM ranked, pg_control_init(), pg_control_system()
            WHERE total * database_block_size <= 2 * pg_size_bytes(current_setting('shared_buffers')) ORDER BY total""";

    private static final String READ = """
            SELECT sum(length(pg_read_binary_file(path, start, bytes, true))) FROM unnest(?::text[], ?::int8[], ?::int8[]) r (path, start, bytes)""";

    private record Range(String path, long start, long bytes) {}

    /** Returns how many bytes were read. A failure is only logged. */
    public long of(InstanceId successor, Sql primary) {
        var limit = settings.cluster().value(NamedSetting.SWITCHOVER_PREWARM).orElseThrow();
        var deadline = waiting.deadline(limit);
        var answer = primary.ask(limit, connection -> {
            var server = find(successor, connection).orElseThrow(() -> new SQLException("its address is unknown"));
            connection.setAutoCommit(false);
            try (var target = new Sql(() -> Sql.Target.replicator(home, settings, server), waiting.ticker());
                    var statement = connection.createStatement()) {
                // The transaction is rolled back, so the function is never seen, and nothing waits for a standby.
                statement.execute("""
            SET LOCAL statement_timeout = %1$d; SET LOCAL idle_in_transaction_session_timeout = %1$d;
            SET LOCAL session_replication_role = replica;
            CREATE FUNCTION pg_temp.buffers() RETURNS SETOF record AS '$libdir/pg_buffercache', 'pg_buffercache_pages' LANGUAGE C""".formatted(limit.toMillis()));
                // The driver would load a plain query's result whole.
                statement.execute("DECLARE hot NO SCROLL CURSOR FOR " + RANGES);
                return readAll(statement, target, deadline);
            } finally {
                connection.rollback();
            }
        });
        answer.toOptional()
                .ifPresentOrElse(
                        bytes -> LOG.info("{} has read {} MiB of the hot blocks", successor, bytes >> 20),
                        () -> LOG.warn("cannot warm the cache of {} completely: {}", successor, answer.problem()));
        return answer.toOptional().orElse(0L);
    }

    /** At the other site the successor is the server that streams from this one. */
    private Optional<Upstream> find(InstanceId successor, Connection connection) throws SQLException {
        if (!successor.equals(SitePair.LINK)) {
            return Member.of(successor, settings.members())
                    .map(member -> new Upstream(
                            successor.value(),
                            member.address(),
                            settings.cluster().port()));
        }
        var linked = Sql.values(
                connection,
                "SELECT host(client_addr) FROM pg_stat_replication WHERE application_name LIKE '%s%%'"
                        .formatted(successor));
        return SitePair.of(settings.cluster())
                .flatMap(pair -> pair.hosts().stream()
                        .filter(host -> linked.stream().map(NodeAddress::new).anyMatch(host::equals))
                        .findFirst()
                        .map(host -> new Upstream(successor.value(), host, pair.port())));
    }

    /** One read runs at a time, which leaves the successor's disk bandwidth for its WAL. */
    private long readAll(Statement source, Sql target, Deadline deadline) throws SQLException {
        var bytes = 0L;
        while (!deadline.hasPassed() && isWanted.getAsBoolean()) {
            var batch = new ArrayList<Range>();
            var ranges = source.executeQuery("FETCH %d FROM hot".formatted(RANGES_AT_ONCE));
            while (ranges.next()) {
                batch.add(new Range(ranges.getString(1), ranges.getLong(2), ranges.getLong(3)));
            }
            if (batch.isEmpty()) {
                break;
            }
            var answer = target.ask(deadline.left(), connection -> read(batch, connection));
            bytes += answer.toOptional().orElseThrow(() -> new SQLException(answer.problem()));
        }
        return bytes;
    }

    private static long read(List<Range> batch, Connection connection) throws SQLException {
        try (var statement = connection.prepareStatement(READ)) {
            statement.setObject(1, batch.stream().map(Range::path).toArray(String[]::new));
            statement.setObject(2, batch.stream().mapToLong(Range::start).toArray());
            statement.setObject(3, batch.stream().mapToLong(Range::bytes).toArray());
            var row = statement.executeQuery();
            return row.next() ? row.getLong(1) : 0;
        }
    }
}
