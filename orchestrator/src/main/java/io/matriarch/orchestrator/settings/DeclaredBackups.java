package io.matriarch.orchestrator.settings;

import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.postgres.Secret;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The declared backups, with the plain text of their repositories' secrets. */
public record DeclaredBackups(BackupSpec spec, BackupSecrets secrets) {

    /**
     * The default: a repository below each instance's directory, and a nightly full backup, which also expires old
     * backups and their WAL.
     */
    public static final DeclaredBackups LOCAL =
            new DeclaredBackups(BackupSpec.LOCAL.withSchedule(Optional.of(BackupSchedule.NIGHTLY)), BackupSecrets.NONE);

    DeclaredBackups with(UnaryOperator<BackupOptions> change) {
        return new DeclaredBackups(spec.with(change.apply(spec.options())), secrets);
    }

    /** With more secret options of repository 1 or 2. */
    DeclaredBackups withSecrets(int repository, SortedMap<String, Secret> options) {
        var all = new TreeMap<>(secrets.byName());
        options.forEach((name, secret) -> all.put(BackrestOptions.prefix(repository) + name, secret));
        var revisions = new TreeMap<String, Integer>();
        all.keySet().forEach(name -> revisions.put(name, 1));
        return new DeclaredBackups(
                spec.with(spec.options().withSecretRevisions(revisions)),
                new BackupSecrets(secrets.access(), secrets.cipher(), Optional.of(all)));
    }

    /** With the repository of {@code other} as repository 2. */
    DeclaredBackups withSecond(DeclaredBackups other) {
        return with(options -> options.withSecond(BackrestOptions.repository(other.spec, 1)))
                .withSecrets(2, BackrestOptions.secrets(other.secrets, 1));
    }

    /** The options that say where repository 1 is. */
    SortedMap<String, String> location() {
        return BackrestOptions.location(spec, 1);
    }
}
