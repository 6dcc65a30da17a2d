package io.matriarch.agent.site;

import io.matriarch.agent.sql.Sql;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.state.SitePair;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;

/**
 * The slot by which a promotable member retains WAL for the other site: from the last checkpoint that both have, which is what a rewind needs.
 * It is advanced before PostgreSQL would invalidate it.
 */
public final class SiteSlot {

    /** Drops it if the condition holds. */
    private static final String DROP =
            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '%s' AND NOT active AND "
                    .formatted(SitePair.SLOT);

    private static final String CREATE = """
            SELECT pg_create_physical_replication_slot('%1$s', true)
            WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '%1$s')""".formatted(SitePair.SLOT);

    /** Where {@code max_slot_wal_keep_size} is unlimited, Matriarch's default applies to this slot. */
    private static final String CAP =
            "SELECT pg_size_bytes(coalesce(nullif(current_setting('max_slot_wal_keep_size'), '-1'), '4GB')) / 10 * 9";

    @SuppressWarnings("InlineFormatString") // beside the other statements
    private static final String ADVANCE = """
            SELECT pg_replication_slot_advance(slot_name, '%2$s') FROM pg_replication_slots
            WHERE slot_name = '%1$s' AND NOT active AND restart_lsn < '%2$s'""";

    private SiteSlot() {}

    public static boolean drop(Connection connection) throws SQLException {
        return !Sql.values(connection, DROP + "true").isEmpty();
    }

    public static void keep(Connection connection, SiteQuery own, Collection<SiteQuery> peers) throws SQLException {
        if (!own.slots().contains(SitePair.SLOT)) {
            Sql.values(connection, DROP + "wal_status = 'lost'");
            Sql.values(connection, CREATE);
        }
        var cap = Long.parseLong(Sql.values(connection, CAP).getFirst());
        Sql.values(connection, ADVANCE.formatted(SitePair.SLOT, target(own, peers, cap)));
    }

    /** A checkpoint on another timeline may lie beyond a fork. */
    static Lsn target(SiteQuery own, Collection<SiteQuery> peers, long capBytes) {
        return peers.stream()
                .filter(peer -> peer.system().equals(own.system())
                        && peer.checkpointTimeline().equals(own.checkpointTimeline()))
                .map(peer -> peer.redo().min(own.redo()))
                .reduce(new Lsn(Math.max(0, own.position().value() - capBytes)), Lsn::max);
    }
}
