package io.matriarch.agent.rules;

import io.matriarch.protocol.disk.DiskLimits;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.report.ResourceHeadroom.Disk;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Finds the resources that a server is short of, before a commit fails for lack of them. */
final class ResourceChecks {

    private static final Duration FAR_BEHIND = Duration.ofMinutes(10);

    private ResourceChecks() {}

    /** The most serious shortage. */
    static Optional<HealthCondition> of(PostgresReport server) {
        var supplies = server.supplies();
        if (isBelow(supplies.walDisk(), DiskLimits::switchOver)
                || anyVolume(supplies, volume -> volume.holdsWal() && volume.almostFull())) {
            return Optional.of(HealthCondition.WAL_DISK_FULL);
        }
        if (isBelow(supplies.dataDisk(), DiskLimits::switchOver)
                || anyVolume(supplies, DiskReport.Volume::almostFull)) {
            return Optional.of(HealthCondition.DATA_DISK_FULL);
        }
        if (supplies.connections().filter(left -> left <= 0).isPresent()) {
            return Optional.of(HealthCondition.CONNECTIONS_EXHAUSTED);
        }
        if (isBelow(supplies.walDisk(), DiskLimits::low)
                || isBelow(supplies.dataDisk(), DiskLimits::low)
                || anyVolume(
                        supplies, volume -> volume.freeBytes() < volume.limits().low())) {
            return Optional.of(HealthCondition.DISK_NEARLY_FULL);
        }
        return isFarBehind(supplies) ? Optional.of(HealthCondition.FAR_BEHIND) : Optional.empty();
    }

    /** Whether it leaves no disk space for the next write. */
    static boolean stopsWrites(HealthCondition shortage) {
        return shortage == HealthCondition.WAL_DISK_FULL || shortage == HealthCondition.DATA_DISK_FULL;
    }

    private static boolean isBelow(Optional<Disk> disk, ToLongFunction<DiskLimits> limit) {
        return disk.isPresent()
                && disk.get().freeBytes()
                        < limit.applyAsLong(new DiskLimits(disk.get().totalBytes()));
    }

    /** These include tablespaces, and count as full until writes may resume. */
    private static boolean anyVolume(ResourceHeadroom supplies, Predicate<DiskReport.Volume> condition) {
        return supplies.space().isPresent()
                && supplies.space().get().volumes().stream().anyMatch(condition);
    }

    private static boolean isFarBehind(ResourceHeadroom supplies) {
        return supplies.behind().filter(time -> time.compareTo(FAR_BEHIND) > 0).isPresent();
    }
}
