package io.matriarch.agent.patroni;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.agent.system.PlainJson;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.SecretParameters;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.spec.NamedSetting;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.StreamSupport;

/**
 * The values of a cluster's keys in etcd, as Patroni writes them.
 *
 * @see <a href="https://patroni.readthedocs.io/en/latest/dcs.html">Patroni, DCS layout</a>
 */
public final class PatroniKeys {

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    /** Timeline, position, reason, time, leader. */
    private static final int WHOLE_LINE = 5;

    /** In the history key, which has to fit into one request to etcd. */
    private static final int MOST_TIMELINES = 5_000;

    private PatroniKeys() {}

    /** {@code members/<instance>}. */
    public static String member(AgentReport report, AgentConfig config) {
        var server = report.postgres();
        var node = JSON.objectNode();
        node.put("conn_url", PatroniWords.connectionUrl(config.address(), config));
        node.put("api_url", PatroniWords.apiUrl(config.address(), config));
        node.put("state", PatroniWords.state(server));
        node.put("role", PatroniWords.role(report, config));
        node.put("version", PatroniWords.version());
        server.position().ifPresent(position -> node.put("xlog_location", position.value()));
        server.timeline().ifPresent(timeline -> node.put("timeline", timeline.value()));
        server.replayed().ifPresent(replayed -> {
            node.put("receive_lsn", server.position().orElse(replayed).value());
            node.put("replay_lsn", replayed.value());
        });
        PatroniWords.replicationState(server, config).ifPresent(state -> node.put("replication_state", state));
        node.setAll(pendingRestart(server, config));
        if (isPaused(config)) {
            node.put("pause", true);
        }
        ScheduleKeys.restart(config).ifPresent(restart -> node.set(ScheduleKeys.RESTART, restart));
        node.set("tags", tags(config));
        return node.toString();
    }

    /** The fields that tell of a pending restart, if any. A new value that is not the inventory's is shown as "?", and so is one that can hold a secret. */
    public static ObjectNode pendingRestart(PostgresReport server, AgentConfig config) {
        var node = JSON.objectNode();
        server.parameters().filter(_ -> server.waitsForRestart()).ifPresent(report -> {
            var reasons = node.put("pending_restart", true).putObject("pending_restart_reason");
            report.pending().forEach((name, old) -> {
                var isAltered =
                        report.altered().stream().flatMap(List::stream).anyMatch(sentence -> sentence.contains(name));
                var isSecret = SecretParameters.include(name);
                reasons.putObject(name)
                        .put("old_value", isSecret ? "?" : old)
                        .put(
                                "new_value",
                                isAltered || isSecret
                                        ? "?"
                                        : config.settings().parameters().getOrDefault(name, "?"));
            });
        });
        return node;
    }

    /** Whether automatic failover is paused. */
    public static boolean isPaused(AgentConfig config) {
        return config.paused().orElse(false);
    }

    /** Patroni leaves out tags that are false. A member whose role rules out a promotion gets {@code nofailover}. */
    public static ObjectNode tags(AgentConfig config) {
        var node = JSON.objectNode();
        Member.of(config.instance(), config.members()).ifPresent(self -> {
            var tags = self.patroni();
            flag(node, "nofailover", tags.nofailover() || !self.mayBePromoted());
            flag(node, "noloadbalance", tags.noloadbalance() || self.status().isPresent());
            flag(node, "nosync", tags.nosync());
            flag(node, "clonefrom", tags.clonefrom());
            tags.replicatefrom().ifPresent(relay -> node.put("replicatefrom", PatroniWords.name(relay, config)));
            tags.priority().ifPresent(priority -> node.put("failover_priority", priority));
            if (tags.priority().filter(priority -> priority == 0).isPresent()) {
                node.putIfAbsent("nofailover", JSON.booleanNode(false));
            }
            tags.others()
                    .ifPresent(others -> others.forEach(
                            (name, text) -> node.set(name, tags.isTyped(name) ? literal(text) : JSON.textNode(text))));
        });
        return node;
    }

    private static JsonNode literal(String text) {
        return text.equals("true") || text.equals("false")
                ? JSON.booleanNode(text.equals("true"))
                : DecimalNode.valueOf(new BigDecimal(text));
    }

    private static void flag(ObjectNode node, String tag, boolean on) {
        if (on) {
            node.put(tag, true);
        }
    }

    /**
     * The keys that the primary writes, by their names below the cluster's prefix.
     *
     * @param history the primary's timeline history; empty when it is not known
     */
    public static SortedMap<String, String> cluster(AgentReport report, AgentConfig config, JsonNode history) {
        var keys = new TreeMap<String, String>();
        var server = report.postgres();
        var primary = server.role().filter(role -> role == ServerRole.PRIMARY).isPresent();
        server.system().ifPresent(system -> keys.put("initialize", system.value()));
        keys.put("config", settings(config).toString());
        config.patroni().ifPresent(_ -> keys.put(ScheduleKeys.FAILOVER, ScheduleKeys.failover(config)));
        if (primary || PatroniWords.isStandbyLeader(report, config)) {
            server.position().ifPresent(position -> keys.put("status", status(report, config, position)));
        }
        if (!history.isEmpty()) {
            keys.put(HISTORY, history.toString());
        }
        return keys;
    }

    /** {@code config}: our timings in the names of Patroni's. */
    public static ObjectNode settings(AgentConfig config) {
        var node = JSON.objectNode();
        node.put("ttl", config.lease().ttl().toSeconds());
        node.put("loop_wait", Math.max(1, config.lease().renewEvery().toSeconds()));
        node.put(
                "retry_timeout",
                Math.max(1, config.lease().ttl().minus(config.lease().margin()).toSeconds()));
        node.put("maximum_lag_on_failover", config.settings().rpoBytes());
        node.put("failsafe_mode", true);
        if (config.settings().rpoBytes() == 0
                && config.settings().databaseSettings().upstream().isEmpty()) {
            var eligible = (int) config.members().stream()
                    .filter(member ->
                            !member.patroni().nosync() && member.delay().isEmpty())
                    .count();
            node.put("synchronous_mode", "quorum");
            node.put(
                    "synchronous_mode_strict",
                    config.settings().value(NamedSetting.SYNC_STRICT).orElseThrow());
            node.put(
                    "synchronous_node_count",
                    config.settings().value(NamedSetting.SYNC_NODE_COUNT).orElse(Math.max(1, eligible / 2)));
        }
        if (isPaused(config)) {
            node.put("pause", true);
        }
        var postgres = JSON.objectNode();
        postgres.put("use_pg_rewind", true);
        postgres.put("use_slots", true);
        var parameters = JSON.objectNode();
        config.settings().parameters().forEach((name, value) -> {
            if (!SecretParameters.include(name)) {
                parameters.put(name, value);
            }
        });
        postgres.set("parameters", parameters);
        node.set("postgresql", postgres);
        config.settings().databaseSettings().upstream().ifPresent(upstream -> {
            var standby = JSON.objectNode();
            standby.put("host", upstream.address().value());
            standby.put("port", upstream.port());
            node.set("standby_cluster", standby);
        });
        return node;
    }

    private static String status(AgentReport report, AgentConfig config, Lsn position) {
        var node = JSON.objectNode();
        node.put("optime", position.value());
        var slots = JSON.objectNode();
        for (var link : report.postgres().standbys()) {
            var member = config.members().stream()
                    .map(Member::instance)
                    .filter(instance -> StandbyName.isOf(instance, link.applicationName()))
                    .findFirst();
            member.ifPresent(
                    instance -> link.flushed().ifPresent(flushed -> slots.put(instance.slotName(), flushed.value())));
        }
        if (!slots.isEmpty()) {
            node.set("slots", slots);
        }
        return node.toString();
    }

    /** The name of the key with the history. */
    public static final String HISTORY = "history";

    /** The timeline history among those keys, or else {@code own}. */
    public static JsonNode historyIn(SortedMap<String, String> keys, JsonNode own) {
        try {
            var historyIn = PlainJson.MAPPER.readTree(keys.getOrDefault(HISTORY, ""));
            return historyIn.isArray() ? historyIn : own;
        } catch (JsonProcessingException foreignValue) {
            return own;
        }
    }

    /**
     * The history with each line's new primary and time: {@code leader} on the last line, and those of {@code told} on
     * the others.
     *
     * @param leader its {@code patroni_name}
     */
    public static JsonNode succeeded(JsonNode history, JsonNode historyIn, String leader, Instant since) {
        var lines = JSON.arrayNode();
        for (var line : history) {
            var known = StreamSupport.stream(historyIn.spliterator(), false)
                    .filter(other -> other.size() == WHOLE_LINE
                            && other.get(0).equals(line.get(0))
                            && other.get(1).asLong() == line.get(1).asLong())
                    .findFirst();
            var isLast = lines.size() == history.size() - 1;
            lines.add(known.orElse(isLast ? succession(line, leader, since) : line));
        }
        return lines;
    }

    private static JsonNode succession(JsonNode line, String leader, Instant since) {
        return JSON.arrayNode()
                .add(line.get(0))
                .add(line.get(1))
                .add(line.get(2))
                .add(since.truncatedTo(ChronoUnit.SECONDS).toString())
                .add(leader);
    }

    /**
     * {@code history}: one line for every timeline that has ended, {@code [timeline, position, reason]}.
     *
     * @param historyFile the text of the newest history file in pg_wal
     */
    public static JsonNode history(String historyFile) {
        var lines = JSON.arrayNode();
        var all = historyFile.lines().filter(text -> !text.isBlank()).toList();
        for (var text : all.subList(Math.max(0, all.size() - MOST_TIMELINES), all.size())) {
            var parts = text.strip().split("\\s+", 3);
            if (parts.length < 2
                    || !parts[0].matches("[0-9]{1,9}")
                    || !parts[1].matches("[0-9A-Fa-f]{1,8}/[0-9A-Fa-f]{1,8}")) {
                continue;
            }
            var line = JSON.arrayNode();
            line.add(Integer.parseInt(parts[0]));
            line.add(Lsn.parse(parts[1]).value());
            line.add(parts.length == 3 ? parts[2] : "no recovery target specified");
            lines.add(line);
        }
        return lines;
    }
}
