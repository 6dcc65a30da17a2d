package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.protocol.etcd.EtcdSecrets;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads the passwords of the superuser and the replication role, and the credentials of an external etcd. An undeclared
 * password is generated later.
 */
public final class SystemPasswordReader {

    private static final String OF_SUPERUSER = "pg_dbsu_password";
    private static final String OF_REPLICATION = "pg_replication_password";
    public static final List<String> KEYS = List.of(OF_SUPERUSER, OF_REPLICATION);

    /** The name of the secret, whatever the role is called. */
    private static final String REPLICATOR = "replicator";

    private static final String RULE =
            "must be a plain-text password on one line, because Matriarch logs in with it; omit it to have one generated";

    private final TypedReader reader;

    public SystemPasswordReader(TypedReader reader) {
        this.reader = reader;
    }

    /** The declared secrets, by name. */
    public SortedMap<String, Secret> of(HostVariables primary) {
        var passwords = new TreeMap<String, Secret>();
        read(primary, OF_SUPERUSER).ifPresent(password -> passwords.put("postgres", password));
        read(primary, OF_REPLICATION).ifPresent(password -> passwords.put(REPLICATOR, password));
        passwords.putAll(ofEtcd(primary));
        return passwords;
    }

    private SortedMap<String, Secret> ofEtcd(HostVariables primary) {
        var secrets = new TreeMap<String, Secret>();
        var isExternal = primary.get(NamedSetting.ETCD_EXTERNAL.key())
                .flatMap(reader::bool)
                .orElse(false);
        for (var key : EtcdSecrets.NAMES) {
            primary.get(key).filter(value -> !TypedReader.isNull(value)).ifPresent(value -> {
                if (isExternal) {
                    reader.secret(value, key + " must be text or a reference to a secret")
                            .filter(text -> !text.isEmpty())
                            .ifPresent(text -> secrets.put(key, new Secret(text)));
                } else {
                    reader.findings().adjusted(value, key + " has no effect without pg_etcd_external: true");
                }
            });
        }
        return secrets;
    }

    private Optional<Secret> read(HostVariables primary, String key) {
        return primary.get(key)
                .filter(value -> !TypedReader.isNull(value))
                .flatMap(value -> reader.secret(value, RULE)
                        .map(Secret::new)
                        .filter(SystemPasswordReader::isUsable)
                        .or(() -> reader.refuse(value, RULE)))
                .filter(password -> !password.value().isEmpty());
    }

    private static boolean isUsable(Secret password) {
        return !password.isHash() && password.value().chars().noneMatch(Character::isISOControl);
    }
}
