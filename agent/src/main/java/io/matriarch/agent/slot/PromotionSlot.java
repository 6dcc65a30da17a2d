package io.matriarch.agent.slot;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.sql.SqlStep;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * A temporary replication slot that keeps the WAL from a standby's last restartpoint on across its promotion. A rewound former primary
 * replays from the last common checkpoint, which is not before that. Slots that are made after the promotion begin at the first checkpoint
 * of the new timeline, so those of absent members are made as copies of this one.
 */
public final class PromotionSlot {

    static final String NAME = "matriarch_promotion";

    private PromotionSlot() {}

    /** It lasts until {@link #drop}, or until this connection is closed. */
    public static boolean reserve(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            return statement.execute("""
                    SELECT pg_catalog.pg_create_physical_replication_slot('%1$s', true, true)
                    WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_replication_slots WHERE slot_name = '%1$s')""".formatted(NAME));
        }
    }

    /** Whether this connection has it. */
    static boolean isHeld(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("""
                        SELECT FROM pg_catalog.pg_replication_slots
                        WHERE slot_name = '%s' AND active_pid = pg_catalog.pg_backend_pid()""".formatted(NAME))) {
            return rows.next();
        }
    }

    /**
     * Makes a member's slot as a copy, unless that has used up half of {@code max_slot_wal_keep_size} already: a slot that is invalidated
     * soon keeps less than one that begins now.
     */
    public static SqlStep copyAs(String slot) {
        return new SqlStep("slot " + slot, """
                SELECT pg_catalog.pg_copy_physical_replication_slot(slot_name, %1$s, false) FROM pg_catalog.pg_replication_slots
                WHERE slot_name = '%2$s' AND restart_lsn IS NOT NULL
                  AND coalesce(safe_wal_size > pg_catalog.pg_current_wal_lsn() - restart_lsn, true)
                  AND NOT EXISTS (SELECT FROM pg_catalog.pg_replication_slots WHERE slot_name = %1$s)""".formatted(Quoting.literal(slot), NAME));
    }

    static SqlStep drop() {
        return new SqlStep("slot " + NAME, "SELECT pg_catalog.pg_drop_replication_slot('%s')".formatted(NAME));
    }
}
