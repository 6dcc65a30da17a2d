package io.matriarch.http;

import io.matriarch.inventory.DeclaredCluster;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.cluster.Lifecycle;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.MetricsSpec;
import io.matriarch.protocol.spec.RoleSpec;
import io.matriarch.secret.SystemPasswords;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The secrets of an inventory: into the secret store, and only their revisions into what is journaled. Calls block. */
final class DeclaredSecrets {

    /** By which agents, members and exporters get in. */
    private static final List<String> OF_SERVERS =
            List.of("postgres", "replicator", SecretNames.of(MetricsSpec.ROLE.name()));

    private final SecretStore secrets;

    DeclaredSecrets(SecretStore secrets) {
        this.secrets = secrets;
    }

    /** Whose declared password is another than the one that is kept, for people. */
    List<String> changed(DeclaredCluster declared) {
        var cluster = declared.spec().name();
        var roles = declared.passwords().entrySet().stream()
                .filter(entry -> isNew(cluster, SecretNames.of(entry.getKey()), entry.getValue()))
                .map(entry -> entry.getKey().value());
        var backups = Stream.of(
                        declared.backupSecrets().access().filter(it -> isNew(cluster, SecretNames.BACKUP_ACCESS, it)),
                        declared.backupSecrets().cipher().filter(it -> isNew(cluster, SecretNames.BACKUP_CIPHER, it)))
                .flatMap(Optional::stream)
                .limit(1)
                .map(_ -> "the backup repository");
        var rest = declared
                .restPassword()
                .filter(it -> isNew(cluster, SecretNames.REST_API, it))
                .map(_ -> "the REST API")
                .stream();
        return Stream.of(roles, backups, rest).flatMap(names -> names).toList();
    }

    /** Whose declared password is another than the one that the cluster was built with, and keeps. */
    List<String> unheeded(DeclaredCluster declared) {
        var spec = declared.spec();
        return declared.ownPasswords().entrySet().stream()
                .filter(_ -> spec.settings().inside().upstream().isEmpty())
                .filter(entry -> secrets.get(spec.name(), entry.getKey())
                        .filter(kept -> !kept.equals(entry.getValue()))
                        .isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Has a cluster begin with the declared passwords of the roles without which there is none. Members of one that runs would not find in
     * with others. To be called before {@link #keep} of a standby cluster, which takes them over.
     *
     * @param before what is known of the cluster, or of one that had this name before: its secrets are forgotten first, for who is to forget
     *     them otherwise may come too late
     */
    void begin(DeclaredCluster declared, EventLog.StateAt before) {
        var cluster = declared.spec().name();
        if (before.state().leftNothing()) {
            secrets.forget(cluster, before.sequence());
        }
        var anew = before.state().lifecycle() == Lifecycle.UNKNOWN
                || before.state().leftNothing();
        declared.ownPasswords().forEach((role, password) -> {
            if (anew || secrets.get(cluster, role).isEmpty()) {
                secrets.put(cluster, role, password);
            }
        });
    }

    private boolean isNew(ClusterName cluster, String name, Secret declared) {
        return secrets.get(cluster, name).filter(declared::equals).isEmpty();
    }

    /**
     * Keeps the declared secrets and returns the specification with their revisions. What is copied from another cluster is opened by
     * the passwords of that one, also once it is promoted.
     *
     * @param owners of the nodes that are known
     */
    ClusterSpec keep(DeclaredCluster declared, Map<NodeAddress, ClusterName> owners) {
        var spec = declared.spec();
        spec.settings().inside().upstream().ifPresent(upstream -> {
            var owner = Optional.ofNullable(owners.get(upstream.address()));
            owner.ifPresentOrElse(
                    other -> copyPasswords(other, spec.name()),
                    () -> declared.ownPasswords()
                            .forEach((name, password) -> secrets.put(spec.name(), name, password)));
        });
        new SystemPasswords(secrets)
                .recordDeclared(spec.name(), declared.ownPasswords().keySet());
        keep(spec.name(), SecretNames.REST_API, declared.restPassword());
        declared.baselines().forEach((database, sql) -> secrets.put(spec.name(), SecretNames.baseline(database), sql));
        var settings = spec.settings()
                .withRoles(spec.settings().roles().stream()
                        .map(role -> keep(declared, role))
                        .toList());
        var around = settings.around();
        var backups = around.backups()
                .map(some -> some.withRevisions(
                        keep(
                                spec.name(),
                                SecretNames.BACKUP_ACCESS,
                                declared.backupSecrets().access()),
                        keep(
                                spec.name(),
                                SecretNames.BACKUP_CIPHER,
                                declared.backupSecrets().cipher())));
        return new ClusterSpec(spec.name(), settings.withPeriphery(around.withBackups(backups)), spec.instances());
    }

    /** Passwords that were read from the hosts are kept: those of the upstream may have been lost with the same journal. */
    private void copyPasswords(ClusterName upstream, ClusterName standby) {
        if (secrets.get(standby, SecretNames.FROM_HOSTS).isEmpty()) {
            OF_SERVERS.forEach(name -> secrets.put(standby, name, secrets.getOrCreate(upstream, name)));
        }
    }

    private RoleSpec keep(DeclaredCluster declared, RoleSpec role) {
        var password = Optional.ofNullable(declared.passwords().get(role.name()));
        return role.withPasswordRevision(keep(declared.spec().name(), SecretNames.of(role.name()), password));
    }

    /** The revision of a secret; 0 where there is none. */
    private int keep(
            ClusterName cluster,
            String name,
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<Secret> secret) {
        return secret.map(it -> secrets.put(cluster, name, it)).orElse(0);
    }
}
