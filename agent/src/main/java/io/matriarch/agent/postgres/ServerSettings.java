package io.matriarch.agent.postgres;

import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.PasswordChange;
import io.matriarch.protocol.member.TlsConfig;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.value.Withers;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a server needs of its agent's configuration.
 *
 * @param former the system identifier of an earlier cluster with this name, whose data were deleted
 * @param tls absent where the cluster uses no issued certificates
 * @param passwordChange absent where the system passwords were never rotated
 */
@Withers
public record ServerSettings(
        InstanceId instance,
        NodeAddress address,
        ClusterSettings cluster,
        List<Member> members,
        Secret postgresPassword,
        Secret replicationPassword,
        SortedMap<RoleName, Secret> rolePasswords,
        BackupSecrets backupSecrets,
        SortedMap<DatabaseName, Secret> baselines,
        Optional<SystemIdentifier> former,
        Optional<TlsConfig> tls,
        Optional<PasswordChange> passwordChange)
        implements ServerSettingsBuilder.With {

    public ServerSettings {
        members = List.copyOf(members);
        rolePasswords = Collections.unmodifiableSortedMap(new TreeMap<>(rolePasswords));
        baselines = Collections.unmodifiableSortedMap(new TreeMap<>(baselines));
    }

    /** For a cluster whose backups need no secrets. */
    public ServerSettings(
            InstanceId instance,
            NodeAddress address,
            ClusterSettings cluster,
            List<Member> members,
            Secret postgresPassword,
            Secret replicationPassword,
            SortedMap<RoleName, Secret> rolePasswords) {
        this(
                instance,
                address,
                cluster,
                members,
                postgresPassword,
                replicationPassword,
                rolePasswords,
                BackupSecrets.NONE,
                new TreeMap<>(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public static ServerSettings of(AgentConfig config) {
        return new ServerSettings(
                config.instance(),
                config.address(),
                config.settings(),
                config.members(),
                config.postgresPassword(),
                config.replicationPassword(),
                config.rolePasswords(),
                config.backupSecrets().orElse(BackupSecrets.NONE),
                config.baselines().orElseGet(TreeMap::new),
                config.former(),
                config.tls(),
                config.passwordChange());
    }
}
