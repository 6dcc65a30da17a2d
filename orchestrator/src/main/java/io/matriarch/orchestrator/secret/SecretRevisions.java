package io.matriarch.orchestrator.secret;

import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.HexFormat;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Lets the journal decide which secrets are in force. A command's secrets are staged under a new id, which its settings carry into the
 * journal. Nothing reads a revision that the journal does not name, so a refusal or a crash before the decision changes nothing.
 *
 * <p>Declared secrets are read from the revision. System passwords stay under their plain names, because a rotation and an adoption change
 * them too; a revision sets them once, when it is activated. Settings without a revision use the plain names for everything.
 *
 * <p>Every method blocks, and may be interrupted, repeated, or run by several orchestrators at once.
 */
public final class SecretRevisions {

    static final String DECLARED = "revision/";
    static final String PENDING = "pending/";

    /**
     * A change of a system password. It is skipped if the password is no longer {@code before}: a host's or a rotation's is newer.
     *
     * @param after empty for the password that {@code upstream} has, or gets then
     */
    public record Change(Optional<Secret> before, Optional<Secret> after, Optional<ClusterName> upstream) {}

    record Declared(SortedMap<String, Secret> secrets) {}

    record Pending(SortedMap<String, Change> changes) {}

    /** The secrets of one cluster at one revision. */
    public interface View {
        Optional<Secret> get(String name);
    }

    private final SecretStore store;

    public SecretRevisions(SecretStore store) {
        this.store = store;
    }

    /** Stores a revision, and returns {@code settings} with its id. */
    public ClusterSettings stage(
            ClusterName cluster,
            ClusterSettings settings,
            SortedMap<String, Secret> declared,
            SortedMap<String, Change> changes,
            RandomGenerator random) {
        var id = HexFormat.of().toHexDigits(random.nextLong());
        store.put(cluster, DECLARED + id, new Secret(ProtocolJson.write(new Declared(declared))));
        store.put(cluster, PENDING + id, new Secret(ProtocolJson.write(new Pending(changes))));
        return withId(settings, id);
    }

    /** Deletes a revision that the journal will never name. */
    public void discard(ClusterName cluster, String id) {
        store.delete(cluster, PENDING + id);
        store.delete(cluster, DECLARED + id);
    }

    /** Brings the plain names to the revision of {@code recorded}, which must be in the journal. Call it before they are read or changed. */
    public void activate(ClusterName cluster, ClusterSettings recorded) {
        read(cluster, recorded, PENDING, Pending.class).ifPresent(pending -> {
            pending.changes().forEach((name, change) -> carryOut(cluster, name, change));
            // For orchestrators of earlier releases, and for a monitoring password that stops being declared.
            declared(cluster, recorded)
                    .ifPresent(all -> all.forEach((name, secret) -> store.put(cluster, name, secret)));
            store.delete(cluster, PENDING + id(recorded).orElseThrow());
        });
    }

    private void carryOut(ClusterName cluster, String name, Change change) {
        var after = change.after()
                .orElseGet(() -> store.getOrCreate(change.upstream().orElseThrow(), name));
        change.before()
                .ifPresentOrElse(
                        before -> store.replace(cluster, name, before, after),
                        () -> store.putIfAbsent(cluster, name, after));
    }

    /** The secrets that {@code recorded} names, whether or not they are activated yet. Writes nothing. */
    public View view(ClusterName cluster, ClusterSettings recorded) {
        var declared = declared(cluster, recorded).orElseGet(TreeMap::new);
        var changes = read(cluster, recorded, PENDING, Pending.class)
                .map(Pending::changes)
                .orElseGet(TreeMap::new);
        return name -> Optional.ofNullable(declared.get(name)).or(() -> {
            var stored = store.get(cluster, name);
            return Optional.ofNullable(changes.get(name))
                    .filter(change -> change.before().equals(stored))
                    .flatMap(Change::after)
                    .or(() -> stored);
        });
    }

    /** The declared secrets by name; empty without a revision. */
    public Optional<SortedMap<String, Secret>> declared(ClusterName cluster, ClusterSettings recorded) {
        return read(cluster, recorded, DECLARED, Declared.class).map(Declared::secrets);
    }

    private <T> Optional<T> read(ClusterName cluster, ClusterSettings settings, String prefix, Class<T> type) {
        return id(settings)
                .flatMap(id -> store.get(cluster, prefix + id))
                .map(Secret::value)
                .filter(json -> !json.isEmpty())
                .map(json -> ProtocolJson.read(json, type));
    }

    public static Optional<String> id(ClusterSettings settings) {
        return settings.declared(NamedSetting.SECRETS_REVISION);
    }

    public static ClusterSettings withId(ClusterSettings settings, String id) {
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.put(NamedSetting.SECRETS_REVISION.key(), id);
        return settings.withNamed(named);
    }

    /** The settings for a host. An id means nothing to another journal, which may have to adopt the host. */
    public static ClusterSettings withoutId(ClusterSettings settings) {
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.remove(NamedSetting.SECRETS_REVISION.key());
        return settings.withNamed(named);
    }
}
