package io.matriarch.agent;

import io.matriarch.protocol.agent.AgentReport.Ailment;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.Supplies;
import io.matriarch.protocol.agent.Supplies.Disk;
import java.time.Duration;
import java.util.Optional;

/** What a server that runs is about to run out of, or has: known before a commit fails for it. */
final class Shortages {

    private static final long GIB = 1L << 30;

    /** Whoever has less than both of these has to do something about it today. */
    private static final double LITTLE = 0.10;

    private static final long LITTLE_BYTES = 20 * GIB;

    /** And here the next burst of writes finds no room: for data it is refused, for WAL it ends in a panic. */
    private static final double NOTHING = 0.02;

    private static final long NOTHING_BYTES = GIB;

    private static final Duration FAR_BEHIND = Duration.ofMinutes(10);

    private Shortages() {}

    /** The worst of them. */
    static Optional<Ailment> of(PostgresReport server) {
        var supplies = server.supplies();
        if (isBelow(supplies.walDisk(), NOTHING, NOTHING_BYTES)) {
            return Optional.of(Ailment.WAL_DISK_FULL);
        }
        if (isBelow(supplies.dataDisk(), NOTHING, NOTHING_BYTES)) {
            return Optional.of(Ailment.DATA_DISK_FULL);
        }
        if (supplies.connections().filter(left -> left <= 0).isPresent()) {
            return Optional.of(Ailment.CONNECTIONS_EXHAUSTED);
        }
        if (isBelow(supplies.walDisk(), LITTLE, LITTLE_BYTES) || isBelow(supplies.dataDisk(), LITTLE, LITTLE_BYTES)) {
            return Optional.of(Ailment.DISK_NEARLY_FULL);
        }
        return isFarBehind(supplies) ? Optional.of(Ailment.FAR_BEHIND) : Optional.empty();
    }

    /** Whether it leaves no room for the next write. */
    static boolean stopsWrites(Ailment shortage) {
        return shortage == Ailment.WAL_DISK_FULL || shortage == Ailment.DATA_DISK_FULL;
    }

    private static boolean isBelow(Optional<Disk> disk, double share, long bytes) {
        return disk.isPresent()
                && disk.get().freeBytes() < share * disk.get().totalBytes()
                && disk.get().freeBytes() < bytes;
    }

    private static boolean isFarBehind(Supplies supplies) {
        return supplies.behind().filter(time -> time.compareTo(FAR_BEHIND) > 0).isPresent();
    }
}
