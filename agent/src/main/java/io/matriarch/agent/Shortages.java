package io.matriarch.agent;

import io.matriarch.protocol.agent.AgentReport.Ailment;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.Supplies;
import io.matriarch.protocol.agent.Supplies.Disk;
import io.matriarch.protocol.internal.disk.DiskLimits;
import io.matriarch.protocol.internal.disk.DiskReport;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Finds the resources that a server is short of, before a commit fails for lack of them. */
final class Shortages {

    private static final Duration FAR_BEHIND = Duration.ofMinutes(10);

    private Shortages() {}

    /** The most serious shortage. */
    static Optional<Ailment> of(PostgresReport server) {
        var supplies = server.supplies();
        if (isBelow(supplies.walDisk(), DiskLimits::switchOver)
                || anyVolume(supplies, volume -> volume.holdsWal() && volume.almostFull())) {
            return Optional.of(Ailment.WAL_DISK_FULL);
        }
        if (isBelow(supplies.dataDisk(), DiskLimits::switchOver)
                || anyVolume(supplies, DiskReport.Volume::almostFull)) {
            return Optional.of(Ailment.DATA_DISK_FULL);
        }
        if (supplies.connections().filter(left -> left <= 0).isPresent()) {
            return Optional.of(Ailment.CONNECTIONS_EXHAUSTED);
        }
        if (isBelow(supplies.walDisk(), DiskLimits::low)
                || isBelow(supplies.dataDisk(), DiskLimits::low)
                || anyVolume(
                        supplies, volume -> volume.freeBytes() < volume.limits().low())) {
            return Optional.of(Ailment.DISK_NEARLY_FULL);
        }
        return isFarBehind(supplies) ? Optional.of(Ailment.FAR_BEHIND) : Optional.empty();
    }

    /** Whether it leaves no disk space for the next write. */
    static boolean stopsWrites(Ailment shortage) {
        return shortage == Ailment.WAL_DISK_FULL || shortage == Ailment.DATA_DISK_FULL;
    }

    private static boolean isBelow(Optional<Disk> disk, ToLongFunction<DiskLimits> limit) {
        return disk.isPresent()
                && disk.get().freeBytes()
                        < limit.applyAsLong(new DiskLimits(disk.get().totalBytes()));
    }

    /** These include tablespaces, and count as full until writes may resume. */
    private static boolean anyVolume(Supplies supplies, Predicate<DiskReport.Volume> condition) {
        return supplies.space().isPresent()
                && supplies.space().get().volumes().stream().anyMatch(condition);
    }

    private static boolean isFarBehind(Supplies supplies) {
        return supplies.behind().filter(time -> time.compareTo(FAR_BEHIND) > 0).isPresent();
    }
}
