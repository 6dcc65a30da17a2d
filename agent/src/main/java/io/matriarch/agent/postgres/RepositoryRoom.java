package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.protocol.agent.Supplies.Disk;
import io.matriarch.protocol.internal.BackrestOptions;
import io.matriarch.protocol.internal.disk.DiskLimits;
import io.matriarch.protocol.spec.BackupSpec;
import io.matriarch.text.Amounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The room that a repository may take on a disk that its server writes to. PostgreSQL stops when that is full, and so would the next leader
 * after a while: backups give way before. A repository elsewhere fills its own disk only.
 */
final class RepositoryRoom {

    /** Whoever has less than both of these keeps it for PostgreSQL. */
    private static final double LITTLE = 0.05;

    private static final long LITTLE_BYTES = 8L << 30;

    private final Home home;
    private final Function<Path, Optional<Disk>> disks;

    RepositoryRoom(Home home, Function<Path, Optional<Disk>> disks) {
        this.home = home;
        this.disks = disks;
    }

    /** Why {@code bytes} more in the repository are too many; empty when they are not. */
    Optional<String> lack(BackupSpec backups, long bytes) {
        return IntStream.rangeClosed(1, backups.repositories())
                .boxed()
                .flatMap(number -> lack(backups, number, bytes).stream())
                .findFirst();
    }

    /** The same for repository 1 or 2 alone. */
    Optional<String> lack(BackupSpec backups, int number, long bytes) {
        return sharedDisks(backups, number)
                .filter(disk -> isLittle(disk.freeBytes() - bytes, disk))
                .findFirst()
                .map(disk ->
                        "not enough disk space for %s on the data volume: %s of %s free; free space or move the repository (pgbackrest_repo)"
                                .formatted(
                                        bytes == 0
                                                ? (stopsArchiving(disk) ? "backups and archived WAL" : "backups")
                                                : "a backup of " + Amounts.bytes(bytes),
                                        Amounts.bytes(disk.freeBytes()),
                                        Amounts.bytes(disk.totalBytes())));
    }

    /** Whether WAL may be archived to repository 1 or 2. */
    boolean takesWal(BackupSpec backups, int number) {
        return sharedDisks(backups, number).noneMatch(RepositoryRoom::stopsArchiving);
    }

    /** After the release of slots, which may make a gap in the archive needless, and before a switchover. */
    private static boolean stopsArchiving(Disk disk) {
        var limits = new DiskLimits(disk.totalBytes());
        return isLittle(disk.freeBytes(), disk) && disk.freeBytes() < (limits.releaseSlots() + limits.switchOver()) / 2;
    }

    private Stream<Disk> sharedDisks(BackupSpec backups, int number) {
        if (backups.isRemote(number)) {
            return Stream.empty();
        }
        var repository = nearest(
                Optional.ofNullable(BackrestOptions.repository(backups, number).get("path"))
                        .map(Path::of)
                        .orElse(home.directory()));
        return Stream.of(home.data(), home.data().resolve("pg_wal"))
                .filter(written -> isOnOneDisk(written, repository))
                .flatMap(written -> disks.apply(written).stream());
    }

    private static boolean isLittle(long freeBytes, Disk disk) {
        return freeBytes < LITTLE * disk.totalBytes() && freeBytes < LITTLE_BYTES;
    }

    /** It is made with the first backup. */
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
