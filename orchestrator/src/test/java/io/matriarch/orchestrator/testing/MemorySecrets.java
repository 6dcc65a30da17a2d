package io.matriarch.orchestrator.testing;

import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Passwords in memory. */
public final class MemorySecrets implements SecretStore {

    private final Map<String, Secret> secrets = new TreeMap<>();
    private final Map<String, Integer> revisions = new TreeMap<>();
    private final Map<ClusterName, Long> forgotten = new TreeMap<>();

    @Override
    public synchronized Secret getOrCreate(ClusterName cluster, String name) {
        return secrets.computeIfAbsent(key(cluster, name), key -> new Secret("made-for-" + key));
    }

    @Override
    public synchronized Optional<Secret> get(ClusterName cluster, String name) {
        return Optional.ofNullable(secrets.get(key(cluster, name)));
    }

    @Override
    public synchronized int put(ClusterName cluster, String name, Secret secret) {
        var same = secret.equals(secrets.put(key(cluster, name), secret));
        return revisions.merge(key(cluster, name), 1, (old, one) -> same ? old : old + one);
    }

    @Override
    public synchronized void forget(ClusterName cluster, long sequence) {
        if (forgotten.getOrDefault(cluster, 0L) >= sequence) {
            return;
        }
        forgotten.put(cluster, sequence);
        secrets.keySet().removeIf(key -> key.startsWith(cluster + "/"));
        revisions.keySet().removeIf(key -> key.startsWith(cluster + "/"));
    }

    @Override
    public synchronized void delete(ClusterName cluster, String name) {
        secrets.remove(key(cluster, name));
        revisions.remove(key(cluster, name));
    }

    @Override
    public synchronized SortedMap<ClusterName, List<String>> names(String prefix) {
        var names = new TreeMap<ClusterName, List<String>>();
        secrets.keySet().stream()
                .map(key -> key.split("/", 2))
                .filter(parts -> parts[1].startsWith(prefix))
                .forEach(parts -> names.computeIfAbsent(new ClusterName(parts[0]), _ -> new ArrayList<>())
                        .add(parts[1]));
        return names;
    }

    /** A copy of everything. */
    public synchronized Map<String, Secret> all() {
        return new TreeMap<>(secrets);
    }

    private static String key(ClusterName cluster, String name) {
        return cluster + "/" + name;
    }

    @Override
    public void putIfAbsent(ClusterName cluster, String name, Secret secret) {
        if (get(cluster, name).isEmpty()) {
            put(cluster, name, secret);
        }
    }

    @Override
    public void replace(ClusterName cluster, String name, Secret expected, Secret secret) {
        if (get(cluster, name).filter(expected::equals).isPresent()) {
            put(cluster, name, secret);
        }
    }
}
