package io.matriarch.orchestrator.secret;

import io.matriarch.persistence.secret.SecretNames;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Deletes revisions that were replaced or never decided, and the passwords that past rotations and imports have left. For one thread; blocks. */
public final class UnusedSecrets {

    private record Row(ClusterName cluster, String name) {}

    private final SecretStore store;
    private Set<Row> unusedBefore = Set.of();

    public UnusedSecrets(SecretStore store) {
        this.store = store;
    }

    /**
     * Deletes what the previous sweep found unused too. Sweeps must be further apart than a command can wait for its decision.
     *
     * @param states the present state of a cluster, also of one that the journal does not know
     */
    public void sweep(Function<ClusterName, ClusterState> states) {
        var unused = new LinkedHashSet<Row>();
        for (var prefix : List.of(SecretRevisions.PENDING, SecretRevisions.DECLARED)) {
            store.names(prefix).forEach((cluster, names) -> {
                var inForce =
                        SecretRevisions.id(states.apply(cluster).settings()).map(prefix::concat);
                names.stream()
                        .filter(name -> inForce.filter(name::equals).isEmpty())
                        .forEach(name -> unused.add(new Row(cluster, name)));
            });
        }
        store.names(SecretNames.IMPORT).forEach((cluster, names) -> {
            var inUse = states.apply(cluster).runningImports().stream()
                    .map(one -> one.plan().secret())
                    .toList();
            names.stream().filter(name -> !inUse.contains(name)).forEach(name -> unused.add(new Row(cluster, name)));
        });
        new SystemPasswords(store)
                .leftovers(states)
                .forEach((cluster, names) -> names.forEach(name -> unused.add(new Row(cluster, name))));
        unused.stream().filter(unusedBefore::contains).forEach(row -> store.delete(row.cluster(), row.name()));
        unusedBefore = unused;
    }
}
