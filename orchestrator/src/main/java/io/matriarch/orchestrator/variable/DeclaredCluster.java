package io.matriarch.orchestrator.variable;

import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.etcd.EtcdSecrets;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.value.Withers;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cluster as the file declares it.
 *
 * @param spec the specification; a declared secret has revision 1, because only the secret store can count changes
 * @param passwords of the declared roles that have one
 * @param ownPasswords the declared passwords of {@code postgres} and {@code replicator}, for a new cluster or an
 *     external upstream, and the credentials of an external etcd
 * @param backupSecrets the keys and passphrases of the backup repositories
 * @param baselines the SQL that runs when a database is created
 * @param variables each instance's variables after inheritance, including ignored ones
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
