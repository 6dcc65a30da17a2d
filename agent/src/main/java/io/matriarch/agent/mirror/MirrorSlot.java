package io.matriarch.agent.mirror;

import io.matriarch.agent.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * A temporary replication slot by which a standby keeps the WAL that its mirror lacks, so that it can archive that as the successor. It ends with
 * its session, so nothing that happens to the agent leaves it behind.
 */
final class MirrorSlot {

    private MirrorSlot() {}

    /**
     * The limit is that of other slots, or 4 GiB where they have none.
     *
     * @param mirrored the last segment up to which the mirror has all that the primary has archived
     */
    @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
    static List<String> after(Connection connection, Optional<String> mirrored) throws SQLException {
        return Sql.values(connection, """
            SELECT pg_create_physical_replication_slot('matriarch_mirror', true, true)
            WHERE pg_is_in_recovery() AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = 'matriarch_mirror');
            SELECT pg_replication_slot_advance(slot_name, wanted) FROM pg_replication_slots, least(pg_last_wal_replay_lsn(), greatest(
                '%s/0'::pg_lsn + %d * pg_size_bytes(current_setting('wal_segment_size')),
                pg_last_wal_replay_lsn() - least(pg_last_wal_replay_lsn() - '0/0',
                    pg_size_bytes(coalesce(nullif(current_setting('max_slot_wal_keep_size'), '-1'), '4GB')) / 10 * 9))) wanted
            WHERE slot_name = 'matriarch_mirror' AND restart_lsn < wanted AND pg_is_in_recovery()""".formatted(
                mirrored.map(name -> name.substring(8, 16)).orElse("0"),
                mirrored.map(name -> Long.parseLong(name, 16, 24, 16) + 1).orElse(0L)));
    }
}
