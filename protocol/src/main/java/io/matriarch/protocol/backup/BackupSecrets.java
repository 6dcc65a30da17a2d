package io.matriarch.protocol.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.postgres.Secret;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The secrets of the backup repositories.
 *
 * @param access the secret of the bucket's access key
 * @param cipher passphrase, where it is encrypted
 * @param more the other secret options by their full names, such as {@code repo2-azure-key}, and {@link #SERVER_KEY}
 */
public record BackupSecrets(
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Secret> access,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Secret> cipher,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SortedMap<String, Secret>> more) {

    /** The name of the secret by which members authenticate each other for a backup from a standby. */
    public static final String SERVER_KEY = "server-key";

    /** For a repository that needs no secret. */
    public static final BackupSecrets NONE = new BackupSecrets(Optional.empty(), Optional.empty());

    public BackupSecrets {
        more = more.filter(some -> !some.isEmpty()).map(some -> Collections.unmodifiableSortedMap(new TreeMap<>(some)));
    }

    public BackupSecrets(Optional<Secret> access, Optional<Secret> cipher) {
        this(access, cipher, Optional.empty());
    }

    public SortedMap<String, Secret> byName() {
        return more.orElseGet(Collections::emptySortedMap);
    }
}
