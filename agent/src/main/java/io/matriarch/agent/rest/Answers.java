package io.matriarch.agent.rest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.patroni.PatroniWords;
import io.matriarch.agent.patroni.ScheduleKeys;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.report.PostgresReport.Replay;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.protocol.spec.ClusterSettings;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The answers to the read requests of Patroni's REST API. An unknown path gets 503 with the status, as from Patroni.
 *
 * @see <a href="https://patroni.readthedocs.io/en/latest/rest_api.html">Patroni REST API</a>
 */
final class Answers {

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final Pattern SIZE = Pattern.compile("([0-9]{1,18}(?:\\.[0-9]{1,18})?)\\s*(B|kB|MB|GB|TB)?");

    private static final DateTimeFormatter TIMESTAMP = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSSxxx");

    private Answers() {}

    /** The path of a request, without a trailing slash. */
    static String path(URI uri) {
        var path = uri.getPath() == null ? "/" : uri.getPath();
        return path.length() > 1 && path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    /** @param withBody false leaves out the body of a health check, which can take a read from etcd */
    static Answer of(
            String path, SortedMap<String, String> query, Snapshot seen, Lookups lookups, long now, boolean withBody) {
        var leader = seen.isLeaderAt(now);
        var standbyLeader = seen.isStandbyLeaderAt(now);
        return switch (path) {
            case ServiceMembers.POOLED_PRIMARY_CHECK ->
                Answer.text(pooledPrimaryStatus(seen, now), withBody ? primaryOfStandby(seen) : "");
            case MemberProbe.PATH -> MemberProbe.answer(seen);
            case "/failsafe" -> Answer.json(Answer.OK, failsafe(seen));
            case "/patroni" -> Answer.json(Answer.OK, whole(seen, lookups));
            case "/liveness" -> code(isAlive(seen, now));
            case "/readiness" -> code(leader || isReady(query, seen));
            case "/cluster" -> Answer.json(Answer.OK, ClusterAnswer.of(seen, leader || standbyLeader, lookups));
            case "/history" ->
                Answer.json(
                        Answer.OK, PatroniKeys.historyIn(lookups.inEtcd(List.of(PatroniKeys.HISTORY)), seen.history()));
            case "/config" -> Answer.json(Answer.OK, PatroniKeys.settings(seen.config()));
            case "/metrics" -> Answer.text(Answer.OK, Metrics.of(seen, lookups, leader, standbyLeader));
            default ->
                path.startsWith(ServiceMembers.POOLED + "/")
                        ? pooled(
                                of(path.substring(ServiceMembers.POOLED.length()), query, seen, lookups, now, withBody),
                                seen)
                        : Answer.json(
                                passes(path, query, seen, lookups, now) ? Answer.OK : Answer.UNAVAILABLE,
                                withBody ? body(seen, lookups) : "");
        };
    }

    /** A health check. Those for the leader ignore tags. */
    private static boolean passes(
            String path, SortedMap<String, String> query, Snapshot seen, Lookups lookups, long now) {
        var leader = seen.isLeaderAt(now);
        var standbyLeader = seen.isStandbyLeaderAt(now);
        var tags = PatroniKeys.tags(seen.config());
        var tagged = hasAll(tags, query);
        var replica = tagged && !tags.has("noloadbalance") && isReplica(query, seen);
        return switch (path) {
            case "/", "/primary", "/master", "/read-write" -> leader;
            case "/leader" -> leader || standbyLeader;
            case "/standby-leader", "/standby_leader" -> standbyLeader;
            case "/replica" -> replica && !standbyLeader;
            case "/async", "/asynchronous" -> replica && !standbyLeader && !seen.isSynchronous(lookups);
            case "/read-only" -> (leader && tagged) || replica;
            case "/read-only-sync", "/read-only-synchronous" ->
                ((leader || standbyLeader) && tagged) || (replica && seen.passesSync(lookups));
            case "/read-only-quorum" ->
                ((leader || standbyLeader) && tagged) || (replica && seen.isSynchronous(lookups));
            case "/sync", "/synchronous" -> replica && seen.passesSync(lookups);
            case "/quorum" -> replica && seen.isSynchronous(lookups);
            case "/health" -> tagged && seen.isRunning();
            default -> false;
        };
    }

    /**
     * The HAProxy of a host that is cut off from the primary finds none, but may still reach a better standby. The leader key then shows that
     * the primary lives.
     *
     * @param primariesUp see {@link ServiceMembers#PRIMARIES_UP}
     */
    static boolean lagsBehindLivePrimary(Snapshot seen, String primariesUp, Lookups lookups) {
        return seen.exceedsMaxLag()
                && (primariesUp.matches("[1-9]\\d*") || (!seen.isStreaming() && lookups.hasLeader()));
    }

    /** Every member takes part in failsafe mode. */
    private static ObjectNode failsafe(Snapshot seen) {
        var config = seen.config();
        var node = JSON.objectNode();
        config.members()
                .forEach(member -> node.put(
                        PatroniWords.name(member.instance(), config), PatroniWords.apiUrl(member.address(), config)));
        return node;
    }

    /** A 404 keeps the pooler's sessions through a change of primary. The agent of a frozen primary may never hear of that change. */
    private static int pooledPrimaryStatus(Snapshot seen, long now) {
        if (FrozenPrimary.isShownBy(seen.server())) {
            return Answer.UNAVAILABLE;
        }
        return seen.poolsForLeaderAt(now) ? Answer.OK : Answer.NOT_FOUND;
    }

    /** Tells other agents that this member has followed a change of primary. Empty while its own server may still be a primary. */
    private static String primaryOfStandby(Snapshot seen) {
        return seen.leader()
                .filter(_ -> !seen.server().mayBeWritable())
                .map(InstanceId::value)
                .orElse("");
    }

    private static Answer pooled(Answer ofServer, Snapshot seen) {
        return ofServer.status() != Answer.OK
                        && (seen.serverAway() || Member.statusIn(seen.config()).isPresent())
                ? code(Answer.NOT_FOUND)
                : ofServer;
    }

    private static Answer code(boolean yes) {
        return code(yes ? Answer.OK : Answer.UNAVAILABLE);
    }

    private static Answer code(int status) {
        return Answer.text(status, "");
    }

    /**
     * A slow disk slows the loop down. On a primary the limit is one TTL, because its write deadline passes by then.
     */
    private static boolean isAlive(Snapshot seen, long now) {
        var ttl = seen.config().lease().ttl().toNanos();
        return now - seen.lastStepNanos() < (seen.server().isWritable() ? ttl : 2 * ttl);
    }

    /** A replica that does not stream cannot say how far behind it is, so it fails every bound on the lag. */
    private static boolean isReplica(SortedMap<String, String> query, Snapshot seen) {
        if (!seen.isReplica()) {
            return false;
        }
        var wanted = query.get("replication_state");
        if (wanted != null && seen.replicationState().filter(wanted::equals).isEmpty()) {
            return false;
        }
        var bound = bound(query);
        return bound.isEmpty() || isWithin(bound.get(), seen.server().replayed(), seen);
    }

    /** Whether a replica is close behind: with {@code mode=write} it need not have replayed what it has received. */
    private static boolean isReady(SortedMap<String, String> query, Snapshot seen) {
        var usual = seen.config().settings().rpoBytes();
        // In quorum mode pg_rpo is 0, but a replica is always a little behind.
        var bound = bound(query).orElse(usual == 0 ? ClusterSettings.DEFAULT_RPO_BYTES : usual);
        var written = "write".equals(query.get("mode"));
        return isWithin(bound, written ? received(seen) : seen.server().replayed(), seen);
    }

    private static Optional<Long> bound(SortedMap<String, String> query) {
        return Optional.ofNullable(query.get("lag")).flatMap(Answers::bytes);
    }

    /** Whether it has each tag that is asked for, such as {@code tag_clonefrom=true}. */
    private static boolean hasAll(ObjectNode tags, SortedMap<String, String> query) {
        return query.entrySet().stream()
                .filter(entry -> entry.getKey().startsWith("tag_"))
                .allMatch(entry -> tags.path(entry.getKey().substring("tag_".length()))
                        .asText()
                        .equalsIgnoreCase(entry.getValue()));
    }

    /**
     * Whether {@code reached} of a streaming replica is within so many bytes of the last known end of the primary's
     * WAL.
     */
    private static boolean isWithin(long bytes, Optional<Lsn> reached, Snapshot seen) {
        var end = Stream.of(seen.server().replay().flatMap(Replay::upstreamEnd), received(seen))
                .flatMap(Optional::stream)
                .max(Comparator.naturalOrder());
        return seen.isStreaming()
                && end.filter(all -> all.bytesAheadOf(reached.orElse(Lsn.ZERO)) <= bytes)
                        .isPresent();
    }

    private static Optional<Lsn> received(Snapshot seen) {
        return seen.server()
                .upstream()
                .flatMap(up -> up.received())
                .or(() -> seen.server().position());
    }

    /** Reads {@code 1048576} or {@code 16MB}. As with Patroni, an invalid value sets no bound. */
    private static Optional<Long> bytes(String text) {
        var match = SIZE.matcher(text.strip());
        if (!match.matches()) {
            return Optional.empty();
        }
        var unit = match.group(2) == null ? "B" : match.group(2);
        var exponent = List.of("B", "kB", "MB", "GB", "TB").indexOf(unit);
        var size = new BigDecimal(match.group(1)).multiply(new BigDecimal(1024).pow(exponent));
        return Optional.of(size.min(new BigDecimal(Long.MAX_VALUE)).longValue());
    }

    /** The status, with what has to be looked up. */
    private static ObjectNode whole(Snapshot seen, Lookups lookups) {
        var node = body(seen, lookups);
        lookups.startedAt().ifPresent(at -> node.put("postmaster_start_time", words(at)));
        if (node.get("xlog") instanceof ObjectNode xlog && seen.isReplica()) {
            seen.replayedAt(lookups.now()).ifPresent(at -> xlog.put("replayed_timestamp", words(at)));
        }
        return node;
    }

    /** As PostgreSQL writes a timestamp. */
    private static String words(Instant moment) {
        return TIMESTAMP.format(moment.atOffset(ZoneOffset.UTC));
    }

    private static ObjectNode body(Snapshot seen, Lookups lookups) {
        var server = seen.server();
        var node = JSON.objectNode();
        node.put("state", PatroniWords.state(server));
        node.put("role", PatroniWords.role(seen.report(), seen.config()));
        server.version().ifPresent(version -> node.put("server_version", fullVersion(version)));
        if (seen.isRunning()) {
            var xlog = JSON.objectNode();
            if (seen.isReplica()) {
                received(seen).ifPresent(lsn -> xlog.put("received_location", lsn.value()));
                server.replayed().ifPresent(lsn -> xlog.put("replayed_location", lsn.value()));
                xlog.put("paused", server.isReplayPaused());
            } else {
                server.position().ifPresent(lsn -> xlog.put("location", lsn.value()));
            }
            node.set("xlog", xlog);
        }
        server.timeline().ifPresent(timeline -> node.put("timeline", timeline.value()));
        if (!server.standbys().isEmpty()) {
            var links = JSON.arrayNode();
            server.standbys().forEach(link -> links.add(link(link, seen, lookups)));
            node.set("replication", links);
        }
        seen.replicationState().ifPresent(state -> node.put("replication_state", state));
        if (seen.isSynchronous(lookups)) {
            node.put("sync_standby", true);
            node.put("quorum_standby", true);
        }
        node.setAll(PatroniKeys.pendingRestart(server, seen.config()));
        if (seen.failsafe()) {
            node.put("cluster_unlocked", true);
            node.put("failsafe_mode_is_active", true);
        }
        if (PatroniKeys.isPaused(seen.config())) {
            node.put("pause", true);
        }
        ScheduleKeys.restart(seen.config()).ifPresent(restart -> node.set(ScheduleKeys.RESTART, restart));
        node.put("dcs_last_seen", seen.etcdSeenEpochSeconds());
        node.set("tags", PatroniKeys.tags(seen.config()));
        server.system().ifPresent(system -> node.put("database_system_identifier", system.value()));
        var patroni = JSON.objectNode();
        patroni.put("version", PatroniWords.version());
        patroni.put("scope", seen.report().instance().cluster().value());
        patroni.put("name", seen.name());
        node.set("patroni", patroni);
        return node;
    }

    /** Patroni shows 150017; of a stopped server only the major version is known. */
    static int fullVersion(int version) {
        return version < 1000 ? version * 10_000 : version;
    }

    private static ObjectNode link(StandbyLink link, Snapshot seen, Lookups lookups) {
        var node = JSON.objectNode();
        node.put(
                "usename",
                seen.config().settings().databaseSettings().replicationRole().value());
        node.put("application_name", link.applicationName());
        node.put("state", link.state().toLowerCase(Locale.ROOT));
        var member = seen.config().members().stream()
                .filter(other -> StandbyName.isOf(other.instance(), link.applicationName()))
                .findFirst();
        member.ifPresent(other -> node.put("client_addr", other.address().value()));
        var counts = member.filter(other -> seen.isInSyncSet(other, lookups)).isPresent();
        node.put("sync_state", counts ? "quorum" : "async");
        node.put("sync_priority", counts ? 1 : 0);
        return node;
    }
}
