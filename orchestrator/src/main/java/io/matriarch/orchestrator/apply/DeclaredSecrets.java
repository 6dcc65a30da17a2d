package io.matriarch.orchestrator.apply;

import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.secret.SecretRevisions;
import io.matriarch.orchestrator.secret.SecretRevisions.Change;
import io.matriarch.orchestrator.secret.SecretRevisions.View;
import io.matriarch.orchestrator.secret.SystemPasswords;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.persistence.journal.JournalException;
import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.etcd.EtcdAccess;
import io.matriarch.protocol.etcd.EtcdSecrets;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.LdapAccount;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the secrets of an inventory in a revision, which takes effect only if the cluster accepts the command that
 * names it.
 */
public final class DeclaredSecrets {

    /** How {@link #changed} names the owners of the secrets of repository 1 and 2. */
    static final List<String> REPOSITORIES = List.of("the backup repository", "the second backup repository");

    private static final Logger LOG = LoggerFactory.getLogger(DeclaredSecrets.class);

    /** The passwords with which agents, members and exporters log in. */
    private static final List<String> SERVER_PASSWORDS =
            List.of("postgres", "replicator", SecretNames.of(MetricsSpec.ROLE.name()));

    /**
     * A cluster, and where its system passwords come from apart from the inventory.
     *
     * @param upstream the managed cluster that it is a standby cluster of
     * @param found on the hosts that are being adopted
     */
    public record Sources(DeclaredCluster declared, Optional<ClusterName> upstream, Map<String, Secret> found) {}

    /** @param staged the id of the revision that was stored for this command alone */
    private record Proposal(ClusterSpec spec, Optional<String> staged) {}

    private final SecretStore secrets;
    private final SecretRevisions revisions;
    private final AsyncJournal journal;
    private final RandomGenerator random;

    public DeclaredSecrets(SecretStore secrets, AsyncJournal journal, RandomGenerator random) {
        this.secrets = secrets;
        this.revisions = new SecretRevisions(secrets);
        this.journal = journal;
        this.random = random;
    }

    /** The owners of the passwords whose declared value differs from the active one, for display. Blocks. */
    List<String> changed(DeclaredCluster declared, ClusterState state) {
        return owners(declared, changedNames(byName(declared), revisions.view(state.name(), state.settings())));
    }

    /** Like {@link #changed}, without roles that are declared for the first time and so lose no password. Blocks. */
    List<String> replaced(DeclaredCluster declared, ClusterState state) {
        var inForce = revisions.view(state.name(), state.settings());
        var known = state.settings().roles().stream()
                .map(role -> SecretNames.of(role.name()))
                .collect(Collectors.toSet());
        var changed = changedNames(byName(declared), inForce);
        changed.removeIf(name -> !known.contains(name) && inForce.get(name).isEmpty());
        return owners(declared, changed);
    }

    private static List<String> owners(DeclaredCluster declared, Set<String> changed) {
        var owners = new ArrayList<String>();
        declared.passwords().keySet().stream()
                .filter(role -> changed.contains(SecretNames.of(role)))
                .forEach(
                        role -> owners.add(role.equals(LdapAccount.SECRET) ? "the LDAP search account" : role.value()));
        changed.stream()
                .filter(name -> name.startsWith(SecretNames.backup("")))
                .map(name -> REPOSITORIES.get(name.startsWith(SecretNames.backup(BackrestOptions.prefix(2))) ? 1 : 0))
                .distinct()
                .forEach(owners::add);
        if (changed.contains(SecretNames.REST_API)) {
            owners.add("the REST API");
        }
        if (changed.stream().anyMatch(EtcdSecrets.NAMES::contains)) {
            owners.add("etcd");
        }
        return owners;
    }

    /** The credentials for an external etcd, if {@code declared} changes them. Blocks. */
    Optional<EtcdAccess> changedEtcd(DeclaredCluster declared, ClusterState state) {
        var next = declared.etcdSecrets();
        if (next.isEmpty()) {
            return Optional.empty();
        }
        var inForce = revisions.view(state.name(), state.settings());
        return Optional.of(EtcdSecrets.access(
                        declared.spec().settings(),
                        name -> Optional.ofNullable(next.get(name)).or(() -> inForce.get(name))))
                .filter(_ -> !changedNames(next, inForce).isEmpty());
    }

    /**
     * The system roles whose declared password is ignored, because the cluster keeps the one that it was created with.
     * Blocks.
     */
    List<String> ignoredPasswords(DeclaredCluster declared, ClusterState state) {
        if (declared.systemPasswords().isEmpty()
                || declared.spec().settings().databaseSettings().upstream().isPresent()) {
            return List.of();
        }
        var inForce = revisions.view(state.name(), state.settings());
        return changedNames(declared.systemPasswords(), inForce).stream()
                .filter(name -> inForce.get(name).isPresent())
                .toList();
    }

    /**
     * Stages the secrets, and gives {@code command} the specification that names them. Without an answer they stay staged, since the journal may
     * have recorded the command.
     */
    public CompletionStage<CommandAnswer> propose(
            Sources sources, Function<ClusterSpec, CompletionStage<CommandAnswer>> command) {
        return journal.async(() -> stage(sources))
                .thenCompose(proposal -> command.apply(proposal.spec())
                        .thenCompose(answer -> journal.async(() -> {
                            proposal.staged().ifPresent(id -> conclude(proposal.spec(), id, answer));
                            return answer;
                        })));
    }

    /** A failure does not change the answer: the next configuration of an agent activates the revision, or a sweep deletes it. */
    private void conclude(ClusterSpec spec, String id, CommandAnswer answer) {
        try {
            switch (answer) {
                case CommandAnswer.Accepted _ -> revisions.activate(spec.name(), spec.settings());
                case CommandAnswer.Refused _ -> revisions.discard(spec.name(), id);
            }
        } catch (JournalException failed) {
            LOG.warn("revision {} of the secrets of {} stays staged for now: {}", id, spec.name(), failed.getMessage());
        }
    }

    private Proposal stage(Sources sources) {
        var spec = sources.declared().spec();
        var cluster = spec.name();
        var before = synchronizeStore(cluster);
        var declared = byName(sources.declared());
        var changes = systemChanges(sources, before);
        changes.keySet().removeAll(declared.keySet());
        var settings = withRevisionNumbers(
                spec.settings(),
                before.settings(),
                declared.keySet(),
                changedNames(declared, revisions.view(cluster, before.settings())));
        var isUnchanged = changes.isEmpty()
                && revisions
                        .declared(cluster, before.settings())
                        .map(inForce -> inForce.equals(declared))
                        .orElse(true)
                && changedNames(declared, name -> secrets.get(cluster, name)).isEmpty();
        var named = isUnchanged
                ? SecretRevisions.id(before.settings())
                        .map(id -> SecretRevisions.withId(settings, id))
                        .orElse(settings)
                : revisions.stage(cluster, settings, declared, changes, random);
        return new Proposal(
                new ClusterSpec(cluster, named, spec.instances()),
                SecretRevisions.id(named).filter(_ -> !isUnchanged));
    }

    /**
     * Brings the secret store up to date with the journal. A cluster that was removed with its data counts as unknown.
     */
    private ClusterState synchronizeStore(ClusterName cluster) {
        var last = journal.last(cluster);
        if (last.state().wasRemovedWithData()) {
            secrets.forget(cluster, last.sequence());
            return ClusterState.unknown(cluster);
        }
        revisions.activate(cluster, last.state().settings());
        return last.state();
    }

    /** A running cluster keeps its system passwords, unless it is a standby cluster: its roles are those of its upstream. */
    private SortedMap<String, Change> systemChanges(Sources sources, ClusterState before) {
        var cluster = before.name();
        var own = sources.declared().systemPasswords();
        var hasExternalUpstream = sources.upstream().isEmpty()
                && sources.declared()
                        .spec()
                        .settings()
                        .databaseSettings()
                        .upstream()
                        .isPresent();
        var wanted = new TreeMap<>(own);
        if (before.lifecycle() != Lifecycle.UNKNOWN && !hasExternalUpstream) {
            wanted.keySet().removeIf(name -> secrets.get(cluster, name).isPresent());
        }
        wanted.putAll(sources.found());
        if (hasExternalUpstream) {
            wanted.putAll(own);
        }
        if (before.lifecycle() != Lifecycle.MANAGED
                || !new SystemPasswords(secrets).declared(cluster).equals(List.copyOf(own.keySet()))) {
            wanted.put(SystemPasswords.DECLARED, SystemPasswords.declaration(own.keySet()));
        }
        var changes = new TreeMap<String, Change>();
        wanted.forEach((name, secret) ->
                changes.put(name, new Change(secrets.get(cluster, name), Optional.of(secret), Optional.empty())));
        // Passwords that were read from the hosts stay: the upstream's may have been lost with the same journal.
        sources.upstream()
                .filter(_ -> secrets.get(cluster, SecretNames.FROM_HOSTS).isEmpty())
                .ifPresent(upstream -> {
                    var theirs =
                            revisions.view(upstream, synchronizeStore(upstream).settings());
                    SERVER_PASSWORDS.forEach(name -> changes.put(
                            name, new Change(secrets.get(cluster, name), theirs.get(name), Optional.of(upstream))));
                });
        changes.values()
                .removeIf(change -> change.after().isPresent() && change.after().equals(change.before()));
        return changes;
    }

    /** The settings count the changes of each password, with 0 for one that is not declared. */
    private static ClusterSettings withRevisionNumbers(
            ClusterSettings next, ClusterSettings before, Set<String> declared, Set<String> changed) {
        ToIntBiFunction<String, Integer> count =
                (name, last) -> declared.contains(name) ? Math.max(1, changed.contains(name) ? last + 1 : last) : 0;
        var roles = next.roles().stream()
                .map(role -> role.withPasswordRevision(count.applyAsInt(
                        SecretNames.of(role.name()),
                        before.role(role.name()).map(RoleSpec::passwordRevision).orElse(0))))
                .toList();
        var repository = before.sidecars().backups();
        var access = count.applyAsInt(
                SecretNames.BACKUP_ACCESS,
                repository.flatMap(BackupSpec::s3).map(S3Spec::secretRevision).orElse(0));
        var cipher = count.applyAsInt(
                SecretNames.BACKUP_CIPHER,
                repository.flatMap(BackupSpec::cipherRevision).orElse(0));
        var last = repository.orElse(BackupSpec.LOCAL).options().secretRevisions();
        var backups = next.sidecars().backups().map(some -> {
            var others = new TreeMap<>(some.options().secretRevisions());
            others.replaceAll((name, _) -> count.applyAsInt(SecretNames.backup(name), last.getOrDefault(name, 0)));
            return some.withRevisions(access, cipher).with(some.options().withSecretRevisions(others));
        });
        return next.withRoles(roles).withPeriphery(next.sidecars().withBackups(backups));
    }

    private static SortedMap<String, Secret> byName(DeclaredCluster declared) {
        var all = new TreeMap<>(declared.etcdSecrets());
        declared.passwords().forEach((role, password) -> all.put(SecretNames.of(role), password));
        declared.baselines().forEach((database, sql) -> all.put(SecretNames.baseline(database), sql));
        declared.restPassword().ifPresent(password -> all.put(SecretNames.REST_API, password));
        declared.backupSecrets().access().ifPresent(key -> all.put(SecretNames.BACKUP_ACCESS, key));
        declared.backupSecrets().cipher().ifPresent(passphrase -> all.put(SecretNames.BACKUP_CIPHER, passphrase));
        declared.backupSecrets().byName().forEach((name, secret) -> all.put(SecretNames.backup(name), secret));
        return all;
    }

    private static SortedSet<String> changedNames(Map<String, Secret> declared, View inForce) {
        var names = new TreeSet<>(declared.keySet());
        names.removeIf(name -> inForce.get(name).equals(Optional.ofNullable(declared.get(name))));
        return names;
    }
}
