package io.matriarch.simulator.postgres;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The physical replication slots of one data directory. */
final class Slots {

    /** The restart LSN of a slot that has never been used and reserves no WAL. */
    static final long NOTHING = Long.MAX_VALUE;

    private final List<Slot> all = new ArrayList<>();

    /** One slot, with its restart LSN and the stream that uses it. */
    static final class Slot {
        final String name;
        private long restart;
        private boolean lost;
        private @Nullable WalStream stream;

        Slot(String name, long restart) {
            this.name = name;
            this.restart = restart;
        }

        boolean isLost() {
            return lost;
        }

        boolean isActive() {
            return stream != null;
        }

        private boolean keepsWal() {
            return isActive() || (restart != NOTHING && !lost);
        }

        void takenBy(WalStream by) {
            stream = by;
            restart = restart == NOTHING ? by.acked() : restart;
        }

        void released(WalStream by, long confirmed) {
            if (stream == by) {
                stream = null;
                restart = Math.max(restart, confirmed);
            }
        }

        private long needed() {
            return stream == null ? restart : Math.max(restart, stream.confirmed());
        }
    }

    @Nullable
    Slot named(String name) {
        for (var i = 0; i < all.size(); i++) {
            if (all.get(i).name.equals(name)) {
                return all.get(i);
            }
        }
        return null;
    }

    boolean isActive(String name) {
        var slot = named(name);
        return slot != null && slot.isActive();
    }

    List<String> names() {
        return all.stream().map(slot -> slot.name).sorted().toList();
    }

    /** The slots that retain WAL or are active. */
    List<String> keepingWal() {
        return all.stream()
                .filter(Slot::keepsWal)
                .map(slot -> slot.name)
                .sorted()
                .toList();
    }

    /** The inactive slots that retain WAL. */
    List<String> inactiveKeepingWal() {
        return all.stream()
                .filter(slot -> slot.keepsWal() && !slot.isActive())
                .map(slot -> slot.name)
                .sorted()
                .toList();
    }

    /**
     * Creates a slot that retains WAL from {@code restart}, or {@link #NOTHING}. An existing slot stays if it is active
     * or serves the same purpose.
     */
    void create(String name, long restart) {
        var there = named(name);
        var isOfUse = there != null && !there.lost && (there.restart == NOTHING) == (restart == NOTHING);
        if (there == null || !(isOfUse || there.isActive())) {
            all.remove(there);
            all.add(new Slot(name, restart));
        }
    }

    /** Recreates the slot if it has been invalidated. */
    void renewLost(String name, long restart) {
        var there = named(name);
        if (there != null && there.lost) {
            create(name, restart);
        }
    }

    void dropIdle(Predicate<String> unwanted) {
        all.removeIf(slot -> !slot.isActive() && unwanted.test(slot.name));
    }

    /** The oldest WAL that a slot needs, ignoring slots that are more than {@code limit} bytes behind {@code end}. */
    long oldestNeeded(long end, long limit) {
        var oldest = Long.MAX_VALUE;
        for (var i = 0; i < all.size(); i++) {
            var needed = all.get(i).needed();
            if (!all.get(i).lost && (limit == Long.MAX_VALUE || needed >= end - limit)) {
                oldest = Math.min(oldest, needed);
            }
        }
        return oldest;
    }

    void loseBelow(long oldest) {
        for (var i = 0; i < all.size(); i++) {
            all.get(i).lost |= all.get(i).needed() < oldest;
        }
    }

    /** Makes all slots inactive when the server exits. */
    void releaseAll() {
        for (var i = 0; i < all.size(); i++) {
            all.get(i).stream = null;
        }
    }
}
