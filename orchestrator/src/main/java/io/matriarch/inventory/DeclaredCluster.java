package io.matriarch.inventory;

import io.matriarch.inventory.yaml.YamlNode;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.agent.BackupSecrets;
import io.matriarch.protocol.agent.Secret;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.internal.member.EtcdSecrets;
import io.matriarch.protocol.spec.ClusterSpec;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cluster as the file declares it.
 *
 * @param spec what is acted on; the revisions of secrets are 1 where one is declared, since only who keeps the secrets can
 *     count changes
 * @param passwords of the declared roles that have one
 * @param ownPasswords of the roles {@code postgres} and {@code replicator}, where they are declared: what the cluster is built with, or what
 *     a server elsewhere has that a standby cluster copies
 * @param backupSecrets what opens the repository of backups
 * @param baselines SQL that databases begin with
 * @param variables everything that holds for each instance after inheritance, also what nobody acts on yet
 * @param restPassword for write requests to the agents' REST port
 */
@Withers
public record DeclaredCluster(
        ClusterSpec spec,
        SortedMap<RoleName, Secret> passwords,
        SortedMap<String, Secret> ownPasswords,
        BackupSecrets backupSecrets,
        SortedMap<DatabaseName, Secret> baselines,
        SortedMap<InstanceId, SortedMap<String, YamlNode>> variables,
        Optional<Secret> restPassword)
        implements DeclaredClusterBuilder.With {

    /** Without credentials for the REST API. */
    public DeclaredCluster(
            ClusterSpec spec,
            SortedMap<RoleName, Secret> passwords,
            SortedMap<String, Secret> ownPasswords,
            BackupSecrets backupSecrets,
            SortedMap<DatabaseName, Secret> baselines,
            SortedMap<InstanceId, SortedMap<String, YamlNode>> variables) {
        this(spec, passwords, ownPasswords, backupSecrets, baselines, variables, Optional.empty());
    }

    public DeclaredCluster {
        passwords = Collections.unmodifiableSortedMap(new TreeMap<>(passwords));
        ownPasswords = Collections.unmodifiableSortedMap(new TreeMap<>(ownPasswords));
        baselines = Collections.unmodifiableSortedMap(new TreeMap<>(baselines));
        variables = Collections.unmodifiableSortedMap(new TreeMap<>(variables));
    }

    /** Of {@link #ownPasswords}, those of PostgreSQL's roles. */
    public SortedMap<String, Secret> systemPasswords() {
        var some = new TreeMap<>(ownPasswords);
        some.keySet().removeAll(EtcdSecrets.NAMES);
        return some;
    }

    /** Of {@link #ownPasswords}, the credentials for an external etcd. */
    public SortedMap<String, Secret> etcdSecrets() {
        var some = new TreeMap<>(ownPasswords);
        some.keySet().retainAll(EtcdSecrets.NAMES);
        return some;
    }
}
