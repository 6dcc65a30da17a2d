package io.matriarch.agent.backup;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.disk.DiskLimits;
import io.matriarch.protocol.report.ResourceHeadroom.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How much of a disk that PostgreSQL writes to a repository may take. A full disk stops PostgreSQL, and later its
 * successor too, so backups stop first. A repository on another disk is not limited.
 */
public final class RepositorySpace {

    /** A disk with less free space than both limits is reserved for PostgreSQL. */
    private static final double LOW_FRACTION = 0.05;

    private static final long LOW_BYTES = 8L << 30;

    private final Home home;
    private final Function<Path, Optional<Disk>> disks;

    public RepositorySpace(Home home, Function<Path, Optional<Disk>> disks) {
        this.home = home;
        this.disks = disks;
    }

    /** Why the repository cannot take {@code bytes} more; empty if it can. */
    public Optional<String> shortage(BackupSpec backups, long bytes) {
        return IntStream.rangeClosed(1, backups.repositories())
                .boxed()
                .flatMap(number -> shortage(backups, number, bytes).stream())
                .findFirst();
    }

    /** The same for repository 1 or 2 alone. */
    Optional<String> shortage(BackupSpec backups, int number, long bytes) {
        return sharedDisks(backups, number)
                .filter(disk -> isLow(disk.freeBytes() - bytes, disk))
                .findFirst()
                .map(disk ->
                        "not enough disk space for %s on the data volume: %s of %s free; free space or move the repository (pgbackrest_repo)"
                                .formatted(
                                        bytes == 0
                                                ? (takesWal(backups, number) ? "backups" : "backups and archived WAL")
                                                : "a backup of " + Amounts.bytes(bytes),
                                        Amounts.bytes(disk.freeBytes()),
                                        Amounts.bytes(disk.totalBytes())));
    }

    /** Whether WAL may be archived to repository 1 or 2. */
    public boolean takesWal(BackupSpec backups, int number) {
        return sharedDisks(backups, number).noneMatch(disk -> stopsArchiving(disk, repository(backups, number)));
    }

    /**
     * The archive may count the space of pg_wal as free, because the disk policy gets that back; this can avoid a gap.
     * Archiving goes on until slots have been released, and stops before a switchover.
     */
    private boolean stopsArchiving(Disk disk, Path repository) {
        var limits = new DiskLimits(disk.totalBytes());
        return isLow(disk.freeBytes(), disk)
                && (disk.freeBytes() < (limits.releaseSlots() + limits.switchOver()) / 2
                        || isLow(disk.freeBytes() + walBytesBeside(repository), disk));
    }

    private long walBytesBeside(Path repository) {
        var wal = home.data().resolve("pg_wal");
        try (var files = Files.list(wal)) {
            return isOnOneDisk(wal, repository)
                    ? files.mapToLong(file -> file.toFile().length()).sum()
                    : 0;
        } catch (IOException | UncheckedIOException unreadable) {
            return 0;
        }
    }

    private Stream<Disk> sharedDisks(BackupSpec backups, int number) {
        if (backups.isRemote(number)) {
            return Stream.empty();
        }
        var repository = repository(backups, number);
        return Stream.of(home.data(), home.data().resolve("pg_wal"))
                .filter(written -> isOnOneDisk(written, repository))
                .flatMap(written -> disks.apply(written).stream());
    }

    private Path repository(BackupSpec backups, int number) {
        return nearest(
                Optional.ofNullable(BackrestOptions.repository(backups, number).get("path"))
                        .map(Path::of)
                        .orElse(home.directory()));
    }

    private static boolean isLow(long freeBytes, Disk disk) {
        return freeBytes < LOW_FRACTION * disk.totalBytes() && freeBytes < LOW_BYTES;
    }

    /** The directory itself is created only by the first backup. */
    private static Path nearest(Path directory) {
        var there = directory;
        while (!Files.exists(there) && there.getParent() != null) {
            there = there.getParent();
        }
        return there;
    }

    private static boolean isOnOneDisk(Path one, Path other) {
        try {
            return Files.getFileStore(one).equals(Files.getFileStore(other));
        } catch (IOException gone) {
            return false;
        }
    }
}
