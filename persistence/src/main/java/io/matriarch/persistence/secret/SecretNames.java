package io.matriarch.persistence.secret;

import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.RoleName;

/** The names under which a cluster's declared secrets are stored, shared by their writers and readers. */
public final class SecretNames {

    /** The secret key of the backup bucket. */
    public static final String BACKUP_ACCESS = "backup/access";

    /** The passphrase of its encrypted backups. */
    public static final String BACKUP_CIPHER = "backup/cipher";

    /** The password for write requests to the agents' REST port. */
    public static final String REST_API = "rest/password";

    /** Present where the system passwords were read from a host, and names its instance; no secret. */
    public static final String FROM_HOSTS = "from-hosts";

    /** Begins the name of the password of an import's source. */
    public static final String IMPORT = "import/";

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

    /** A database's baseline SQL. */
    public static String baseline(DatabaseName database) {
        return "baseline/" + database.value();
    }
}
