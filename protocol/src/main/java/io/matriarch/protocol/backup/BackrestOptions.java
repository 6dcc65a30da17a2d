package io.matriarch.protocol.backup;

import io.matriarch.protocol.postgres.Secret;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A {@link BackupSpec} as options of pgBackRest. The agent writes them to its files, and {@code apply} tries them first. */
public final class BackrestOptions {

    /** Matriarch's own option of a repository: {@code y} or {@code n}, and absent in settings from before there were mirrors. */
    public static final String MIRROR = "mirror";

    /** Pigsty's path in a bucket. */
    private static final String REMOTE_PATH = "/pgbackrest";

    /** The agent sets these for single commands. */
    private static final List<String> PER_COMMAND =
            List.of("archive-async", "backup-standby", "process-max", "tls-server-port");

    private BackrestOptions() {}

    /** Those of no repository that hold for every command. */
    public static SortedMap<String, String> global(BackupSpec backups) {
        var options = new TreeMap<String, String>();
        options.put("compress-type", "lz4");
        options.put("start-fast", "y");
        options.putAll(backups.options().global());
        options.keySet().removeAll(PER_COMMAND);
        return options;
    }

    /** Those of repository 1 or 2, without prefix and secrets. A repository in the instance's directory has no {@code path}. */
    public static SortedMap<String, String> repository(BackupSpec backups, int repository) {
        var options = repository == 1
                ? first(backups)
                : new TreeMap<>(backups.options().second());
        if (backups.isRemote(repository)) {
            options.putIfAbsent("path", REMOTE_PATH);
        }
        return options;
    }

    /** The options that say where repository 1 or 2 is; none for one in the instance's directory. */
    public static SortedMap<String, String> location(BackupSpec backups, int repository) {
        var options = repository(backups, repository);
        options.keySet().removeIf(name -> !name.matches("path|.*-(account|bucket|container|endpoint|host|port)"));
        options.computeIfPresent("path", (_, path) -> path.replaceFirst("/$", ""));
        return options;
    }

    /** The retention of the repository that is at that {@link #location}, if one is. */
    public static Optional<Retention> retentionAt(BackupSpec backups, SortedMap<String, String> location) {
        return IntStream.rangeClosed(1, backups.repositories())
                .filter(number -> location(backups, number).equals(location))
                .mapToObj(number -> Retention.of(repository(backups, number)))
                .findFirst();
    }

    private static SortedMap<String, String> first(BackupSpec backups) {
        var options = new TreeMap<>(backups.options().repository());
        backups.s3().ifPresent(bucket -> options.putAll(of(bucket)));
        backups.directory().ifPresent(path -> options.put("path", path));
        options.put("retention-full-type", backups.retainedByDays() ? "time" : "count");
        options.put("retention-full", Integer.toString(backups.retainedFull()));
        backups.bundles().ifPresent(bundles -> {
            options.put("bundle", "y");
            bundles.limitBytes().ifPresent(bytes -> options.put("bundle-limit", bytes.toString()));
            bundles.sizeBytes().ifPresent(bytes -> options.put("bundle-size", bytes.toString()));
        });
        backups.cipherRevision().ifPresent(_ -> options.put("cipher-type", "aes-256-cbc"));
        return options;
    }

    private static SortedMap<String, String> of(S3Spec bucket) {
        var options = new TreeMap<String, String>();
        options.put("type", "s3");
        options.put("s3-endpoint", bucket.endpoint());
        options.put("s3-region", bucket.region());
        options.put("s3-bucket", bucket.bucket());
        options.put("s3-uri-style", bucket.bucketInPath() ? "path" : "host");
        options.put("s3-key", bucket.accessKey());
        bucket.port().ifPresent(port -> options.put("storage-port", port.toString()));
        bucket.authorities().ifPresent(file -> options.put("storage-ca-file", file));
        if (!bucket.verified()) {
            options.put("storage-verify-tls", "n");
        }
        return options;
    }

    /** The secret options of repository 1 or 2, without prefix. */
    public static SortedMap<String, Secret> secrets(BackupSecrets secrets, int repository) {
        var options = new TreeMap<String, Secret>();
        if (repository == 1) {
            secrets.access().ifPresent(secret -> options.put("s3-key-secret", secret));
            secrets.cipher().ifPresent(secret -> options.put("cipher-pass", secret));
        }
        var prefix = prefix(repository);
        secrets.byName().forEach((name, secret) -> {
            if (name.startsWith(prefix)) {
                options.put(name.substring(prefix.length()), secret);
            }
        });
        return options;
    }

    /** What a file says of a repository: its secrets too, but not {@code block}, with which pgBackRest 2.45 takes no backup. */
    public static SortedMap<String, String> inFile(BackupSpec backups, BackupSecrets secrets, int repository) {
        var options = repository(backups, repository);
        options.remove("block");
        options.remove(MIRROR);
        secrets(secrets, repository).forEach((name, secret) -> options.put(name, secret.value()));
        return options;
    }

    /** False where {@code expire_auto} leaves the expiry to the operator. */
    public static boolean expires(BackupSpec backups) {
        return !"n".equals(backups.options().global().get("expire-auto"));
    }

    /** The repository that members can mirror: the first that is a directory. An operator's own expiry would not be on record. */
    public static Optional<Integer> mirrorable(BackupSpec backups) {
        return IntStream.rangeClosed(1, backups.repositories())
                .filter(number -> expires(backups) && backups.type(number).equals("posix"))
                .boxed()
                .findFirst();
    }

    public static Optional<Integer> mirrored(BackupSpec backups) {
        return mirrorable(backups)
                .filter(number -> "y".equals(repository(backups, number).get(MIRROR)));
    }

    public static boolean wantsBlocks(BackupSpec backups, int repository) {
        return "y".equals(repository(backups, repository).get("block"));
    }

    public static String prefix(int repository) {
        return "repo" + repository + "-";
    }

    /** Every line of a value gets the option's name, so no value can set another option. */
    public static List<String> lines(String prefix, SortedMap<String, String> options) {
        return options.entrySet().stream()
                .flatMap(option -> option.getValue().lines().map(value -> prefix + option.getKey() + "=" + value))
                .toList();
    }
}
