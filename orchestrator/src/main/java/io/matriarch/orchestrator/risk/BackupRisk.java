package io.matriarch.orchestrator.risk;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.text.Amounts;
import io.matriarch.core.time.Crontab;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Findings that would prevent a restore, in a cluster that declares backups. */
final class BackupRisk {

    /** A new cluster takes its first backup by itself. An older one has lost its backups, such as with a replaced host. */
    private static final Duration FIRST_BACKUP = Duration.ofHours(1);

    /** For the standbys to find the first backup, and to report it. */
    private static final Duration MIRRORED = Duration.ofSeconds(90);

    private static final Duration OLD_MIRROR = Duration.ofHours(1);
    private static final Duration OLD_WITHOUT_SCHEDULE = Duration.ofDays(7);

    private BackupRisk() {}

    static List<Risk.Finding> of(ClusterView view, Instant now) {
        var state = view.state();
        var leader = state.leader().orElseThrow();
        var declared = state.settings().sidecars().backups();
        var own = view.archives().get(leader.instance());
        if (declared.isEmpty() || state.isStandby() || own == null) {
            return List.of();
        }
        var findings = new ArrayList<Risk.Finding>();
        if (own.unarchived().isPresent()) {
            return List.of(Risk.Finding.critical(
                    "not-archived",
                    "no commit of this cluster can be restored: "
                            + own.trouble().orElse("it has archived no WAL since it took its repository over")));
        }
        own.trouble().ifPresent(why -> findings.add(Risk.Finding.warning("archive-failing", why)));
        var newest = view.archives().values().stream()
                .flatMap(archive -> archive.backups().stream())
                .map(ArchiveReport.Backup::endedAt)
                .max(Comparator.naturalOrder());
        if (newest.isEmpty()
                && (leader.epoch().value() > 1 || now.isAfter(leader.since().plus(FIRST_BACKUP)))) {
            findings.add(Risk.Finding.warning(
                    "no-backup", "there is no backup in reach; run `matriarch backup %s`".formatted(state.name())));
        }
        newest.filter(end -> end.isBefore(oldestAcceptable(declared.get(), now)))
                .ifPresent(end -> findings.add(Risk.Finding.warning(
                        "backup-old",
                        "the newest backup is %s old".formatted(Amounts.duration(Duration.between(end, now))))));
        BackupCopies.of(view, now).ifPresent(copies -> findings.addAll(ofCopies(copies, declared.get(), own, now)));
        return List.copyOf(findings);
    }

    private static List<Risk.Finding> ofCopies(
            BackupCopies copies, BackupSpec declared, ArchiveReport ofPrimary, Instant now) {
        var findings = new ArrayList<Risk.Finding>();
        if (ofPrimary.backups().stream()
                .noneMatch(backup -> backup.endedAt().plus(MIRRORED).isBefore(now))) {
            return findings;
        }
        if (copies.hosts() == 1 && declared.repositories() == 1) {
            findings.add(Risk.Finding.warning(
                    "backups-on-one-host",
                    "all backups and their WAL would be lost with the primary's host; %s, or declare a repository elsewhere (pgbackrest_repo)"
                            .formatted(
                                    copies.mirrors().isEmpty()
                                            ? "have a promotable standby mirror them"
                                            : "let a mirror complete")));
        }
        copies.mirrors().stream()
                .filter(mirror -> mirror.problem().isPresent()
                        || mirror.ageSeconds()
                                .filter(age -> age > OLD_MIRROR.toSeconds())
                                .isPresent())
                .forEach(mirror -> findings.add(
                        Risk.Finding.warning("mirror-behind", "the mirror of the backups on " + mirror.sentence())));
        return findings;
    }

    /** The last scheduled backup may still be running, so the one before it counts. */
    private static Instant oldestAcceptable(BackupSpec declared, Instant now) {
        return lastScheduled(declared, now)
                .flatMap(last -> lastScheduled(declared, last.minusSeconds(1)))
                .orElse(now.minus(OLD_WITHOUT_SCHEDULE));
    }

    private static Optional<Instant> lastScheduled(BackupSpec declared, Instant before) {
        return declared.schedule().stream()
                .flatMap(schedule -> schedule.entries().stream())
                .flatMap(entry -> Crontab.last(entry.times(), before).stream())
                .max(Comparator.naturalOrder());
    }
}
