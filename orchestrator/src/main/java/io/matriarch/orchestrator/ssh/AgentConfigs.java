package io.matriarch.orchestrator.ssh;

import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.orchestrator.etcd.EtcdSettings;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.orchestrator.secret.SecretRevisions;
import io.matriarch.orchestrator.secret.SystemPasswords;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.PatroniApi;
import io.matriarch.protocol.postgres.DatabaseDetails.Creation;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.LdapAccount;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Builds an agent's configuration from its profile and the passwords, which no actor may hold. Reads the secret store,
 * so it blocks.
 */
public final class AgentConfigs {

    private final AgentInstallation installation;
    private final SecretStore secrets;
    private final ConfigurationGuard guard;
    private final BiFunction<ClusterName, ClusterSettings, EtcdConnection> etcds;

    public AgentConfigs(
            AgentInstallation installation,
            SecretStore secrets,
            ConfigurationGuard guard,
            BiFunction<ClusterName, ClusterSettings, EtcdConnection> etcds) {
        this.etcds = etcds;
        this.guard = guard;
        this.installation = installation;
        this.secrets = secrets;
    }

    public ConfigurationGuard guard() {
        return guard;
    }

    Optional<Secret> secret(ClusterName cluster, String name) {
        return secrets.get(cluster, name);
    }

    public AgentConfig of(NodeProfile profile) {
        return guard.configuration(profile, declared(profile), false);
    }

    /** For an agent that is started. During a move it begins in the old etcd, of which its host may have no record. */
    AgentConfig atStart(NodeProfile profile) {
        var inUse = new EtcdSettings(installation::etcd, secrets)
                .stored(profile.instance().cluster());
        return new AgentConfigs(
                        installation,
                        secrets,
                        guard,
                        etcds.andThen(declared -> inUse.filter(
                                        old -> !EtcdConnection.overlap(old.endpoints(), declared.endpoints()))
                                .orElse(declared)))
                .of(profile);
    }

    /** The last configuration of an instance that is being removed. */
    AgentConfig ofRemoved(NodeProfile profile) {
        return guard.configuration(profile, declared(profile), true);
    }

    private AgentConfig declared(NodeProfile profile) {
        var revisions = new SecretRevisions(secrets);
        revisions.activate(profile.instance().cluster(), profile.settings());
        var revision = revisions.view(profile.instance().cluster(), profile.settings());
        var change = new SystemPasswords(secrets).advance(profile);
        var config = withRestApi(withCurrentPasswords(profile, revision), profile, revision);
        return change.map(config::with).orElse(config);
    }

    private AgentConfig withRestApi(AgentConfig config, NodeProfile profile, SecretRevisions.View revision) {
        return profile.settings()
                .declared(NamedSetting.REST_USER)
                .flatMap(user -> revision.get(SecretNames.REST_API)
                        .map(password -> new PatroniApi(
                                user, password, profile.schedules().orElse(List.of()))))
                .map(config::with)
                .orElse(config);
    }

    private AgentConfig withCurrentPasswords(NodeProfile profile, SecretRevisions.View revision) {
        var cluster = profile.instance().cluster();
        var etcd = etcds.apply(cluster, profile.settings());
        return new AgentConfig(
                profile.instance(),
                profile.address(),
                installation.baseDirectory(),
                installation.binDirectory(),
                etcd.endpoints(),
                profile.lease(),
                SecretRevisions.withoutId(profile.settings()),
                profile.members(),
                secrets.getOrCreate(cluster, "postgres"),
                secrets.getOrCreate(cluster, "replicator"),
                rolePasswords(profile, revision),
                backupSecrets(profile, revision),
                Optional.of(baselines(profile, revision)).filter(some -> !some.isEmpty()),
                profile.former(),
                Optional.of(profile.paused()).filter(paused -> paused),
                Optional.of(etcd.access()).filter(access -> !access.equals(EtcdAccess.OPEN)),
                Optional.of(profile.handsOff()).filter(on -> on),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private SortedMap<RoleName, Secret> rolePasswords(NodeProfile profile, SecretRevisions.View revision) {
        var passwords = new TreeMap<RoleName, Secret>();
        var cluster = profile.instance().cluster();
        var watched = profile.settings().sidecars().metrics().isPresent();
        for (var role : profile.settings().allRoles()) {
            var name = SecretNames.of(role.name());
            if (watched && role.name().equals(MetricsSpec.ROLE.name())) {
                passwords.put(role.name(), revision.get(name).orElseGet(() -> secrets.getOrCreate(cluster, name)));
            } else if (role.passwordRevision() > 0) {
                revision.get(name).ifPresent(password -> passwords.put(role.name(), password));
            }
        }
        if (LdapAccount.isUsedIn(profile.settings())) {
            revision.get(SecretNames.of(LdapAccount.SECRET))
                    .ifPresent(password -> passwords.put(LdapAccount.SECRET, password));
        }
        return passwords;
    }

    private SortedMap<DatabaseName, Secret> baselines(NodeProfile profile, SecretRevisions.View revision) {
        var baselines = new TreeMap<DatabaseName, Secret>();
        profile.settings().databases().stream()
                .filter(spec -> spec.detailsOrNone()
                        .creation()
                        .flatMap(Creation::baseline)
                        .isPresent())
                .map(DatabaseSpec::name)
                .forEach(name -> revision.get(SecretNames.baseline(name)).ifPresent(sql -> baselines.put(name, sql)));
        return baselines;
    }

    private Optional<BackupSecrets> backupSecrets(NodeProfile profile, SecretRevisions.View revision) {
        return profile.settings()
                .sidecars()
                .backups()
                .map(backups -> new BackupSecrets(
                        backups.s3().flatMap(_ -> revision.get(SecretNames.BACKUP_ACCESS)),
                        backups.cipherRevision().flatMap(_ -> revision.get(SecretNames.BACKUP_CIPHER)),
                        Optional.of(namedSecrets(profile, backups.options(), revision))))
                .filter(some -> !some.equals(BackupSecrets.NONE));
    }

    private SortedMap<String, Secret> namedSecrets(
            NodeProfile profile, BackupOptions options, SecretRevisions.View revision) {
        var named = new TreeMap<String, Secret>();
        options.secretRevisions()
                .keySet()
                .forEach(name -> revision.get(SecretNames.backup(name)).ifPresent(secret -> named.put(name, secret)));
        if (options.standbyPort().isPresent()) {
            named.put(
                    BackupSecrets.SERVER_KEY,
                    secrets.getOrCreate(profile.instance().cluster(), SecretNames.backup(BackupSecrets.SERVER_KEY)));
        }
        return named;
    }
}
