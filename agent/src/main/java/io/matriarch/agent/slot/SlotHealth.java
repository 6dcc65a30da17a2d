package io.matriarch.agent.slot;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.Condition.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What is wrong with a replication slot, and the cure. The messages have rounded figures, so that they seldom change. */
final class SlotHealth {

    /** The same threshold as in the alert SlotKeepsWal. */
    private static final long MUCH_WAL = 2L << 30;

    private static final long OLD_WITHOUT_CONSUMER = 1_000_000;
    private static final long OLD = 10_000_000;

    private SlotHealth() {}

    static List<Condition> of(SlotPoll.Slot slot, ClusterName cluster) {
        var name = slot.name();
        var isOfAMember = ReplicationSlot.isOfAMember(name, cluster);
        // The agent advances its own slots, and creates a member's lost slot again.
        if (name.startsWith("matriarch_") || (isOfAMember && slot.lost().isPresent())) {
            return List.of();
        }
        if (slot.lost().isPresent()) {
            return List.of(Condition.about(
                    Code.SLOT_LOST,
                    name,
                    "replication slot %1$s is lost (%2$s), and its consumer cannot go on; run SELECT pg_drop_replication_slot('%1$s'), and resynchronize the consumer"
                            .formatted(name, slot.lost().get())));
        }
        var cure = isOfAMember
                ? slot.session().isPresent()
                        ? "see what holds its member up, such as a long query"
                        : "bring its member back, or `matriarch remove` it"
                : "%s, or run SELECT pg_drop_replication_slot('%s')"
                        .formatted(
                                slot.session().isPresent() ? "let its consumer catch up" : "start its consumer", name);
        var found = new ArrayList<Condition>();
        limitInSight(slot)
                .ifPresent(limit -> found.add(Condition.about(
                        Code.SLOT_NEARLY_LOST,
                        name,
                        "replication slot %s has used three quarters of %s, at which it is lost; raise that limit, or %s"
                                .formatted(name, limit, cure))));
        if (slot.retainedBytes() > MUCH_WAL) {
            found.add(Condition.about(
                    Code.SLOT_RETAINS_WAL,
                    name,
                    "replication slot %s retains more than %d GiB of WAL; %s"
                            .formatted(name, Long.highestOneBit(slot.retainedBytes() >> 30), cure)));
        }
        var limit = slot.session().isPresent() ? OLD : OLD_WITHOUT_CONSUMER;
        if (slot.xminAge() > limit) {
            found.add(Condition.about(
                    Code.SLOT_HOLDS_VACUUM,
                    name,
                    "replication slot %s keeps VACUUM from removing the dead rows of more than %d million transactions; %s"
                            .formatted(name, Long.highestOneBit(slot.xminAge() / 1_000_000), cure)));
        }
        return List.copyOf(found);
    }

    private static Optional<String> limitInSight(SlotPoll.Slot slot) {
        if (slot.safeBytes().filter(safe -> 3 * safe < slot.retainedBytes()).isPresent()) {
            return Optional.of("max_slot_wal_keep_size");
        }
        return Optional.of("idle_replication_slot_timeout").filter(_ -> slot.expires());
    }
}
