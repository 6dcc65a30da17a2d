package io.matriarch.orchestrator.etcd;

import io.matriarch.etcd.admin.ClusterLogin;
import io.matriarch.etcd.admin.EtcdChoice;
import io.matriarch.etcd.admin.LoginFiles;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.secret.SecretRevisions;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.etcd.EtcdSecrets;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The etcd that each cluster declares, and the one that the orchestrators use for it. Reads the secret store, so calls block. */
public record EtcdSettings(Supplier<EtcdChoice> server, SecretStore secrets) {

    private static final String IN_USE = "etcd/in-use";
    private static final String ACCEPTED = "etcd/accepted";
    private static final String SOURCE = "etcd/endpoint-source";
    private static final String LOGIN = "etcd/login";

    /**
     * Endpoints that have none in common with those in use may belong to a copy of the etcd, so they count only once
     * {@code apply} has checked them.
     */
    public EtcdConnection declared(ClusterName cluster, ClusterSettings settings) {
        var declared = unchecked(cluster, settings);
        return stored(cluster)
                .filter(inUse -> !EtcdConnection.overlap(inUse.endpoints(), declared.endpoints())
                        && !EtcdConnection.overlap(accepted(cluster), declared.endpoints()))
                .orElse(declared);
    }

    /** What the journal and the server declare, whether or not it was accepted. */
    EtcdConnection unchecked(ClusterName cluster, ClusterSettings settings) {
        return declared(cluster, settings, name -> secret(cluster, settings, name));
    }

    /** The endpoints of the last change or move that {@code apply} has accepted. */
    List<String> accepted(ClusterName cluster) {
        return read(cluster, ACCEPTED, String[].class).map(List::of).orElse(List.of());
    }

    public void accept(ClusterName cluster, EtcdConnection next) {
        secrets.put(cluster, ACCEPTED, new Secret(ProtocolJson.write(next.endpoints())));
    }

    /** The connection as it would be after {@code apply}. */
    EtcdConnection proposed(DeclaredCluster next, ClusterState state) {
        return declared(
                state.name(),
                next.spec().settings(),
                name -> Optional.ofNullable(next.etcdSecrets().get(name))
                        .or(() -> secret(state.name(), state.settings(), name)));
    }

    private Optional<Secret> secret(ClusterName cluster, ClusterSettings settings, String name) {
        return new SecretRevisions(secrets).view(cluster, settings).get(name);
    }

    private EtcdConnection declared(
            ClusterName cluster, ClusterSettings settings, Function<String, Optional<Secret>> secret) {
        var own = server.get();
        var group = settings.etcdEndpoints();
        var choice = settings.usesExternalEtcd()
                ? new EtcdChoice(List.of(), EtcdSecrets.access(settings, secret))
                : new EtcdChoice(
                        source(cluster).next(own.configured(), group).endpoints(), own.access(), own.prepared());
        var urls = choice.endpoints(group);
        return ClusterLogin.of(cluster, settings)
                .map(login -> login(login, urls))
                .orElseGet(() -> new EtcdConnection(urls, choice.access(group)));
    }

    /** A missing login is an error, because hosts that have once received the shared certificate keep its access. */
    private EtcdConnection login(ClusterLogin login, List<String> urls) {
        var files = server.get().prepared().map(shared -> new LoginFiles(shared).of(login));
        var access = files.flatMap(own -> own.find(urls))
                .or(() -> logins(login.cluster())
                        .filter(shared -> EtcdConnection.overlap(shared.endpoints(), urls))
                        .map(EtcdConnection::access)
                        .findFirst())
                .orElseThrow(() -> new IllegalArgumentException(
                        "pg_etcd_login is true, but this orchestrator lacks the certificate %s; run matriarch prepare INVENTORY on it, or remove the key if prepare has not set this etcd up"
                                .formatted(files.map(
                                                own -> own.file(urls.getFirst()).toString())
                                        .orElseGet(login::user))));
        return new EtcdConnection(
                urls.stream().map(url -> url.replaceFirst("^http:", "https:")).toList(), access);
    }

    /** Keeps the login of a cluster with {@code pg_etcd_login} in the journal's database, for orchestrators that lack its file. */
    public void shareLogin(ClusterName cluster, ClusterSettings settings) {
        var next = unchecked(cluster, settings);
        // A move can be refused or cancelled, so the login for the etcd in use stays.
        var inUse = stored(cluster).map(EtcdConnection::endpoints).orElse(List.of());
        var kept = logins(cluster)
                .filter(other -> EtcdConnection.overlap(other.endpoints(), inUse)
                        && !EtcdConnection.overlap(other.endpoints(), next.endpoints()));
        var login = new Secret(
                ProtocolJson.write(Stream.concat(Stream.of(next), kept).toList()));
        if (!secrets.get(cluster, LOGIN).equals(Optional.of(login))) {
            secrets.put(cluster, LOGIN, login);
        }
    }

    private Stream<EtcdConnection> logins(ClusterName cluster) {
        return read(cluster, LOGIN, EtcdConnection[].class).stream().flatMap(Stream::of);
    }

    /** What the orchestrator itself connects with. As root, it needs only one client for all clusters of an etcd. */
    public EtcdConnection asOrchestrator(EtcdConnection ofAgents) {
        return new EtcdConnection(
                ofAgents.endpoints(), server.get().asOrchestrator(ofAgents.endpoints(), ofAgents.access()));
    }

    /** Records the two lists of endpoints, to tell later which has changed. {@code settings} must be the latest in the journal. */
    public void recordSource(ClusterName cluster, ClusterSettings settings) {
        var before = source(cluster);
        var now = before.next(server.get().configured(), settings.etcdEndpoints());
        if (!now.equals(before)) {
            secrets.put(cluster, SOURCE, new Secret(ProtocolJson.write(now)));
        }
    }

    private EndpointSource source(ClusterName cluster) {
        return read(cluster, SOURCE, EndpointSource.class).orElse(EndpointSource.NONE);
    }

    /** Empty until the cluster has been seen in an etcd. */
    public Optional<EtcdConnection> stored(ClusterName cluster) {
        return read(cluster, IN_USE, EtcdConnection.class);
    }

    public EtcdConnection inUse(ClusterName cluster, ClusterSettings settings) {
        return stored(cluster).orElseGet(() -> declared(cluster, settings));
    }

    public void store(ClusterName cluster, EtcdConnection inUse) {
        secrets.put(cluster, IN_USE, new Secret(ProtocolJson.write(inUse)));
    }

    public void forget(ClusterName cluster) {
        secrets.delete(cluster, IN_USE);
        secrets.delete(cluster, SOURCE);
        secrets.delete(cluster, ACCEPTED);
        secrets.delete(cluster, LOGIN);
    }

    private <T> Optional<T> read(ClusterName cluster, String name, Class<T> type) {
        return secrets.get(cluster, name)
                .map(Secret::value)
                .filter(json -> !json.isEmpty())
                .map(json -> ProtocolJson.read(json, type));
    }
}
