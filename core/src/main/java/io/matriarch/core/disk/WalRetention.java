package io.matriarch.core.disk;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Why a server still has its WAL. Amounts count back from the end of that WAL.
 *
 * @param keepBytes {@code wal_keep_size}
 * @param keepsSlots whether no slot can be released now
 */
public record WalRetention(
        long bytes, long segmentBytes, long keepBytes, long unarchivedBytes, List<Slot> slots, boolean keepsSlots) {

    /** @param synchronous whether its standby is in {@code synchronous_standby_names} */
    public record Slot(String name, long bytes, boolean active, boolean synchronous) {}

    public WalRetention {
        slots = List.copyOf(slots);
    }

    /** What a checkpoint would leave if only those slots existed. */
    long neededWith(Stream<Slot> kept) {
        return kept.mapToLong(Slot::bytes).reduce(Math.max(keepBytes, unarchivedBytes), Math::max);
    }

    String cause() {
        var most = Math.max(bytes / 2, segmentBytes);
        return slots.stream()
                .max(Comparator.comparingLong(Slot::bytes))
                .filter(slot -> slot.bytes() > Math.max(most, unarchivedBytes))
                .map(slot -> "WAL retained by replication slot " + slot.name())
                .orElse(unarchivedBytes > most ? "WAL that is not archived yet" : DiskCause.WAL.words());
    }
}
