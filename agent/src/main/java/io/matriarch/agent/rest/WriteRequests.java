package io.matriarch.agent.rest;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.matriarch.protocol.agent.RestRequest;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.MemberNames;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.SitePair;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads the write requests of Patroni's REST API. A field that would not be obeyed is refused.
 *
 * @see <a href="https://patroni.readthedocs.io/en/latest/rest_api.html">Patroni REST API</a>
 */
final class WriteRequests {

    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final String STANDBY_CLUSTER = "standby_cluster";
    private static final String USE_APPLY =
            "only pause can be changed here; change the inventory and run `matriarch apply`";

    /** The request cannot be carried out as it is written. */
    static final class Invalid extends Exception {
        Invalid(String message) {
            super(message);
        }
    }

    private final JsonNode body;
    private final AgentConfig config;

    private WriteRequests(JsonNode body, AgentConfig config) {
        this.config = config;
        this.body = body;
    }

    static RestRequest read(String method, String path, String body, AgentConfig config) throws Invalid {
        var self = config.instance();
        var fields = new WriteRequests(parsed(body), config);
        return switch (method + " " + path) {
            case "POST /switchover" -> fields.switchover();
            case "POST /failover" -> fields.failover();
            case "POST /restart" -> fields.restart(self);
            case "POST /reload" ->
                fields.bare(new RestRequest.Maintain(new Maintenance.Reload(self), Optional.empty()));
            case "POST /reinitialize" -> fields.reinitialize();
            case "PATCH /config" -> fields.body.has(STANDBY_CLUSTER) ? fields.standbyCluster() : fields.pause();
            case "PUT /config" -> throw new Invalid(USE_APPLY);
            case "DELETE /switchover" -> fields.bare(new RestRequest.CancelSwitchover());
            case "DELETE /restart" -> fields.bare(new RestRequest.CancelRestart());
            default -> throw new Invalid("Matriarch does not support this request");
        };
    }

    private static JsonNode parsed(String body) throws Invalid {
        try {
            var tree = JSON.readTree(body);
            if (tree.isMissingNode() || tree.isObject()) {
                return tree;
            }
            throw new Invalid("the body must be a JSON object");
        } catch (IOException malformed) {
            throw new Invalid("the body is not valid JSON");
        }
    }

    private RestRequest bare(RestRequest request) throws Invalid {
        allow();
        return request;
    }

    private RestRequest switchover() throws Invalid {
        allow("leader", "candidate", "member", "scheduled_at");
        var leader = instance("leader");
        if (leader.isEmpty()) {
            throw new Invalid("leader: a switchover must name the current leader");
        }
        return new RestRequest.Maintain(new Maintenance.Switchover(leader, candidate()), time("scheduled_at"));
    }

    private RestRequest failover() throws Invalid {
        allow("leader", "candidate", "member", "scheduled_at");
        if (time("scheduled_at").isPresent()) {
            throw new Invalid("scheduled_at: a failover cannot be scheduled; schedule a switchover");
        }
        return new RestRequest.Failover(
                instance("leader"),
                candidate().orElseThrow(() -> new Invalid("candidate: a failover must name its candidate")));
    }

    private RestRequest restart(InstanceId self) throws Invalid {
        allow("schedule", "restart_pending", "postgres_version", "role", "timeout");
        if (body.hasNonNull("timeout")) {
            throw new Invalid("timeout is not supported: pg_rto decides when a primary is replaced");
        }
        var below = value("postgres_version", ServerVersion::parse, "a version such as 17.10");
        var primary = value("role", this::isPrimary, "primary or replica, or standby_leader in a standby cluster");
        return new RestRequest.Maintain(
                new Maintenance.Restart(self, flag("restart_pending"), below, primary), time("schedule"));
    }

    private Optional<Boolean> isPrimary(String role) {
        return switch (role) {
            case "primary", "master" -> Optional.of(true);
            case "standby_leader" ->
                config.settings().databaseSettings().upstream().map(_ -> true);
            case "replica" -> Optional.of(false);
            default -> Optional.empty();
        };
    }

    /** patronictl sends {@code force} whenever it is told not to prompt. If there is a task that it would cancel, the request is refused. */
    private RestRequest reinitialize() throws Invalid {
        allow("force", "from_leader");
        if (flag("from_leader") && !clonesTheLeader()) {
            throw new Invalid(
                    "from_leader cannot override clonefrom, replicatefrom or pg_clone_from; change the inventory and run `matriarch apply`");
        }
        return new RestRequest.Reinitialize();
    }

    private boolean clonesTheLeader() {
        return config.settings()
                        .value(NamedSetting.CLONE_FROM)
                        .filter("backup"::equals)
                        .isEmpty()
                && config.members().stream()
                        .noneMatch(member -> member.instance().equals(config.instance())
                                ? member.patroni().replicatefrom().isPresent()
                                : member.patroni().clonefrom());
    }

    private RestRequest pause() throws Invalid {
        if (!body.has("pause") || body.size() > 1) {
            throw new Invalid(USE_APPLY);
        }
        return new RestRequest.SetPause(flag("pause"));
    }

    /** A standby site follows the primary among {@code pg_site_hosts}, so the host only has to be one of them. */
    private RestRequest standbyCluster() throws Invalid {
        allow(STANDBY_CLUSTER);
        var wanted = body.get(STANDBY_CLUSTER);
        if (wanted.isNull()) {
            return new RestRequest.SetStandby(false);
        }
        new WriteRequests(wanted, config).allow("host", "port");
        var pair = SitePair.of(config.settings())
                .orElseThrow(() -> new Invalid("declare the other site first, with pg_site_peer and pg_site_hosts"));
        var names = pair.hosts().stream()
                .flatMap(host ->
                        Stream.concat(Stream.of(host.value()), HostNames.of(config.settings()).namesOf(host).stream()))
                .toList();
        if (!names.containsAll(List.of(wanted.path("host").asText().split(",", -1)))
                || wanted.path("port").asInt(pair.port()) != pair.port()) {
            throw new Invalid("standby_cluster: expected the port %d and a host of the other site: %s"
                    .formatted(pair.port(), String.join(", ", names)));
        }
        return new RestRequest.SetStandby(true);
    }

    private void allow(String... names) throws Invalid {
        for (var field : body.properties()) {
            if (!List.of(names).contains(field.getKey())) {
                throw new Invalid("the field '%.40s' is not supported".formatted(field.getKey()));
            }
        }
    }

    private Optional<InstanceId> candidate() throws Invalid {
        var candidate = instance("candidate");
        return candidate.isPresent() ? candidate : instance("member");
    }

    private Optional<InstanceId> instance(String field) throws Invalid {
        return value(
                field,
                name -> Optional.of(
                        InstanceId.parse(MemberNames.of(config.settings()).idOf(name))),
                "a member's name such as pg-test-1");
    }

    private Optional<Instant> time(String field) throws Invalid {
        return value(
                field,
                text -> Optional.of(
                        OffsetDateTime.parse(text.replaceFirst(" ", "T")).toInstant()),
                "an ISO 8601 time with a UTC offset");
    }

    private boolean flag(String field) throws Invalid {
        return body.hasNonNull(field)
                && switch (body.get(field).asText().toLowerCase(Locale.ROOT)) {
                    case "true", "on", "yes", "1" -> true;
                    case "false", "off", "no", "0" -> false;
                    default -> throw new Invalid(field + ": expected true or false");
                };
    }

    /** patronictl sends null or an empty string for a value that was not given. */
    private <T> Optional<T> value(String field, Function<String, Optional<T>> parser, String expected) throws Invalid {
        var node = body.path(field);
        if (!body.hasNonNull(field) || (node.isTextual() && node.asText().isEmpty())) {
            return Optional.empty();
        }
        var invalid = "%s: expected %s".formatted(field, expected);
        try {
            return Optional.of(
                    Optional.ofNullable(node.textValue()).flatMap(parser).orElseThrow(() -> new Invalid(invalid)));
        } catch (IllegalArgumentException | DateTimeException malformed) {
            throw new Invalid(invalid);
        }
    }
}
