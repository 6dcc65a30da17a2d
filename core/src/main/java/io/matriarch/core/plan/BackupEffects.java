package io.matriarch.core.plan;

import io.matriarch.core.decision.Harm;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.IntegrityReport;
import io.matriarch.protocol.wal.Destruction;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The plan of a backup, by the backups that the primary has reported: those of this system in its first repository. */
record BackupEffects(PlanDraft plan) {

    void backup(ClusterCommand.Backup command) {
        plan.events(InstanceTaskStarted.class).forEach(task -> {
            if (command.takeover().isPresent()) {
                takeOver(task);
            } else {
                backUp(task.instance(), command.type());
            }
        });
    }

    /** Its caller reads the repositories, and adds the backups that expire. */
    private void takeOver(InstanceTaskStarted task) {
        plan.harm(
                Harm.Kind.TAKES_STANZA,
                plan.state().name(),
                "takes the stanza over: any other cluster that archives there stops archiving");
        plan.step("run the %s on %s", task.kind().word(), task.instance());
    }

    private void backUp(InstanceId primary, BackupType asked) {
        var node = plan.before.observed().node(primary);
        var listed = node.report()
                .flatMap(AgentReport::archive)
                .filter(archive ->
                        !archive.backups().isEmpty() || archive.trouble().isEmpty());
        var whyFull = listed.filter(archive -> archive.backups().isEmpty())
                .map(_ -> "the repository has no full backup yet")
                .or(() -> Optional.of("the newest backup has checksum errors")
                        .filter(_ -> followsDamagedBackup(node.storage().integrityOrNone())))
                .filter(_ -> asked != BackupType.FULL);
        var type = whyFull.isPresent() ? BackupType.FULL : asked;
        plan.step("run the %s on %s", TaskKind.of(type).word(), primary);
        whyFull.ifPresent(why -> plan.warn("a full backup is taken instead of the %s, because %s"
                .formatted(TaskKind.of(asked).word(), why)));
        plan.state()
                .settings()
                .sidecars()
                .backups()
                .filter(BackrestOptions::expires)
                .ifPresent(declared -> {
                    listed.ifPresentOrElse(
                            archive -> expireListed(declared, type, archive),
                            () -> expireUnlisted(declared, 1, type, primary + " has not reported its backups"));
                    if (declared.repositories() > 1) {
                        expireUnlisted(declared, 2, type, "only those of repository 1 are reported");
                    }
                });
    }

    /** While the pages are still damaged, a full backup would be no better. */
    private static boolean followsDamagedBackup(IntegrityReport report) {
        return report.pageDamage().isEmpty()
                && report.archive()
                        .filter(health -> !health.damagedBackups().isEmpty())
                        .isPresent();
    }

    private void expireListed(BackupSpec declared, BackupType type, ArchiveReport archive) {
        var backups = archive.backups();
        var unsound = archive.unsound().orElse(List.of());
        var stored = Stream.concat(backups.stream(), unsound.stream())
                .map(backup -> new Retention.Stored(backup.label(), backup.endedAt(), unsound.contains(backup)))
                .sorted(Comparator.comparing(Retention.Stored::label))
                .toList();
        var now = plan.before.now();
        retention(declared, 1)
                .destroysAfter(
                        type,
                        name(declared, 1),
                        stored,
                        now,
                        now.plus(longestDuration(type, backups).multipliedBy(declared.repositories())))
                .forEach(plan::destroy);
        var fulls = backups.stream()
                        .filter(backup -> backup.type() == BackupType.FULL)
                        .count()
                + (type == BackupType.FULL ? 1 : 0);
        if (Math.max(backups.size(), unsound.size()) == ArchiveReport.MOST_BACKUPS) {
            expireUnlisted(declared, 1, type, "only the newest %d are reported".formatted(ArchiveReport.MOST_BACKUPS));
        } else if (plan.state().former().isPresent() && fulls > Retention.FIRST_FULL_BACKUPS) {
            expireUnlisted(declared, 1, type, "those from before a major upgrade or a new initdb are not reported");
        }
    }

    /** Twice the longest of that type, because databases grow; without one, twice the longest of all. */
    private static Duration longestDuration(BackupType type, List<ArchiveReport.Backup> backups) {
        var hasType = backups.stream().anyMatch(backup -> backup.type() == type);
        return backups.stream()
                .filter(backup -> !hasType || backup.type() == type)
                .map(backup -> Duration.between(backup.startedAt(), backup.endedAt()))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO)
                .multipliedBy(2);
    }

    private void expireUnlisted(BackupSpec declared, int repository, BackupType type, String why) {
        if (retention(declared, repository).mayExpireAfter(type)) {
            plan.destroy(
                    Destruction.Kind.BACKUP,
                    "any backup in %s that is then past the retention; %s",
                    name(declared, repository),
                    why);
        }
        if (retention(declared, repository).mayExpireWalAfter(type)) {
            plan.destroy(
                    Destruction.Kind.WAL,
                    "any archived WAL in %s that is then past retention_archive; %s",
                    name(declared, repository),
                    why);
        }
    }

    private static Retention retention(BackupSpec declared, int repository) {
        return Retention.of(BackrestOptions.repository(declared, repository));
    }

    private static String name(BackupSpec declared, int repository) {
        return declared.repositories() > 1 ? "repository " + repository : "the repository";
    }
}
