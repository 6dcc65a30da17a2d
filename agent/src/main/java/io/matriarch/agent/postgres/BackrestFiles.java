package io.matriarch.agent.postgres;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.protocol.agent.BackupSecrets;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.BackupSpec;
import io.matriarch.protocol.spec.S3Spec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * What pgBackRest has to know of a server, as a function of its settings. Its own places are below the instance's directory, so that
 * several instances can share a machine.
 *
 * @see <a href="https://pgbackrest.org/configuration.html">pgBackRest's configuration reference</a>
 */
record BackrestFiles(Home home) {

    static final String PROGRAM = "pgbackrest";

    /** Where the distribution has it. */
    private static final String IN_BUCKET = "/pgbackrest";

    /**
     * So much WAL waits for an archive that does not take it; then all that waits is let go, and a new backup is needed. Without that
     * it would fill the disk, and PostgreSQL would stop.
     */
    private static final String MOST_WAITING = "4GiB";

    Path directory() {
        return home.directory().resolve(PROGRAM);
    }

    Path configuration() {
        return directory().resolve("pgbackrest.conf");
    }

    /** While it is there, no WAL is archived: the disk is PostgreSQL's. */
    Path full() {
        return directory().resolve("full");
    }

    /** The text of the configuration. It has secrets in it, so it is a file that only its user can read. */
    String render(ServerSettings settings, BackupSpec backups, Path sockets) {
        var lines = new ArrayList<String>();
        lines.add("# Written by Matriarch; changes made here are lost.");
        lines.add("[global]");
        repository(settings, backups).forEach((option, value) -> lines.add("repo1-" + option + "=" + value));
        lines.add("log-path=" + home.logs());
        // Off by default since 2.53, and errors are read from there.
        lines.add("log-level-stderr=warn");
        lines.add("lock-path=" + directory().resolve("lock"));
        lines.add("spool-path=" + directory().resolve("spool"));
        lines.add("archive-push-queue-max=" + MOST_WAITING);
        lines.add("compress-type=lz4");
        lines.add("start-fast=y");
        lines.add("");
        lines.add("[" + stanza(settings) + "]");
        lines.add("pg1-path=" + home.data());
        lines.add("pg1-port=" + settings.cluster().port());
        lines.add("pg1-socket-path=" + sockets);
        lines.add("pg1-user=" + Configuration.SUPERUSER);
        return String.join("\n", lines) + "\n";
    }

    private SequencedMap<String, String> repository(ServerSettings settings, BackupSpec backups) {
        var secrets = settings.backupSecrets();
        var options = new LinkedHashMap<String, String>();
        backups.s3().ifPresent(bucket -> options.putAll(access(bucket, secrets)));
        options.put(
                "path",
                backups.directory()
                        .orElseGet(() -> backups.s3().isPresent()
                                ? IN_BUCKET
                                : home.directory().resolve("backup").toString()));
        options.put("retention-full-type", backups.retainedByDays() ? "time" : "count");
        options.put("retention-full", Integer.toString(backups.retainedFull()));
        backups.bundles().ifPresent(bundles -> {
            options.put("bundle", "y");
            bundles.limitBytes().ifPresent(bytes -> options.put("bundle-limit", bytes.toString()));
            bundles.sizeBytes().ifPresent(bytes -> options.put("bundle-size", bytes.toString()));
        });
        if (backups.cipherRevision().isPresent()) {
            options.put("cipher-type", "aes-256-cbc");
            secrets.cipher().ifPresent(passphrase -> options.put("cipher-pass", passphrase.value()));
        }
        return options;
    }

    private static SequencedMap<String, String> access(S3Spec bucket, BackupSecrets secrets) {
        var options = new LinkedHashMap<String, String>();
        options.put("type", "s3");
        options.put("s3-endpoint", bucket.endpoint());
        options.put("s3-region", bucket.region());
        options.put("s3-bucket", bucket.bucket());
        options.put("s3-uri-style", bucket.bucketInPath() ? "path" : "host");
        options.put("s3-key", bucket.accessKey());
        secrets.access().ifPresent(secret -> options.put("s3-key-secret", secret.value()));
        bucket.port().ifPresent(port -> options.put("storage-port", port.toString()));
        bucket.authorities().ifPresent(file -> options.put("storage-ca-file", file));
        if (!bucket.verified()) {
            options.put("storage-verify-tls", "n");
        }
        return options;
    }

    /** A command of pgBackRest. */
    List<String> command(ServerSettings settings, String... words) {
        return command(settings.instance().cluster(), words);
    }

    /** A command about the backups of another cluster in the same repository. */
    List<String> command(ClusterName cluster, String... words) {
        var command = new ArrayList<String>();
        command.add(PROGRAM);
        command.add("--config=" + configuration());
        command.add("--stanza=" + cluster);
        command.addAll(List.of(words));
        return command;
    }

    /**
     * PostgreSQL's archive_command. Where pgBackRest is missing, or room for more, WAL is let go, for the same reason as above; the agent says
     * that nothing is archived. An empty file is the placeholder of a skipped timeline ({@link HistoryFiles}): it does not replace a history
     * that the archive has of that number.
     */
    String archiveCommand(ServerSettings settings) {
        var program = "%s --config=%s --stanza=%s".formatted(PROGRAM, quoted(configuration()), stanza(settings));
        return ("if command -v %1$s >/dev/null && [ ! -e %2$s ]; then"
                        + " if [ ! -s \"%%p\" ] && %3$s archive-get %%f %4$s; then exit 0; fi;"
                        + " exec %3$s archive-push \"%%p\"; fi")
                .formatted(PROGRAM, quoted(full()), program, quoted(directory().resolve("probed-history")));
    }

    /**
     * PostgreSQL's restore_command. It fetches no history file: the archive may know timelines that the leader has not come by, and
     * recovery would follow the newest.
     */
    String restoreCommand(ServerSettings settings) {
        return "case %%f in *.history) exit 1;; esac; command -v %s >/dev/null && %s --config=%s --stanza=%s archive-get %%f \"%%p\" || exit 1"
                .formatted(PROGRAM, PROGRAM, quoted(configuration()), stanza(settings));
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "'\\''").replace("%", "%%") + "'";
    }

    private static String stanza(ServerSettings settings) {
        return settings.instance().cluster().value();
    }
}
