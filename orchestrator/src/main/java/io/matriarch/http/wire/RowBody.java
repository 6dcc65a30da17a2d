package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.cluster.ClusterView;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.condition.Condition;
import io.matriarch.protocol.internal.schema.Is;
import io.matriarch.protocol.internal.schema.OneOf;
import io.matriarch.protocol.internal.schema.Range;
import io.matriarch.protocol.internal.schema.Schema;
import io.matriarch.protocol.spec.ServerVersion;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Current state of an instance.
 *
 * @param host IP address of the host
 * @param port PostgreSQL port
 * @param role {@code standby_leader} is the leader of a standby cluster
 * @param state {@code running} for a healthy primary, {@code streaming} for a healthy replica; otherwise {@code connecting},
 *     {@code cloning}, {@code starting}, {@code unreachable} and so on
 * @param lagBytes replication lag in bytes
 * @param epoch highest epoch that the instance has accepted
 * @param note human-readable progress or problem
 * @param advice persistent limitations of the host, each with its remedy
 * @param version version of the running server, such as {@code 17.9}
 * @param installedVersion version that it would run after a restart
 * @param conditions what its agent reports, if that is reachable
 */
@Schema("Row")
public record RowBody(
        @Is(ClusterName.class) String cluster,
        @Is(InstanceId.class) String instance,
        String host,
        int port,
        @OneOf({"leader", "replica", "standby_leader"}) String role,
        String state,
        Optional<Integer> timeline,
        @Range(min = 0) @JsonProperty("lag_bytes") Optional<Long> lagBytes,
        @Range(min = 0) long epoch,
        Optional<String> note,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> advice,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> version,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("installed_version")
        Optional<String> installedVersion,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ConditionBody> conditions) {

    /**
     * Something that an agent reports about its host.
     *
     * @param code a stable word; later releases may add others
     * @param values what the message is about, by name
     */
    @Schema("Condition")
    public record ConditionBody(String code, SortedMap<String, String> values, String message) {}

    /** Without conditions. */
    public RowBody(
            String cluster,
            String instance,
            String host,
            int port,
            String role,
            String state,
            Optional<Integer> timeline,
            Optional<Long> lagBytes,
            long epoch,
            Optional<String> note,
            Optional<List<String>> advice,
            Optional<String> version,
            Optional<String> installedVersion) {
        this(
                cluster,
                instance,
                host,
                port,
                role,
                state,
                timeline,
                lagBytes,
                epoch,
                note,
                advice,
                version,
                installedVersion,
                List.of());
    }

    /** Without versions. */
    public RowBody(
            String cluster,
            String instance,
            String host,
            int port,
            String role,
            String state,
            Optional<Integer> timeline,
            Optional<Long> lagBytes,
            long epoch,
            Optional<String> note,
            Optional<List<String>> advice) {
        this(
                cluster,
                instance,
                host,
                port,
                role,
                state,
                timeline,
                lagBytes,
                epoch,
                note,
                advice,
                Optional.empty(),
                Optional.empty());
    }

    /** Without advice. */
    public RowBody(
            String cluster,
            String instance,
            String host,
            int port,
            String role,
            String state,
            Optional<Integer> timeline,
            Optional<Long> lagBytes,
            long epoch,
            Optional<String> note) {
        this(cluster, instance, host, port, role, state, timeline, lagBytes, epoch, note, Optional.empty());
    }

    public static RowBody of(ClusterView.Row row) {
        return of(row, List.of());
    }

    static RowBody of(ClusterView.Row row, List<Condition> conditions) {
        return new RowBody(
                row.instance().cluster().value(),
                row.instance().value(),
                row.host().value(),
                row.port(),
                row.role(),
                row.state(),
                row.timeline().map(timeline -> timeline.value()),
                row.lagBytes(),
                row.epoch().value(),
                row.note(),
                Optional.of(row.advice()).filter(some -> !some.isEmpty()),
                row.version().map(ServerVersion::toString),
                row.installedVersion().map(ServerVersion::toString),
                conditions.stream()
                        .map(one -> new ConditionBody(one.code(), one.values(), one.message()))
                        .toList());
    }

    /** Whether nothing is left to be done for it: a leader runs, a replica streams and has caught up, or is late because it is to be. */
    @JsonIgnore
    public boolean isWell() {
        return switch (role) {
            case "leader" -> state.equals("running");
            default -> state.equals("streaming") || state.equals("delayed") || state.equals("in archive recovery");
        };
    }
}
