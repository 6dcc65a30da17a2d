package io.matriarch.persistence.secret;

import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.RoleName;

/** Under which names a cluster's declared secrets are kept: who writes them is not who reads them. */
public final class SecretNames {

    /** What belongs to the access key of the bucket with its backups. */
    public static final String BACKUP_ACCESS = "backup/access";

    /** The passphrase of its encrypted backups. */
    public static final String BACKUP_CIPHER = "backup/cipher";

    /** The password for write requests to the agents' REST port. */
    public static final String REST_API = "rest/password";

    /** Present where the system passwords were read from a host, and names its instance; no secret. */
    public static final String FROM_HOSTS = "from-hosts";

    private SecretNames() {}

    /** The time and digest of the last configuration that was issued to an instance. */
    public static String configuration(InstanceId instance) {
        return "configuration/" + instance.value();
    }

    /** Another secret of its backups, such as {@code repo2-azure-key}. */
    public static String backup(String name) {
        return "backup/" + name;
    }

    /** The password of a role. */
    public static String of(RoleName role) {
        return "role/" + role.value();
    }

    /** The SQL that a database begins with. */
    public static String baseline(DatabaseName database) {
        return "baseline/" + database.value();
    }
}
