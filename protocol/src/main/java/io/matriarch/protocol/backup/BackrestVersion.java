package io.matriarch.protocol.backup;

import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** A release of pgBackRest, and what it cannot do. */
public record BackrestVersion(int major, int minor) {

    private static final Pattern PRINTED = Pattern.compile("pgBackRest (\\d{1,3})\\.(\\d{1,3})");

    /** The first with backup annotations. */
    private static final BackrestVersion OLDEST = new BackrestVersion(2, 41);

    private static final BackrestVersion BLOCKS = new BackrestVersion(2, 46);

    /** @param output of {@code pgbackrest version} */
    public static Optional<BackrestVersion> parse(String output) {
        var match = PRINTED.matcher(output);
        return match.find()
                ? Optional.of(new BackrestVersion(Integer.parseInt(match.group(1)), Integer.parseInt(match.group(2))))
                : Optional.empty();
    }

    public boolean hasBlocks() {
        return !isBefore(BLOCKS);
    }

    /** Why this release cannot take these backups. */
    public Optional<String> obstacle(BackupSpec backups) {
        var options = new TreeSet<>(backups.options().global().keySet());
        options.addAll(backups.options().repository().keySet());
        options.addAll(backups.options().second().keySet());
        backups.options().secretRevisions().keySet().forEach(name -> options.add(name.replaceFirst("repo.-", "")));
        var needed = OLDEST;
        var by = "Matriarch";
        for (var option : options) {
            if (needed.isBefore(introducing(option))) {
                needed = introducing(option);
                by = option.replace('-', '_');
            }
        }
        return isBefore(needed)
                ? Optional.of("pgBackRest %s is too old: %s needs %s or later".formatted(this, by, needed))
                : Optional.empty();
    }

    /** What this release leaves out of these backups. */
    public Optional<String> limitation(BackupSpec backups) {
        return !hasBlocks() && (BackrestOptions.wantsBlocks(backups, 1) || BackrestOptions.wantsBlocks(backups, 2))
                ? Optional.of("block is ignored: block incremental backups need pgBackRest %s, and %s is installed"
                        .formatted(BLOCKS, this))
                : Optional.empty();
    }

    private static BackrestVersion introducing(String option) {
        var minor = switch (option) {
            case "sftp-host", "page-header-check" -> 46;
            case "sftp-host-key-check-type", "sftp-known-host", "storage-tag" -> 48;
            case "s3-sse-customer-key" -> 52;
            case "gcs-user-project", "s3-requester-pays" -> 55;
            case "symlink" -> 57;
            case "priority", "tls-cipher-12", "tls-cipher-13" -> 58;
            case "archive-push-batch-size", "s3-service", "s3-sts-host" -> 59;
            default -> OLDEST.minor;
        };
        return new BackrestVersion(2, minor);
    }

    public boolean isBefore(BackrestVersion other) {
        return major != other.major ? major < other.major : minor < other.minor;
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
