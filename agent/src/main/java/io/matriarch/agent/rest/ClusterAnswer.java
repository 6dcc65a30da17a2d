package io.matriarch.agent.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.agent.patroni.PatroniKeys;
import io.matriarch.agent.patroni.PatroniWords;
import io.matriarch.agent.patroni.ScheduleKeys;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.agent.PostgresReport.StandbyLink;
import io.matriarch.protocol.agent.StandbyName;
import io.matriarch.protocol.id.InstanceId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Patroni's {@code /cluster}, the same from every member: this one as it is, the others as etcd last heard of them, and those who stream from
 * this one as it sees them.
 */
final class ClusterAnswer {

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final String LEADER = "leader";
    private static final String POSITION = "xlog_location";

    private final Snapshot seen;
    private final SortedMap<String, String> shown;
    private final Optional<String> leader;

    private ClusterAnswer(Snapshot seen, SortedMap<String, String> shown, boolean leads) {
        this.seen = seen;
        this.shown = shown;
        this.leader = leads
                ? Optional.of(seen.config().instance().value())
                : Optional.ofNullable(shown.get(LEADER)).or(() -> seen.leader().map(InstanceId::value));
    }

    /** @param leads whether this one does */
    static ObjectNode of(Snapshot seen, boolean leads, Inquiry inquiry) {
        var config = seen.config();
        var keys = Stream.concat(
                        Stream.of(LEADER),
                        config.members().stream()
                                .map(member -> key(member.instance().value())))
                .toList();
        return new ClusterAnswer(seen, inquiry.inEtcd(keys), leads).node();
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
        var leads = leader.filter(member.instance().value()::equals).isPresent();
        var said = said(member.instance().value());
        var link = link(member);
        var node = JSON.objectNode();
        node.put("name", member.instance().value());
        node.put(
                "role",
                leads ? leaderRole() : seen.counts(member) && isStreaming(said, link) ? "sync_standby" : "replica");
        node.put("state", state(said, link, leads));
        node.put("api_url", PatroniWords.apiUrl(member.address(), config));
        node.put("host", member.address().value());
        node.put("port", config.settings().port());
        for (var field : List.of("timeline", "pending_restart", ScheduleKeys.RESTART, "tags")) {
            var value = said.path(field);
            if (value.isValueNode() || !value.isEmpty()) {
                node.set(field, value);
            }
        }
        if (!leads) {
            lag(said, link).ifPresentOrElse(bytes -> node.put("lag", bytes), () -> node.put("lag", "unknown"));
        }
        return node;
    }

    private String leaderRole() {
        return seen.config().settings().inside().upstream().isPresent() ? "standby_leader" : LEADER;
    }

    private JsonNode said(String member) {
        var text = member.equals(seen.config().instance().value())
                ? PatroniKeys.member(seen.report(), seen.config())
                : shown.getOrDefault(key(member), "");
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException somebodyElses) {
            return MissingNode.getInstance();
        }
    }

    private Optional<StandbyLink> link(Member member) {
        return seen.server().standbys().stream()
                .filter(standby -> StandbyName.isOf(member.instance(), standby.applicationName()))
                .findFirst();
    }

    private static boolean isStreaming(JsonNode said, Optional<StandbyLink> link) {
        return "streaming"
                .equals(link.map(StandbyLink::state)
                        .orElse(said.path("replication_state").asText()));
    }

    private static String state(JsonNode said, Optional<StandbyLink> link, boolean leads) {
        var own = said.path("state").asText(leads ? "running" : "unknown");
        return leads
                ? own
                : link.map(StandbyLink::state)
                        .orElse(said.path("replication_state").asText(own));
    }

    /** Behind the leader, in bytes; both positions are as old as what is compared. */
    private Optional<Long> lag(JsonNode said, Optional<StandbyLink> link) {
        var live = link.flatMap(StandbyLink::replayed)
                .flatMap(replayed -> seen.server().position().map(ours -> ours.bytesAheadOf(replayed)));
        var leaders = leader.map(this::said).map(node -> node.path(POSITION));
        return live.or(() -> leaders.filter(end -> end.isNumber() && said.has(POSITION))
                .map(end -> Math.max(0, end.asLong() - said.path(POSITION).asLong())));
    }
}
