package io.matriarch.protocol.state;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster at the other site.
 *
 * @param port of its PostgreSQL
 * @param forwards whether the standby site passes the primary's clients on to the writable one
 */
public record SitePair(ClusterName peer, List<NodeAddress> hosts, int port, boolean forwards) {

    /** As {@code pg_site_peer}: the cluster belongs to no pair. */
    public static final String NONE = "none";

    /** The name under which one site streams from the other, so that it is never taken for a member there. */
    public static final InstanceId LINK = new InstanceId(new ClusterName("matriarch-site"), 0);

    /** Retains WAL for the other site. No standby streams through it, so it holds back no vacuum. */
    public static final String SLOT = "matriarch_site";

    private static final List<NamedSetting<?>> IDENTITY =
            List.of(NamedSetting.SITE_PEER, NamedSetting.SITE_HOSTS, NamedSetting.SITE_PORT);

    public SitePair {
        hosts = List.copyOf(hosts);
    }

    /** Whether {@link #of} finds one; cheap enough for every report. */
    public static boolean isIn(ClusterSettings settings) {
        return settings.declared(NamedSetting.SITE_HOSTS).isPresent()
                && !settings.declared(NamedSetting.SITE_PEER).orElse(NONE).equals(NONE);
    }

    public static Optional<SitePair> of(ClusterSettings settings) {
        return !isIn(settings)
                ? Optional.empty()
                : Optional.of(new SitePair(
                        new ClusterName(
                                settings.declared(NamedSetting.SITE_PEER).orElseThrow()),
                        Stream.of(settings.declared(NamedSetting.SITE_HOSTS)
                                        .orElseThrow()
                                        .split(",", -1))
                                .map(NodeAddress::new)
                                .toList(),
                        settings.declared(NamedSetting.SITE_PORT)
                                .map(Integer::parseInt)
                                .orElse(settings.port()),
                        settings.value(NamedSetting.SITE_FORWARD).orElseThrow()));
    }

    /** {@code settings} of a cluster that is paired with that one. */
    public static ClusterSettings joining(ClusterSettings settings, ClusterSpec peer) {
        var named = named(settings);
        named.put(NamedSetting.SITE_PEER.key(), peer.name().value());
        named.put(
                NamedSetting.SITE_HOSTS.key(),
                peer.instances().stream()
                        .map(instance -> instance.address().value())
                        .collect(Collectors.joining(",")));
        if (peer.settings().port() != settings.port()) {
            named.put(
                    NamedSetting.SITE_PORT.key(),
                    Integer.toString(peer.settings().port()));
        }
        return settings.withNamed(named);
    }

    /** What an inventory means for that cluster: once a switch has begun, only {@link #NONE} takes the direction and the peer from it. */
    public static ClusterSettings inForce(ClusterState state, ClusterSettings declared) {
        var record = SiteRecord.of(state.settings());
        var leaves = declared.declared(NamedSetting.SITE_PEER).equals(Optional.of(NONE));
        if (state.lifecycle() != Lifecycle.MANAGED
                || (state.siteSwitch().isEmpty() && (record.generation() == 0 || leaves))) {
            return declared;
        }
        var paired = isIn(declared) ? declared : keeping(declared, state.settings());
        return record.generation() == 0 ? withUpstream(paired, state.upstream()) : recording(paired, record);
    }

    /** {@code declared} with the other site that {@code present} names. */
    public static ClusterSettings keeping(ClusterSettings declared, ClusterSettings present) {
        var named = named(declared);
        IDENTITY.forEach(key -> present.declared(key).ifPresent(value -> named.put(key.key(), value)));
        return declared.withNamed(named);
    }

    /** {@code settings} with that record, and with the upstream that follows from it. Agents find the host that is primary there. */
    public static ClusterSettings recording(ClusterSettings settings, SiteRecord record) {
        var named = named(settings);
        named.put(NamedSetting.SITE_RECORD.key(), record.text());
        named.remove(NamedSetting.UPSTREAM_SLOT.key());
        // Database settings that become empty without the upstream must equal those of the inventory.
        return withUpstream(
                settings.withNamed(named).withInterior(settings.databaseSettings()),
                of(settings)
                        .map(pair -> new UpstreamSpec(pair.hosts.getFirst(), pair.port))
                        .or(settings.databaseSettings()::upstream)
                        .filter(_ -> record.role() != SiteRole.WRITABLE));
    }

    private static ClusterSettings withUpstream(ClusterSettings settings, Optional<UpstreamSpec> upstream) {
        var inside = settings.databaseSettings();
        return inside.upstream().equals(upstream) ? settings : settings.withInterior(inside.withUpstream(upstream));
    }

    private static SortedMap<String, String> named(ClusterSettings settings) {
        return new TreeMap<>(settings.named().orElseGet(TreeMap::new));
    }
}
