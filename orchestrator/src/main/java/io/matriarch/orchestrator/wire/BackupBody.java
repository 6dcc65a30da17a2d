package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.ArchiveReport.Backup;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * A backup in a repository, and the instance that reported it.
 *
 * @param instance on whose host it was found; the primary if the repository is a bucket
 * @param label pgBackRest backup label
 * @param bytes size of the database
 * @param storedBytes size added to the repository
 * @param walStart start of the WAL needed to restore the backup
 * @param walStop earliest point that can be restored from the backup
 */
@Schema("Backup")
public record BackupBody(
        @Is(InstanceId.class) String instance,
        String label,
        @OneOf(constantsOf = BackupType.class) String type,
        @JsonProperty("started_at") Instant startedAt,
        @JsonProperty("ended_at") Instant endedAt,
        long bytes,
        @JsonProperty("stored_bytes") long storedBytes,
        @JsonProperty("wal_start") String walStart,
        @JsonProperty("wal_stop") String walStop) {

    /** All backups that agents have reported, each once, oldest first. */
    public static List<BackupBody> all(ClusterView view) {
        var known = new TreeSet<String>();
        var all = new ArrayList<BackupBody>();
        repositories(view)
                .forEach((instance, archive) -> archive.backups().stream()
                        .filter(backup -> known.add(backup.label() + backup.from()))
                        .forEach(backup -> all.add(of(instance.value(), backup))));
        all.sort(Comparator.comparing(BackupBody::endedAt));
        return List.copyOf(all);
    }

    /**
     * For a shared bucket only the primary's report is used: it expires backups, and the other reports may be stale.
     */
    private static Map<InstanceId, ArchiveReport> repositories(ClusterView view) {
        var state = view.state();
        var leader = state.leader()
                .map(Leadership::instance)
                .filter(id -> view.archives().containsKey(id));
        var shared = state.settings().sidecars().backups().filter(BackupSpec::isRemote);
        return shared.isPresent() && leader.isPresent()
                ? Map.of(leader.get(), view.archives().get(leader.get()))
                : view.archives();
    }

    /** As found on that instance. */
    public static BackupBody of(String instance, Backup backup) {
        return new BackupBody(
                instance,
                backup.label(),
                backup.type().word(),
                backup.startedAt(),
                backup.endedAt(),
                backup.bytes(),
                backup.storedBytes(),
                backup.from().toString(),
                backup.to().toString());
    }
}
