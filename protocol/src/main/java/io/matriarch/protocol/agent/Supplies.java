package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.internal.disk.DiskReport;
import io.matriarch.protocol.internal.report.ServerAge;
import java.time.Duration;
import java.util.Optional;

/**
 * What a server that runs may run out of. Each is absent where it was not asked for, or could not be told.
 *
 * @param connections how many more clients can connect, not counting the places that are reserved for superusers
 * @param dataDisk the file system of the data directory
 * @param walDisk the file system of the WAL, which may be the same
 * @param behind on a standby, how long ago that was committed which it has applied last, less a delay that is wanted
 * @param space all file systems with their forecasts; absent from an older agent
 */
public record Supplies(
        Optional<Integer> connections,
        Optional<Disk> dataDisk,
        Optional<Disk> walDisk,
        Optional<Duration> behind,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DiskReport> space,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ServerAge> age) {

    public Supplies(
            Optional<Integer> connections,
            Optional<Disk> dataDisk,
            Optional<Disk> walDisk,
            Optional<Duration> behind,
            Optional<DiskReport> space) {
        this(connections, dataDisk, walDisk, behind, space, Optional.empty());
    }

    /** Without forecasts. */
    public Supplies(
            Optional<Integer> connections, Optional<Disk> dataDisk, Optional<Disk> walDisk, Optional<Duration> behind) {
        this(connections, dataDisk, walDisk, behind, Optional.empty());
    }

    public static final Supplies UNKNOWN =
            new Supplies(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Of a server that refuses everybody for that. */
    public static final Supplies NO_CONNECTION_LEFT =
            new Supplies(Optional.of(0), Optional.empty(), Optional.empty(), Optional.empty());

    /** A file system, as the account sees it that writes there. */
    public record Disk(long freeBytes, long totalBytes) {}

    /** Bytes that are left on the disk that has less of them. */
    public Optional<Long> room() {
        return dataDisk.isPresent() && walDisk.isPresent()
                ? Optional.of(Math.min(dataDisk.get().freeBytes(), walDisk.get().freeBytes()))
                : dataDisk.or(() -> walDisk).map(Disk::freeBytes);
    }

    /** The same without what only a server that answers can tell. */
    public Supplies disks() {
        return new Supplies(Optional.empty(), dataDisk, walDisk, Optional.empty(), space);
    }

    /** The same with these disks. */
    public Supplies on(Optional<Disk> data, Optional<Disk> wal) {
        return new Supplies(connections, data, wal, behind, space, age);
    }

    public Supplies with(DiskReport report) {
        return new Supplies(connections, dataDisk, walDisk, behind, Optional.of(report), age);
    }
}
