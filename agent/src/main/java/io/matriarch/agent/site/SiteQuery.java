package io.matriarch.agent.site;

import io.matriarch.agent.config.SiteAdvertisement;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.spec.InstanceOverrides;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One server of either site. The query needs no privilege.
 *
 * @param redo where its last checkpoint or restartpoint begins, on {@code checkpointTimeline}
 * @param limits the parameters that a standby must match
 */
public record SiteQuery(
        SystemIdentifier system,
        boolean primary,
        Timeline timeline,
        Lsn position,
        Optional<Duration> behind,
        Timeline checkpointTimeline,
        Lsn redo,
        Optional<SiteAdvertisement> advert,
        List<String> slots,
        SortedMap<String, String> limits) {

    private static final String QUERY = """
            SELECT (SELECT system_identifier::text FROM pg_control_system()) AS system, r.standby,
                   CASE WHEN r.standby THEN greatest(c.timeline_id, (SELECT min_recovery_end_timeline FROM pg_control_recovery()))
                        ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END AS timeline,
                   CASE WHEN r.standby THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END AS position,
                   CASE WHEN r.standby THEN (extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) * 1000)::bigint END AS behind,
                   c.timeline_id, c.redo_lsn, current_setting('%s', true) AS advert,
                   (SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_get_replication_slots()
                    WHERE NOT temporary AND wal_status IS DISTINCT FROM 'lost') AS slots, %s
            FROM (SELECT pg_is_in_recovery() AS standby) r, pg_control_checkpoint() c""".formatted(
                    SiteAdvertisement.PARAMETER,
                    InstanceOverrides.SHARED.stream()
                            .map("current_setting('%1$s') AS %1$s"::formatted)
                            .collect(Collectors.joining(", ")));

    public static SiteQuery on(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var row = statement.executeQuery(QUERY)) {
            row.next();
            var limits = new TreeMap<String, String>();
            for (var name : InstanceOverrides.SHARED) {
                limits.put(name, row.getString(name));
            }
            return new SiteQuery(
                    new SystemIdentifier(row.getString("system")),
                    !row.getBoolean("standby"),
                    new Timeline(row.getInt("timeline")),
                    Lsn.parse(row.getString("position")),
                    Optional.ofNullable(row.getString("behind"))
                            .map(millis -> Duration.ofMillis(Math.max(0, Long.parseLong(millis)))),
                    new Timeline(row.getInt("timeline_id")),
                    Lsn.parse(row.getString("redo_lsn")),
                    Optional.ofNullable(row.getString("advert")).flatMap(SiteAdvertisement::parse),
                    Optional.ofNullable(row.getString("slots"))
                            .map(names -> List.of(names.split(" ")))
                            .orElse(List.of()),
                    limits);
        }
    }

    /** Whether pg_control of this standby could show that primary's timeline by now. The slots and pg_rewind go by it. */
    public boolean lacksRestartpointOf(SiteQuery other) {
        return !primary
                && other.primary
                && system.equals(other.system)
                && checkpointTimeline.compareTo(other.checkpointTimeline) < 0
                && position.isAtLeast(other.redo);
    }

    /** @param local the local server, once it has answered */
    public PeerServer asPeer(
            NodeAddress address, ServerSettings own, @Nullable SiteQuery local, List<Integer> closedPorts) {
        var paired = advert.filter(theirs -> theirs.peer().equals(own.instance().cluster()));
        var mismatches = new ArrayList<String>();
        var warnings = new ArrayList<String>();
        Map<String, String> ownLimits = local == null ? new TreeMap<>() : local.limits;
        paired.filter(SiteAdvertisement::promotable).ifPresent(theirs -> {
            Optional.ofNullable(local)
                    .flatMap(SiteQuery::advert)
                    .ifPresent(ours -> compareTraits(ours, theirs, mismatches, warnings));
            ownLimits.forEach((name, value) -> {
                if (!value.equals(limits.get(name))) {
                    mismatches.add("%s is %s here and %s at the other site, and must be equal"
                            .formatted(name, value, limits.get(name)));
                }
            });
            if (SiteAdvertisement.of(own)
                    .flatMap(SiteAdvertisement::clients)
                    .filter(ours -> !theirs.clients().equals(Optional.of(ours)))
                    .isPresent()) {
                mismatches.add(
                        "the poolers of the two sites differ; declare the same pg_users, passwords and pg_databases at both, or pg_site_forward: false");
            }
            closedPorts.forEach(port -> mismatches.add("PgBouncer on %s:%d is unreachable".formatted(address, port)));
            if (theirs.delayed()) {
                mismatches.add("the other site is delayed (pg_delay)");
            }
        });
        return new PeerServer(
                address,
                system,
                primary,
                timeline,
                paired.map(SiteAdvertisement::record),
                paired.flatMap(SiteAdvertisement::poolerPort),
                paired.flatMap(SiteAdvertisement::virtualIp),
                mismatches,
                slots,
                position,
                behind,
                Optional.of(List.copyOf(warnings)).filter(some -> !some.isEmpty()));
    }

    static void compareTraits(
            SiteAdvertisement ours, SiteAdvertisement theirs, List<String> mismatches, List<String> warnings) {
        var forwards = ours.clients().isPresent() && ours.poolerPort().isPresent();
        if (ours.traits().isEmpty() || theirs.traits().isEmpty()) {
            if (forwards) {
                warnings.add(
                        "one site runs an earlier release of Matriarch: the poolers are not compared, and its clients time out if they fill a pool");
            }
            return;
        }
        var here = ours.traits().get();
        var there = theirs.traits().get();
        if (forwards && here.renamesStatements() != there.renamesStatements()) {
            mismatches.add(
                    "PgBouncer is older than 1.21 at one site only, so a forwarded client could run another's prepared statement; upgrade it and restart it and the agents, or declare pg_site_forward: false");
        }
        if (forwards && !here.poolModes().equals(there.poolModes())) {
            warnings.add("the pool modes of the two sites differ, so forwarded clients get the limits of both");
        }
        if (here.hasOtherMonitorPassword(there)) {
            warnings.add(
                    "the two sites have different passwords for dbuser_monitor, so the standby site's exporter and pgbouncer_auth_query cannot log in; declare the same pg_monitor_password at both");
        }
    }
}
