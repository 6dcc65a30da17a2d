package io.matriarch.core.backup;

import io.matriarch.core.observation.HostAge;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.time.Crontab;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.BackupSchedule.Entry;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * When backups are due: at the declared times, and soon after a promotion if the new primary has no backup, or none
 * since another member was primary, whose WAL its archive lacks. With a shared repository it continues the backups of
 * the old primary.
 */
final class BackupTimes {

    /** The delay after a promotion, so that clients and standbys reconnect first. */
    static final Duration DELAY_AFTER_PROMOTION = Duration.ofSeconds(30);

    /** The pause before a failed backup is repeated. */
    static final Duration RETRY_PAUSE = Duration.ofHours(1);

    private BackupTimes() {}

    /**
     * What is due at {@code now}.
     *
     * @param last up to when the declared times have been checked
     * @param ordered when the calendar last started a backup
     */
    static Optional<BackupType> due(
            ClusterState state, Observations observed, Instant last, Instant ordered, Instant now) {
        var declared = state.settings().sidecars().backups();
        if (declared.isEmpty() || state.leader().isEmpty() || state.isStandby()) {
            return Optional.empty();
        }
        var leader = state.leader().get();
        var archive = observed.node(leader.instance())
                .currentReport()
                .flatMap(AgentReport::archive)
                .filter(_ -> !hasDamagedBackups(observed.node(leader.instance())));
        var onHost = HostAge.onHost(observed.node(leader.instance()), leader.since());
        return due(declared.get(), leader.since(), onHost, archive, last, ordered, now);
    }

    /** The most complete type of backup that is due, on a primary that was promoted at {@code ledSince}. */
    static Optional<BackupType> due(
            BackupSpec declared,
            Instant primarySince,
            Instant primarySinceOnHost,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<ArchiveReport> archive,
            Instant last,
            Instant ordered,
            Instant now) {
        var needed = archive.filter(report -> report.trouble().isEmpty())
                .flatMap(report -> needed(declared, primarySinceOnHost, report));
        var wasTried = !ordered.isBefore(primarySince) && now.isBefore(ordered.plus(RETRY_PAUSE));
        if (needed.isPresent() && !wasTried && !now.isBefore(primarySince.plus(DELAY_AFTER_PROMOTION))) {
            return needed;
        }
        return declared.schedule().stream()
                .flatMap(schedule -> schedule.entries().stream())
                .filter(entry ->
                        Crontab.last(entry.times(), now).filter(last::isBefore).isPresent())
                .map(Entry::type)
                .min(Comparator.naturalOrder());
    }

    /** The backup without which no new write could be restored. */
    private static Optional<BackupType> needed(BackupSpec declared, Instant primarySince, ArchiveReport archive) {
        if (archive.backups().isEmpty()) {
            return Optional.of(BackupType.FULL).filter(_ -> declared.takesFirstBackup());
        }
        if (archive.goesOnFrom().isPresent()) {
            return Optional.of(BackupType.INCR);
        }
        var goesOn =
                declared.isRemote() || !archive.backups().getLast().endedAt().isBefore(primarySince);
        return goesOn ? Optional.empty() : Optional.of(BackupType.INCR);
    }

    /** The agent then reports itself when a new backup is needed. */
    private static boolean hasDamagedBackups(NodeView primary) {
        return primary.storage()
                .integrityOrNone()
                .archive()
                .filter(health -> !health.damagedBackups().isEmpty())
                .isPresent();
    }
}
