package io.matriarch.agent.slot;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.state.SitePair;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A row of pg_replication_slots that is not temporary.
 *
 * @param database with {@code plugin} empty for a physical slot
 * @param confirmed up to where the consumer of a logical slot has everything; empty while the slot is being created
 * @param holdsCatalog whether it has a catalog_xmin
 * @param holdsRows whether it has an xmin
 * @param invalid whether WAL or catalog rows that it needs were removed
 * @param failover whether PostgreSQL 17 or later synchronizes it, where sync_replication_slots is on
 * @param synced whether that has created it; on a standby it can then be neither advanced nor dropped
 */
public record ReplicationSlot(
        String name,
        String database,
        String plugin,
        boolean active,
        Optional<Lsn> restart,
        Optional<Lsn> confirmed,
        boolean holdsCatalog,
        boolean holdsRows,
        boolean invalid,
        boolean failover,
        boolean synced) {

    /** The slots of a subscription's initial table copies, which restart by themselves. */
    private static final Pattern TABLE_SYNC = Pattern.compile("pg_\\d+_sync_\\d+_\\d+");

    /** From PostgreSQL 19 on, a primary makes it for subscriptions with retain_dead_tuples. SQL can neither create nor drop it. */
    public static final String CONFLICT_DETECTION = "pg_conflict_detection";

    /** Before it, that name is free for users. */
    static final int FIRST_WITH_CONFLICT_DETECTION = 19;

    private static final String QUERY = """
            SELECT slot_name, coalesce(database, ''), coalesce(plugin, ''), active, restart_lsn, confirmed_flush_lsn,
                   catalog_xmin IS NOT NULL, xmin IS NOT NULL,
                   coalesce(wal_status = 'lost', false) OR coalesce((to_jsonb(s) ->> 'conflicting')::bool, false),
                   coalesce((to_jsonb(s) ->> 'failover')::bool, false),
                   coalesce((to_jsonb(s) ->> 'synced')::bool, false)
            FROM pg_replication_slots s WHERE NOT temporary""";

    public static SortedMap<String, ReplicationSlot> read(Connection connection) throws SQLException {
        var slots = new TreeMap<String, ReplicationSlot>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(QUERY)) {
            while (rows.next()) {
                slots.put(
                        rows.getString(1),
                        new ReplicationSlot(
                                rows.getString(1),
                                rows.getString(2),
                                rows.getString(3),
                                rows.getBoolean(4),
                                Optional.ofNullable(rows.getString(5)).map(Lsn::parse),
                                Optional.ofNullable(rows.getString(6)).map(Lsn::parse),
                                rows.getBoolean(7),
                                rows.getBoolean(8),
                                rows.getBoolean(9),
                                rows.getBoolean(10),
                                rows.getBoolean(11)));
            }
        }
        return slots;
    }

    public static boolean isOfAMember(String name, ClusterName cluster) {
        var prefix = cluster.value().toLowerCase(Locale.ROOT).replace('-', '_') + "_";
        return name.equals(SitePair.SLOT)
                || (name.startsWith(prefix) && name.substring(prefix.length()).matches("\\d+"));
    }

    public static boolean isOfAUser(String name, ClusterName cluster, int majorVersion) {
        return !isOfAMember(name, cluster)
                && !isOfATableCopy(name)
                && !(name.equals(CONFLICT_DETECTION) && majorVersion >= FIRST_WITH_CONFLICT_DETECTION);
    }

    public static boolean isOfATableCopy(String name) {
        return TABLE_SYNC.matcher(name).matches();
    }

    public boolean isLogical() {
        return !database.isEmpty();
    }

    /** Where its consumer goes on. */
    public Optional<Lsn> position() {
        return isLogical() ? confirmed : restart;
    }

    /** Whether this slot can be advanced to where {@code original} is. */
    public boolean canFollow(ReplicationSlot original) {
        // The feedback of a former consumer stays in a physical slot however far that is advanced.
        var pinsRows = !isLogical() && !active && (holdsRows || holdsCatalog);
        return !invalid
                && !pinsRows
                && database.equals(original.database)
                && plugin.equals(original.plugin)
                && restart.isPresent() == original.restart.isPresent();
    }
}
