package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.settings.UpstreamReader;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.Findings;
import io.matriarch.orchestrator.variable.InventoryNotice;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.postgres.SslMode;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.state.SitePair;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Which clusters of an inventory are the two sites of a pair, and which of them is the standby. */
public final class SitePairs {

    private final SortedMap<ClusterName, DeclaredCluster> clusters;
    private final Findings findings;

    private SitePairs(SortedMap<ClusterName, DeclaredCluster> clusters, Findings findings) {
        this.clusters = new TreeMap<>(clusters);
        this.findings = findings;
    }

    /** Adds to each site the name and the hosts of the other. */
    public static SortedMap<ClusterName, DeclaredCluster> joined(
            SortedMap<ClusterName, DeclaredCluster> clusters, Findings findings) {
        var pairs = new SitePairs(clusters, findings);
        var standbys = new TreeMap<ClusterName, List<ClusterName>>();
        for (var name : clusters.keySet()) {
            pairs.named(name).ifPresent(peer -> pairs.joinNamed(name, peer));
            pairs.settings(name)
                    .databaseSettings()
                    .upstream()
                    .filter(upstream -> upstream.delay().isEmpty()
                            && pairs.settings(name)
                                    .declared(NamedSetting.UPSTREAM_SLOT)
                                    .isEmpty())
                    .flatMap(upstream -> UpstreamReader.owner(upstream, clusters))
                    .filter(owner ->
                            owner.settings().databaseSettings().upstream().isEmpty())
                    .ifPresent(owner -> standbys.computeIfAbsent(owner.name(), _ -> new ArrayList<>())
                            .add(name));
        }
        standbys.forEach((owner, all) -> {
            var free = all.stream().filter(pairs::isFree).toList();
            if (free.size() == 1 && pairs.isFree(owner)) {
                pairs.join(owner, free.getFirst());
            }
        });
        clusters.keySet().forEach(pairs::check);
        return pairs.clusters;
    }

    private void joinNamed(ClusterName name, ClusterName peer) {
        if (!SitePair.isIn(settings(name))
                && !peer.equals(name)
                && clusters.containsKey(peer)
                && (isFree(peer) || named(peer).equals(Optional.of(name)))) {
            join(name, peer);
        }
    }

    private void join(ClusterName one, ClusterName other) {
        var first = declared(one);
        var second = declared(other);
        clusters.put(one, Declarations.with(first, towards(first.spec().settings(), second.spec())));
        clusters.put(other, Declarations.with(second, towards(second.spec().settings(), first.spec())));
    }

    /**
     * Uses the peer's sslmode for the reverse direction too. Its root certificate is a file on the peer's hosts, so a
     * mode that needs it becomes require.
     */
    private static ClusterSettings towards(ClusterSettings settings, ClusterSpec peer) {
        var joined = SitePair.joining(settings, peer);
        var named = new TreeMap<>(joined.named().orElseThrow());
        peer.settings()
                .value(NamedSetting.UPSTREAM_SSLMODE)
                .filter(SslMode::isEncrypted)
                .map(mode -> peer.settings()
                                .declared(NamedSetting.UPSTREAM_SSLROOTCERT)
                                .isPresent()
                        ? SslMode.REQUIRE
                        : mode)
                .ifPresent(mode -> named.putIfAbsent(NamedSetting.UPSTREAM_SSLMODE.key(), mode.word()));
        return joined.withNamed(named);
    }

    private void check(ClusterName name) {
        var hosts = settings(name).value(NamedSetting.SITE_HOSTS);
        if (named(name).isPresent() && hosts.isEmpty()) {
            refuse(
                    name,
                    NamedSetting.SITE_PEER,
                    "pg_site_peer needs pg_site_hosts, unless it is another cluster of this inventory that has no other peer");
        } else if (hosts.isPresent() && named(name).isEmpty()) {
            refuse(
                    name,
                    NamedSetting.SITE_HOSTS,
                    "pg_site_hosts needs pg_site_peer, the name of the cluster on those hosts");
        } else if (declared(name).spec().instances().stream()
                .anyMatch(own -> hosts.orElse(List.of()).contains(own.address().value()))) {
            refuse(name, NamedSetting.SITE_HOSTS, "pg_site_hosts must not contain a host of this cluster");
        }
    }

    private void refuse(ClusterName name, NamedSetting<?> key, String rule) {
        findings.error(name + "." + key.key(), 0, settings(name).declared(key).orElse(""), rule);
    }

    private boolean isFree(ClusterName name) {
        return settings(name).declared(NamedSetting.SITE_PEER).isEmpty();
    }

    private Optional<ClusterName> named(ClusterName name) {
        return settings(name)
                .declared(NamedSetting.SITE_PEER)
                .filter(peer -> !peer.equals(SitePair.NONE))
                .map(ClusterName::new);
    }

    private ClusterSettings settings(ClusterName name) {
        return declared(name).spec().settings();
    }

    private DeclaredCluster declared(ClusterName name) {
        return Objects.requireNonNull(clusters.get(name));
    }

    /** Replaces the declared direction of replication with the recorded one. */
    public static Inventory inForce(Inventory inventory, Map<ClusterName, ClusterState> current) {
        var clusters = new TreeMap<ClusterName, DeclaredCluster>();
        var notices = new ArrayList<>(inventory.notices());
        inventory.clusters().forEach((name, declared) -> {
            var state = current.getOrDefault(name, ClusterState.unknown(name));
            var settings =
                    SitePair.inForce(state, withUnmentionedPeer(declared.spec().settings(), state, inventory, current));
            clusters.put(name, Declarations.with(declared, settings));
            SitePair.of(state.settings())
                    .filter(_ -> Declarations.exists(state)
                            && !SitePair.isIn(declared.spec().settings()))
                    .ifPresent(pair -> notices.add(new InventoryNotice(
                            InventoryNotice.Kind.ADJUSTED,
                            name + ".pg_site_peer",
                            0,
                            (SitePair.isIn(settings)
                                            ? "%s stays paired with %s; pg_site_peer: none ends the pair"
                                            : "%s leaves its pair with %s; from now on neither site is fenced when the other is promoted")
                                    .formatted(name, pair.peer()))));
            if (settings.databaseSettings().upstream().isPresent()
                    != declared.spec().settings().databaseSettings().upstream().isPresent()) {
                notices.add(new InventoryNotice(
                        InventoryNotice.Kind.ADJUSTED,
                        name + ".pg_upstream",
                        0,
                        "%s stays the %s site; only `matriarch site` changes the direction"
                                .formatted(name, SiteRecord.of(settings).role().word())));
            }
            if (SitePair.of(settings).filter(pair -> pair.peer().equals(name)).isPresent()
                    && settings.sidecars().backups().isPresent()) {
                notices.add(new InventoryNotice(
                        InventoryNotice.Kind.ADJUSTED,
                        name + ".pg_site_peer",
                        0,
                        "both sites have the stanza %s, so they must not share a backup repository".formatted(name)));
            }
            SitePair.of(settings)
                    .filter(pair -> pair.forwards()
                            && settings.databaseSettings().upstream().isPresent()
                            && !SitePair.isIn(state.settings()))
                    .ifPresent(pair -> notices.add(new InventoryNotice(
                            InventoryNotice.Kind.ADJUSTED,
                            name + ".pg_site_peer",
                            0,
                            "%s becomes the standby site of %s, and its primary service writes to that cluster; pg_site_peer: none prevents it"
                                    .formatted(name, pair.peer()))));
        });
        return new Inventory(inventory.file(), clusters, inventory.etcdEndpoints(), notices);
    }

    /** An inventory that lacks the other site may be older than the pair, so it does not end it. */
    private static ClusterSettings withUnmentionedPeer(
            ClusterSettings declared, ClusterState state, Inventory inventory, Map<ClusterName, ClusterState> current) {
        var pair = SitePair.of(state.settings());
        if (pair.isEmpty() || !Declarations.exists(state) || SitePair.isIn(declared) || leaves(state, declared)) {
            return declared;
        }
        var peer = Optional.ofNullable(current.get(pair.get().peer()));
        var peerDeclared = inventory
                .cluster(pair.get().peer())
                .map(DeclaredCluster::spec)
                .filter(spec -> !spec.name().equals(state.name()));
        if (peer.filter(other -> other.lifecycle() == Lifecycle.REMOVED).isPresent()
                || peer.flatMap(other -> peerDeclared.filter(spec -> leaves(other, spec.settings())))
                        .isPresent()) {
            return declared;
        }
        return peerDeclared
                .map(spec -> towards(declared, spec))
                .orElseGet(() -> SitePair.keeping(declared, state.settings()));
    }

    /** By {@code pg_site_peer: none}, or as a standby cluster that is promoted to an independent one before any switch. */
    private static boolean leaves(ClusterState state, ClusterSettings declared) {
        return declared.declared(NamedSetting.SITE_PEER).equals(Optional.of(SitePair.NONE))
                || (state.isStandby()
                        && SiteRecord.of(state.settings()).generation() == 0
                        && declared.databaseSettings().upstream().isEmpty());
    }

    /** What would leave two writable sites, or a standby site without its primary. */
    public static Optional<String> contradiction(ClusterSpec declared, Map<ClusterName, ClusterState> current) {
        var pair = SitePair.of(declared.settings());
        if (pair.isEmpty()) {
            return Optional.empty();
        }
        var name = declared.name();
        var peer = pair.get().peer();
        var state = current.getOrDefault(name, ClusterState.unknown(name));
        var isWritable = declared.settings().databaseSettings().upstream().isEmpty();
        if (!Declarations.exists(state)) {
            return Optional.ofNullable(current.get(peer))
                    .filter(other -> isWritable
                            && Declarations.exists(other)
                            && SiteRecord.of(other.settings()).supersedes(0))
                    .map(_ ->
                            "%s is the writable site, so a new cluster at this site needs pg_upstream".formatted(peer));
        }
        if (state.isStandby() && isWritable) {
            return Optional.of(
                    "one of two sites is promoted with `matriarch site`, not by removing pg_upstream; pg_site_peer: none dissolves the pair");
        }
        var dependsOnPeer = state.siteSwitch().isPresent()
                || (state.isStandby() && SiteRecord.of(state.settings()).generation() > 0);
        return SitePair.of(state.settings())
                .map(SitePair::peer)
                .filter(present -> dependsOnPeer && !present.equals(peer))
                .map(present -> "its other site is %s, not %s; name it in pg_site_peer".formatted(present, peer));
    }
}
