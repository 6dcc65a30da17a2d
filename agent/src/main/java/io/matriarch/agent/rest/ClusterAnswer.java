package io.matriarch.agent.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.patroni.PatroniWords;
import io.matriarch.agent.patroni.ScheduleKeys;
import io.matriarch.agent.system.PlainJson;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Patroni's {@code /cluster}, which every member can answer. It combines this member's own state, its view of its
 * standbys, and the other members' keys in etcd.
 */
final class ClusterAnswer {

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final String LEADER = "leader";
    private static final String POSITION = "xlog_location";

    private final Snapshot seen;
    private final Lookups lookups;
    private final MemberNames names;
    private final SortedMap<String, String> shown;
    private final Optional<String> leader;

    private ClusterAnswer(Snapshot seen, Lookups lookups, boolean leads) {
        this.seen = seen;
        this.lookups = lookups;
        names = MemberNames.of(seen.config().settings());
        shown = lookups.inEtcd(Stream.concat(
                        Stream.of(LEADER),
                        seen.config().members().stream()
                                .map(Member::instance)
                                .map(names::nameOf)
                                .map(ClusterAnswer::key))
                .toList());
        leader = leads
                ? Optional.of(seen.name())
                : Optional.ofNullable(shown.get(LEADER)).or(() -> seen.leader().map(names::nameOf));
    }

    /** @param leads whether this member holds the leader key */
    static ObjectNode of(Snapshot seen, boolean leads, Lookups lookups) {
        return new ClusterAnswer(seen, lookups, leads).node();
    }

    private static String key(String member) {
        return "members/" + member;
    }

    private ObjectNode node() {
        var members = JSON.arrayNode();
        seen.config().members().stream()
                .sorted(Comparator.comparing(Member::instance))
                .forEach(member -> members.add(node(member)));
        var node = JSON.objectNode();
        node.set("members", members);
        ScheduleKeys.switchover(seen.config()).ifPresent(next -> node.set("scheduled_switchover", next));
        node.put("scope", seen.config().instance().cluster().value());
        if (PatroniKeys.isPaused(seen.config())) {
            node.put("pause", true);
        }
        return node;
    }

    private ObjectNode node(Member member) {
        var config = seen.config();
        var name = names.nameOf(member.instance());
        var leads = leader.filter(name::equals).isPresent();
        var memberKey = memberKey(name);
        var link = link(member);
        var node = JSON.objectNode();
        node.put("name", name);
        var synchronous = !leads && seen.isInSyncSet(member, lookups) && isStreaming(memberKey, link);
        node.put("role", leads ? leaderRole() : synchronous ? "sync_standby" : "replica");
        if (synchronous) {
            node.put("quorum_standby", true);
        }
        node.put("state", state(memberKey, link, leads));
        node.put("api_url", PatroniWords.apiUrl(member.address(), config));
        node.put("host", member.address().value());
        node.put("port", config.settings().port());
        for (var field :
                List.of("timeline", "pending_restart", "pending_restart_reason", ScheduleKeys.RESTART, "tags")) {
            var value = memberKey.path(field);
            if (value.isValueNode() || !value.isEmpty()) {
                node.set(field, value);
            }
        }
        if (!leads) {
            progress(node, "", link.flatMap(StandbyLink::replayed), memberKey.path(POSITION));
            progress(node, "receive_", link.flatMap(StandbyLink::flushed), memberKey.path("receive_lsn"));
            progress(node, "replay_", link.flatMap(StandbyLink::replayed), memberKey.path("replay_lsn"));
        }
        return node;
    }

    private String leaderRole() {
        return seen.config().settings().databaseSettings().upstream().isPresent() ? "standby_leader" : LEADER;
    }

    private JsonNode memberKey(String member) {
        var text = member.equals(seen.name())
                ? PatroniKeys.member(seen.report(), seen.config())
                : shown.getOrDefault(key(member), "");
        try {
            return PlainJson.MAPPER.readTree(text);
        } catch (JsonProcessingException foreignValue) {
            return MissingNode.getInstance();
        }
    }

    private Optional<StandbyLink> link(Member member) {
        return seen.server().standbys().stream()
                .filter(standby -> StandbyName.isOf(member.instance(), standby.applicationName()))
                .findFirst();
    }

    private static boolean isStreaming(JsonNode memberKey, Optional<StandbyLink> link) {
        return "streaming"
                .equals(link.map(StandbyLink::state)
                        .orElse(memberKey.path("replication_state").asText()));
    }

    private static String state(JsonNode memberKey, Optional<StandbyLink> link, boolean leads) {
        var own = memberKey.path("state").asText(leads ? "running" : "unknown");
        return leads
                ? own
                : link.map(StandbyLink::state)
                        .orElse(memberKey.path("replication_state").asText(own));
    }

    /** A position and its lag in bytes: as this server sees it live, or else by the member's key and the leader's. */
    private void progress(ObjectNode node, String prefix, Optional<Lsn> live, JsonNode published) {
        var position = live.or(() -> lsn(published));
        var end = live.flatMap(_ -> seen.server().position())
                .or(() -> leader.flatMap(name -> lsn(memberKey(name).path(POSITION))));
        position.flatMap(at -> end.map(all -> all.bytesAheadOf(at)))
                .ifPresentOrElse(bytes -> node.put(prefix + "lag", bytes), () -> node.put(prefix + "lag", "unknown"));
        node.put(prefix + "lsn", position.map(Lsn::toString).orElse("unknown"));
    }

    private static Optional<Lsn> lsn(JsonNode number) {
        return number.isNumber() ? Optional.of(new Lsn(number.asLong())) : Optional.empty();
    }
}
