package io.matriarch.agent.recovery;

import io.matriarch.agent.backup.BackupManifest;
import io.matriarch.agent.directory.ControlBytes;
import io.matriarch.agent.directory.DataReplacement;
import io.matriarch.agent.directory.RestoredData;
import io.matriarch.agent.directory.Tablespaces;
import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.system.DiskSpace;
import io.matriarch.agent.system.Inodes;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.core.recovery.RestorePlan;
import io.matriarch.core.recovery.ScratchSpace;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.disk.DiskLimits;
import io.matriarch.protocol.report.ResourceHeadroom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * What makes a restore fail on this host and is known before it copies a file. A dry run and its command both ask this.
 *
 * @param isCopy whether it is for a drill or a branch, which keep all their files beside the data directory
 */
public record RestoreCheck(Home home, RestoreSources.Source source, RecoveryTarget target, boolean isCopy) {

    /** The recovery would replay the creation of a tablespace. A later backup may avoid that, but no other host does. */
    public static final class LaterTablespace extends IOException {
        private static final long serialVersionUID = 1;

        LaterTablespace(RestorePlan plan) {
            super(
                    "a tablespace was created after backup %s began, and replaying that would write to its location, which may be in use: use a later backup, or a new cluster on other hosts (pg_pitr)"
                            .formatted(plan.backup().label()));
        }
    }

    /** @throws IOException with the first obstacle */
    public void require() throws IOException {
        var manifest = source.manifest();
        for (var link : manifest.lacks(home.data())) {
            if (replaysCreationOf(link)) {
                throw new LaterTablespace(source.plan());
            }
        }
        for (var need : needs(manifest).entrySet()) {
            var lack = DiskSpace.at(need.getKey())
                    .flatMap(disk -> ScratchSpace.lack(disk, need.getValue().bytes(), reserve(need.getKey(), disk)))
                    .or(() -> Inodes.at(need.getKey())
                            .filter(inodes -> inodes.spare() < need.getValue().files())
                            .map(inodes -> "not enough inodes to restore %d files: %d are free"
                                    .formatted(need.getValue().files(), inodes.free())));
            if (lack.isPresent()) {
                throw new IOException(lack.get() + " in " + need.getKey());
            }
        }
    }

    /** False where only replay can tell. A link is never older than its tablespace. */
    private boolean replaysCreationOf(Path link) throws IOException {
        var isOwnHistory = ControlBytes.read(home.data().resolve("global/pg_control"))
                .filter(control -> control.system()
                                .equals(source.plan().archive().system())
                        && control.timeline().equals(source.plan().path().timeline()))
                .isPresent();
        var created = Files.getLastModifiedTime(link, LinkOption.NOFOLLOW_LINKS).toInstant();
        return isOwnHistory
                && (target instanceof RecoveryTarget.Moment(var at)
                        ? at.isAfter(created)
                        : target instanceof RecoveryTarget.EndOfWal
                                && !source.plan().endsInGap()
                                && source.plan().reach().archivedAt().isAfter(created));
    }

    /** With one directory for each file system. An amount is negative where the restore frees more than it takes. */
    private Map<Path, BackupManifest.Amount> needs(BackupManifest manifest) throws IOException {
        var volumes = new HashMap<Object, Path>();
        var needs = new LinkedHashMap<Path, BackupManifest.Amount>();
        var wal = new BackupManifest.Amount(walBytes(), 0);
        needs.put(volumeOf(dataPlace(), volumes), wal);
        var liveWal = home.data().resolve("pg_wal");
        if (!isCopy && Files.isSymbolicLink(liveWal)) {
            needs.putIfAbsent(volumeOf(liveWal, volumes), wal);
        }
        var locations =
                isCopy ? Map.<String, Path>of() : DataReplacement.onThisHost(home.data(), manifest.tablespaces());
        for (var part : manifest.amounts().entrySet()) {
            needs.merge(
                    volumeOf(locations.getOrDefault(part.getKey(), dataPlace()), volumes),
                    part.getValue(),
                    BackupManifest.Amount::plus);
        }
        for (var leftover : leftovers()) {
            needs.computeIfPresent(volumeOf(leftover, volumes), (_, need) -> without(need, leftover));
        }
        return needs;
    }

    /** What earlier restores have left. A restore deletes it first. */
    private List<Path> leftovers() throws IOException {
        var found = new ArrayList<Path>();
        for (var infix : isCopy ? List.<String>of() : List.of(RestoredData.BEING_MADE, RestoredData.MADE)) {
            for (var earlier : ServerFiles.siblings(home.data(), infix)) {
                found.add(earlier);
                Optional.of(earlier.resolve("pg_wal"))
                        .filter(Files::isSymbolicLink)
                        .ifPresent(found::add);
                found.addAll(Tablespaces.links(earlier).values());
            }
        }
        return found;
    }

    private static BackupManifest.Amount without(BackupManifest.Amount need, Path leftover) {
        try (var files = Files.walk(leftover.toRealPath())) {
            var sizes = files.mapToLong(file -> file.toFile().length()).summaryStatistics();
            return new BackupManifest.Amount(need.bytes() - sizes.getSum(), need.files() - sizes.getCount());
        } catch (IOException | UncheckedIOException beingDeleted) {
            return need;
        }
    }

    private Path dataPlace() {
        return !isCopy && Files.isSymbolicLink(home.data())
                ? home.data()
                : Objects.requireNonNull(home.data().getParent());
    }

    private static Path volumeOf(Path place, Map<Object, Path> known) throws IOException {
        return Files.exists(place)
                ? known.computeIfAbsent(Files.getAttribute(place, "unix:dev"), _ -> place)
                : volumeOf(Objects.requireNonNull(place.getParent()), known);
    }

    private long walBytes() throws IOException {
        var keepsAll = Files.exists(home.data().resolve("global/pg_control")) && ReplayedWal.isAllKept(home.data());
        return Math.min(
                source.plan().walBytes(target),
                keepsAll ? Long.MAX_VALUE : ScratchSpace.KEPT_WAL_BYTES + WalPrefetch.QUEUE_BYTES);
    }

    private long reserve(Path volume, ResourceHeadroom.Disk disk) {
        if (isCopy) {
            return ScratchSpace.reserve(disk);
        }
        return volume.equals(dataPlace()) ? ScratchSpace.SPARE_BYTES : new DiskLimits(disk.totalBytes()).cleanUp();
    }
}
