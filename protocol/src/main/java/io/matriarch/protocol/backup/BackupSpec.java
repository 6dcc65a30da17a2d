package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Require;
import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.Optional;

/**
 * Backups of a cluster with pgBackRest, and the archive of its WAL. The stanza is named after the cluster.
 *
 * @param directory of the repository: in the bucket, or on each node, where it may be shared storage; below the
 *     instance's directory if absent
 * @param retainedFull for how many full backups, or for how many days, backups are kept, with the WAL that they need;
 *     9999999 keeps all
 * @param retainedByDays whether {@code retainedFull} counts days
 * @param schedule of the automatic backups after the first
 * @param s3 where the repository is, unless it is on the nodes
 * @param cipherRevision of an encrypted repository: how often its passphrase, which is in the secret store, was changed
 * @param first whether the first backup is taken automatically; true if absent
 * @param more absent when all of them have their defaults
 */
@Withers
public record BackupSpec(
        Optional<String> directory,
        int retainedFull,
        boolean retainedByDays,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BackupSchedule> schedule,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<S3Spec> s3,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BundleSpec> bundles,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Integer> cipherRevision,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> first,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<BackupOptions> more)
        implements BackupSpecBuilder.With {

    /** In the directory of each instance, two full backups. */
    public static final BackupSpec LOCAL = new BackupSpec(Optional.empty(), 2, false);

    public BackupSpec {
        Require.that(retainedFull > 0, "retention_full must be at least 1, not %s", retainedFull);
        more = more.filter(options -> !options.equals(BackupOptions.NONE));
    }

    /** A repository on the nodes. */
    public BackupSpec(Optional<String> directory, int retainedFull, boolean retainedByDays) {
        this(
                directory,
                retainedFull,
                retainedByDays,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** The same with these revisions of its secrets. A secret that is not needed has no revision. */
    public BackupSpec withRevisions(int ofAccess, int ofCipher) {
        return with().s3(s3.map(bucket -> bucket.withSecretRevision(ofAccess)))
                .cipherRevision(cipherRevision.map(_ -> ofCipher))
                .build();
    }

    /** Whether the first backup is taken automatically. */
    public boolean takesFirstBackup() {
        return first.orElse(true);
    }

    public BackupSpec with(BackupOptions options) {
        return withMore(Optional.of(options));
    }

    public BackupOptions options() {
        return more.orElse(BackupOptions.NONE);
    }

    /** Within which a commit is in the repository; zero when there is no limit. */
    public Duration archiveTimeout() {
        return options().archiveTimeout().orElse(BackupOptions.DEFAULT_ARCHIVE_TIMEOUT);
    }

    public DrillSpec drills() {
        return options().drills();
    }

    /** 1 or 2. */
    public int repositories() {
        return options().second().isEmpty() ? 1 : 2;
    }

    /** Whether repository 1 is not a directory on the hosts. */
    @JsonIgnore
    public boolean isRemote() {
        return isRemote(1);
    }

    /** The same of repository 1 or 2. A mounted share is a directory. */
    public boolean isRemote(int repository) {
        return !type(repository).equals("posix") && !type(repository).equals("cifs");
    }

    /** pgBackRest's {@code repo-type} of repository 1 or 2. */
    public String type(int repository) {
        return repository == 1
                ? options().repository().getOrDefault("type", s3.isPresent() ? "s3" : "posix")
                : options().second().getOrDefault("type", "posix");
    }
}
