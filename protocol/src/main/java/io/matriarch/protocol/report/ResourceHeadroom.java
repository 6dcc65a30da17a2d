package io.matriarch.protocol.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.Optional;

/**
 * The resources that a running server can run out of. Each is absent if it was not measured.
 *
 * @param connections how many more clients can connect, without the slots that are reserved for superusers
 * @param dataDisk the file system of the data directory
 * @param walDisk the file system of the WAL, which may be the same
 * @param behind on a standby, the age of the last replayed commit, less a declared delay
 * @param space all file systems with their forecasts; absent from an older agent
 */
@Withers
public record ResourceHeadroom(
        Optional<Integer> connections,
        Optional<Disk> dataDisk,
        Optional<Disk> walDisk,
        Optional<Duration> behind,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DiskReport> space,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ServerAge> age)
        implements ResourceHeadroomBuilder.With {

    /** Without forecasts. */
    public ResourceHeadroom(
            Optional<Integer> connections, Optional<Disk> dataDisk, Optional<Disk> walDisk, Optional<Duration> behind) {
        this(connections, dataDisk, walDisk, behind, Optional.empty(), Optional.empty());
    }

    public static final ResourceHeadroom UNKNOWN =
            new ResourceHeadroom(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** For a server that refuses connections because no slot is left. */
    public static final ResourceHeadroom NO_CONNECTION_LEFT =
            new ResourceHeadroom(Optional.of(0), Optional.empty(), Optional.empty(), Optional.empty());

    /** A file system, as seen by the account that writes to it. */
    public record Disk(long freeBytes, long totalBytes) {}

    /** The free bytes on the fuller disk. */
    public Optional<Long> leastFreeBytes() {
        return dataDisk.isPresent() && walDisk.isPresent()
                ? Optional.of(Math.min(dataDisk.get().freeBytes(), walDisk.get().freeBytes()))
                : dataDisk.or(() -> walDisk).map(Disk::freeBytes);
    }

    /** The same without what only a responding server can report. */
    public ResourceHeadroom disks() {
        return new ResourceHeadroom(Optional.empty(), dataDisk, walDisk, Optional.empty()).withSpace(space);
    }

    /** The same with these disks. */
    public ResourceHeadroom withDisks(Optional<Disk> data, Optional<Disk> wal) {
        return with().dataDisk(data).walDisk(wal).build();
    }

    public ResourceHeadroom with(DiskReport report) {
        return withSpace(Optional.of(report));
    }
}
