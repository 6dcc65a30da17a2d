package io.matriarch.agent.slot;

import io.matriarch.agent.postgres.Quoting;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.postgres.WalRetainers;
import io.matriarch.agent.sql.SqlStep;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans a server's physical replication slots: one for every other member that streams. A primary's slots retain WAL
 * from the start. A standby has them in case it is promoted, and they retain no WAL until they are used. With cascading
 * replication, {@link WalRetainers} says which server retains WAL.
 */
public final class SlotPlanner {

    private SlotPlanner() {}

    /**
     * An existing slot.
     *
     * @param reserves whether it retains WAL
     * @param lost whether it was invalidated, because it fell behind {@code max_slot_wal_keep_size}
     */
    public record Slot(String name, boolean active, boolean reserves, boolean lost) {}

    static List<Slot> read(Connection connection) throws SQLException {
        var slots = new ArrayList<Slot>();
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("""
                        SELECT slot_name, active, restart_lsn IS NOT NULL, coalesce(wal_status = 'lost', false)
                        FROM pg_catalog.pg_replication_slots WHERE slot_type = 'physical' AND NOT temporary
                        """)) {
            while (rows.next()) {
                slots.add(new Slot(rows.getString(1), rows.getBoolean(2), rows.getBoolean(3), rows.getBoolean(4)));
            }
        }
        return slots;
    }

    /** The steps for that server. */
    public static List<SqlStep> plan(Connection connection, ServerSettings settings, boolean primary)
            throws SQLException {
        var recorded = MemberSlots.read(connection);
        var steps = new ArrayList<>(plan(
                settings.instance(),
                settings.members(),
                recorded.names(),
                read(connection),
                primary,
                PromotionSlot.isHeld(connection)));
        steps.addAll(recorded.update(settings.members()));
        return steps;
    }

    /**
     * The statements that turn the existing slots into the wanted ones. Only the slots of members, and those in {@code
     * recorded}, are ever dropped.
     *
     * @param recorded the slots of {@link MemberSlots earlier members}
     * @param promoted whether the {@link PromotionSlot} is there
     * @param primary whether the server accepts writes
     */
    public static List<SqlStep> plan(
            InstanceId self,
            List<Member> members,
            Set<String> recorded,
            List<Slot> present,
            boolean primary,
            boolean promoted) {
        // By slot name, whether it has to retain WAL.
        var wanted = new LinkedHashMap<String, Boolean>();
        members.stream()
                .filter(member ->
                        !member.instance().equals(self) && !member.patroni().nostream())
                .forEach(member -> wanted.put(
                        member.instance().slotName(),
                        WalRetainers.retainsFor(member, self, members, primary, other -> isActive(other, present))));
        var steps = new ArrayList<SqlStep>();
        var ours = new TreeSet<>(recorded);
        members.forEach(member -> ours.add(member.instance().slotName()));
        for (var slot : present) {
            var reserves = wanted.get(slot.name());
            var departed = reserves == null && ours.contains(slot.name());
            var useless = reserves != null && !isOfUse(slot, reserves);
            if ((departed || useless) && !slot.active()) {
                steps.add(drop(slot.name()));
            }
        }
        wanted.forEach((name, reserves) -> {
            var slot = with(name, present);
            if (slot.isEmpty() || (!isOfUse(slot.get(), reserves) && !slot.get().active())) {
                if (promoted && primary && reserves) {
                    steps.add(PromotionSlot.copyAs(name));
                }
                steps.add(create(name, reserves));
            }
        });
        if (promoted) {
            steps.add(PromotionSlot.drop());
        }
        return steps;
    }

    private static boolean isOfUse(Slot slot, boolean reserves) {
        return !slot.lost() && slot.reserves() == reserves;
    }

    private static boolean isActive(InstanceId member, List<Slot> present) {
        return with(member.slotName(), present).filter(Slot::active).isPresent();
    }

    private static Optional<Slot> with(String name, List<Slot> present) {
        return present.stream().filter(slot -> slot.name().equals(name)).findFirst();
    }

    /** A standby that has begun to stream by it meanwhile keeps it. */
    private static SqlStep drop(String name) {
        return new SqlStep("slot " + name, """
                SELECT pg_catalog.pg_drop_replication_slot(slot_name) FROM pg_catalog.pg_replication_slots
                WHERE slot_name = %s AND NOT active""".formatted(Quoting.literal(name)));
    }

    private static SqlStep create(String name, boolean reserves) {
        var literal = Quoting.literal(name);
        return new SqlStep("slot " + name, """
                SELECT pg_catalog.pg_create_physical_replication_slot(%s, %s)
                WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_replication_slots WHERE slot_name = %s)""".formatted(literal, reserves, literal));
    }
}
