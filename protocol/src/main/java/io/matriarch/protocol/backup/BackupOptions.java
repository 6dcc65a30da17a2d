package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The optional settings of a {@link BackupSpec}. Options have pgBackRest's names, those of a repository without {@code repoN-}. The values of
 * an option that is given several times are separated by line feeds.
 *
 * @param archiveTimeout within which a commit is in the repository; zero turns the limit off
 * @param global options of pgBackRest that belong to no repository, such as {@code process-max}
 * @param repository options of repository 1 for which {@link BackupSpec} has no component
 * @param second all options of repository 2; empty without one
 * @param secretRevisions how often each secret option was changed, by its full name, such as {@code repo2-azure-key}; the values are in
 *     the secret store
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
@Withers
public record BackupOptions(
        Optional<Duration> archiveTimeout,
        DrillSpec drills,
        SortedMap<String, String> global,
        SortedMap<String, String> repository,
        SortedMap<String, String> second,
        SortedMap<String, Integer> secretRevisions)
        implements BackupOptionsBuilder.With {

    public static final Duration DEFAULT_ARCHIVE_TIMEOUT = Duration.ofMinutes(5);

    public static final int DEFAULT_SERVER_PORT = 8432;

    public static final BackupOptions NONE = new BackupOptions(
            Optional.empty(), DrillSpec.NONE, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    public BackupOptions {
        global = Collections.unmodifiableSortedMap(new TreeMap<>(global));
        repository = Collections.unmodifiableSortedMap(new TreeMap<>(repository));
        second = Collections.unmodifiableSortedMap(new TreeMap<>(second));
        secretRevisions = Collections.unmodifiableSortedMap(new TreeMap<>(secretRevisions));
    }

    /** The default is stored as absent, so that declaring it changes nothing. */
    public BackupOptions withArchiveTimeout(Duration timeout) {
        return withArchiveTimeout(Optional.of(timeout).filter(other -> !other.equals(DEFAULT_ARCHIVE_TIMEOUT)));
    }

    public BackupOptions withGlobal(Map<String, String> other) {
        return new BackupOptions(archiveTimeout, drills, new TreeMap<>(other), repository, second, secretRevisions);
    }

    public BackupOptions withRepository(Map<String, String> other) {
        return new BackupOptions(archiveTimeout, drills, global, new TreeMap<>(other), second, secretRevisions);
    }

    public BackupOptions withSecond(Map<String, String> other) {
        return new BackupOptions(archiveTimeout, drills, global, repository, new TreeMap<>(other), secretRevisions);
    }

    public BackupOptions withSecretRevisions(Map<String, Integer> other) {
        return new BackupOptions(archiveTimeout, drills, global, repository, second, new TreeMap<>(other));
    }

    /** The port of pgBackRest's TLS server on each member; empty unless backups are taken from a standby. */
    public Optional<Integer> standbyPort() {
        return "y".equals(global.get("backup-standby"))
                ? Optional.of(number("tls-server-port").orElse(DEFAULT_SERVER_PORT))
                : Optional.empty();
    }

    /** Of a backup or a restore; empty where the host's cores decide. */
    public Optional<Integer> processes() {
        return number("process-max");
    }

    private Optional<Integer> number(String option) {
        return Optional.ofNullable(global.get(option)).map(Integer::valueOf);
    }
}
