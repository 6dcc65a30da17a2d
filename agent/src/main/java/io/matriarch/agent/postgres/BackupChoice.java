package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.Stanza.Archive;
import io.matriarch.agent.postgres.Stanza.Kept;
import io.matriarch.protocol.agent.ArchiveReport.Backup;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.spec.RecoveryTarget;
import io.matriarch.protocol.spec.Restoration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * With which backup a restore begins. pgBackRest takes the last one before the target. But PostgreSQL goes by the history of one timeline,
 * and finds no way to it from a backup of what was taken back since by another restore.
 */
sealed interface BackupChoice {

    record Found(Backup backup) implements BackupChoice {}

    record None(String why) implements BackupChoice {}

    /**
     * Chooses the newest backup that leads to the target, or the one that is asked for.
     *
     * @param ours the system of the data that are there, which cannot go on as another; empty where there are none
     * @param historyOf by which history to go in an archive; empty when that cannot be read
     * @param inVain labels of those from which the target was not reached
     */
    static BackupChoice of(
            ClusterName cluster,
            Stanza stanza,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<SystemIdentifier> ours,
            Restoration restoration,
            Function<Archive, Optional<TimelineHistory>> historyOf,
            List<String> inVain) {
        var archives = stanza.archives().stream()
                .filter(archive ->
                        ours.filter(system -> !system.equals(archive.system())).isEmpty())
                .toList();
        if (restoration.backup().isPresent()) {
            return named(cluster, restoration.backup().get(), archives, stanza);
        }
        for (var archive : archives.reversed()) {
            var earlier = archive.backups().stream()
                    .filter(kept -> endedBefore(restoration.target(), kept.backup()))
                    .filter(kept -> !inVain.contains(kept.backup().label()))
                    .toList();
            if (!earlier.isEmpty()) {
                var history = historyOf.apply(archive);
                return earlier.reversed().stream()
                        .filter(kept -> history.filter(way -> !way.passes(
                                        kept.timeline(), kept.backup().to()))
                                .isEmpty())
                        .<BackupChoice>map(kept -> new Found(kept.backup()))
                        .findFirst()
                        .orElseGet(() -> new None("no backup of %s in this host's repository can be recovered to %s"
                                .formatted(cluster, restoration.sentence())));
            }
        }
        var none = "this host's repository has no backup of " + cluster;
        var any = archives.stream().anyMatch(archive -> !archive.backups().isEmpty());
        return new None(any ? none + " from before " + restoration.target().sentence() : none);
    }

    private static BackupChoice named(ClusterName cluster, String label, List<Archive> archives, Stanza stanza) {
        return labelled(label, archives)
                .<BackupChoice>map(Found::new)
                .orElseGet(() -> new None((labelled(label, stanza.archives()).isPresent()
                                ? "backup %s belongs to an earlier cluster named %s: restore it into a new cluster (pg_pitr)"
                                : "this host's repository has no backup %s of %s")
                        .formatted(label, cluster)));
    }

    private static Optional<Backup> labelled(String label, List<Archive> archives) {
        return archives.stream()
                .flatMap(archive -> archive.backups().stream())
                .map(Kept::backup)
                .filter(backup -> backup.label().equals(label))
                .findFirst();
    }

    private static boolean endedBefore(RecoveryTarget target, Backup backup) {
        return switch (target) {
            case RecoveryTarget.Moment(var at) -> backup.endedAt().isBefore(at);
            case RecoveryTarget.Position(var lsn) -> lsn.isAtLeast(backup.to());
            case RecoveryTarget.Transaction _,
                    RecoveryTarget.RestorePoint _,
                    RecoveryTarget.EndOfBackup _,
                    RecoveryTarget.EndOfWal _ -> true;
        };
    }
}
