package io.matriarch.agent.disk;

import io.matriarch.core.disk.WalRetention;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;

/** What {@link DiskGuard} asks of PostgreSQL. */
final class DiskQueries {

    /** If ALTER SYSTEM has set the limit of slots, the agent cannot lower it. */
    private static final String WAL = """
            SELECT e.lsn - '0/0' - (('x' || left(o.name, 8))::bit(32)::bigint << 32)
                       - ('x' || right(o.name, 8))::bit(32)::bigint * e.segment AS bytes,
                   e.segment, (SELECT sourcefile LIKE '%.auto.conf' FROM pg_show_all_settings() WHERE name = 'max_slot_wal_keep_size') AS altered,
                   pg_size_bytes(current_setting('wal_keep_size')) AS keep,
                   e.segment * (SELECT count(*) FROM pg_ls_dir('pg_wal/archive_status') name WHERE substr(name, 25) = '.ready') AS unarchived,
                   s.slot_name, e.lsn - s.restart_lsn AS retained, s.active,
                   translate(lower(current_setting('synchronous_standby_names')), '-', '_') ~ ('"' || s.slot_name || '[@"]') AS synchronous
            FROM (SELECT CASE WHEN pg_is_in_recovery() THEN greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
                              ELSE pg_current_wal_lsn() END AS lsn,
                         pg_size_bytes(current_setting('wal_segment_size')) AS segment) e
            CROSS JOIN (SELECT min(substr(name, 9) COLLATE "C") AS name FROM pg_ls_dir('pg_wal') name WHERE name ~ '^[0-9A-F]{24}$') o
            LEFT JOIN pg_get_replication_slots() s ON s.restart_lsn IS NOT NULL AND s.wal_status <> 'lost'
            ORDER BY s.slot_name""";

    private DiskQueries() {}

    /** A temporary file has its backend's process ID in its name. A parallel query has a directory of them, which pg_ls_tmpdir omits. */
    static String cancelTemporaryFiles(DiskVolume volume, long aboveBytes) {
        return """
                SELECT a.pid FROM (
                    SELECT substring(entry FROM '^pgsql_tmp([0-9]+)')::int AS pid, sum((pg_stat_file(concat_ws('/', directory, entry, part), true)).size) AS bytes
                    FROM (SELECT CASE WHEN spcname = 'pg_default' THEN 'base'
                                      ELSE concat('pg_tblspc/', oid, '/PG_', current_setting('server_version_num')::int / 10000, '_', catalog_version_no)
                                 END || '/pgsql_tmp' AS directory
                          FROM pg_tablespace, pg_control_system() WHERE oid = ANY ('{%s}')) d
                    CROSS JOIN pg_ls_dir(directory, true, false) entry
                    LEFT JOIN pg_ls_dir(CASE WHEN entry ~ 'fileset$' THEN directory || '/' || entry END, true, false) part ON true
                    GROUP BY 1) t
                JOIN pg_stat_get_activity(NULL) a USING (pid)
                WHERE CASE WHEN bytes > %d THEN CASE a.state WHEN 'active' THEN pg_cancel_backend(a.pid) ELSE pg_terminate_backend(a.pid) END END""".formatted(String.join(",", volume.tablespaceOids()), aboveBytes);
    }

    static WalRetention wal(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(WAL)) {
            var slots = new ArrayList<WalRetention.Slot>();
            do {
                rows.next();
                if (rows.getString("slot_name") != null) {
                    slots.add(new WalRetention.Slot(
                            rows.getString("slot_name"),
                            rows.getLong("retained"),
                            rows.getBoolean("active"),
                            rows.getBoolean("synchronous")));
                }
            } while (!rows.isLast());
            return new WalRetention(
                    rows.getLong("bytes"),
                    rows.getLong("segment"),
                    rows.getLong("keep"),
                    rows.getLong("unarchived"),
                    slots,
                    rows.getBoolean("altered"));
        }
    }
}
