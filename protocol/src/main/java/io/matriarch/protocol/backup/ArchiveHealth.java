package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The primary's comparison of its repositories with its own WAL position.
 *
 * @param gaps the last few on the primary's timeline history, oldest first
 * @param backupNeeded why a backup is to start now; absent while one runs, and for a while after it
 * @param damagedBackups those with checksum errors after which no sound one was taken
 * @param archivedAt when PostgreSQL last archived a file, by its host's clock
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record ArchiveHealth(
        List<Gap> gaps,
        Optional<String> backupNeeded,
        List<DamagedBackup> damagedBackups,
        Optional<Instant> archivedAt) {

    public ArchiveHealth {
        gaps = List.copyOf(gaps);
        damagedBackups = List.copyOf(damagedBackups);
    }

    /**
     * WAL that recovery from a backup would need, and that is not going to be archived.
     *
     * @param segment the first that is missing
     * @param open whether no backup has been taken after it
     */
    public record Gap(String repository, String segment, boolean open) {

        /** What tells it from other gaps. */
        public String key() {
            return repository + "/" + segment;
        }

        public String sentence() {
            return "the WAL archive in %s has a gap from %s: %s"
                    .formatted(
                            repository,
                            segment,
                            open
                                    ? "later commits cannot be restored until a new backup has completed"
                                    : "the time up to the next backup cannot be restored");
        }
    }

    public Optional<String> damageSentence() {
        return damagedBackups.isEmpty()
                ? Optional.empty()
                : Optional.of("backups with checksum errors: %s; no backup expires until a sound one is taken"
                        .formatted(damagedBackups.stream()
                                .map(DamagedBackup::label)
                                .collect(Collectors.joining(", "))));
    }

    /** @param source the instance whose files it has, where the backup names it */
    public record DamagedBackup(String label, Optional<String> source, Instant endedAt) {

        public static DamagedBackup of(SystemArchive.StoredBackup stored) {
            return new DamagedBackup(
                    stored.backup().label(), stored.source(), stored.backup().endedAt());
        }

        public boolean isOf(InstanceId instance) {
            return source.equals(Optional.of(instance.value()));
        }
    }
}
