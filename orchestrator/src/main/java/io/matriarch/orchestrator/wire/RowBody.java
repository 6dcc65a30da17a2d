package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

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
 * @param synchronous in quorum mode, whether this replica is in the synchronous set
 * @param acknowledgements in quorum mode, how many synchronous replicas have every commit of this leader, as etcd records it; 0 until one has caught up
 * @param offline true if its {@code pg_role} is {@code offline}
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

        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> synchronous,

        @Range(min = 0) @JsonInclude(JsonInclude.Include.NON_ABSENT)
        Optional<Integer> acknowledgements,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> offline,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ConditionBody> conditions) {

    /**
     * Something that an agent reports about its host.
     *
     * @param code a stable word; later releases may add others
     * @param values what the message is about, by name
     */
    @Schema("Condition")
    public record ConditionBody(String code, SortedMap<String, String> values, String message) {}

    public static RowBody of(ClusterView.Row row) {
        return of(row, ClusterState.unknown(row.instance().cluster()), Optional.empty(), List.of());
    }

    /** @param stored the synchronous sets in etcd, which the primary follows; the journal's choice comes a moment earlier */
    static RowBody of(
            ClusterView.Row row, ClusterState state, Optional<StandbyRecord> stored, List<Condition> conditions) {
        var leader = state.leader().filter(_ -> state.isQuorum() && !state.isOutdated());
        var record = leader.flatMap(it -> stored.filter(sets -> sets.epoch().equals(it.epoch())));
        var set = leader.map(_ -> record.map(StandbyRecord::current).orElse(state.standbys()));
        var leads = state.isLedBy(row.instance());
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
                set.filter(_ -> !leads).map(it -> it.standbys().contains(row.instance())),
                record.filter(_ -> leads)
                        .flatMap(sets -> sets.inForce().stream()
                                .map(StandbySet::acknowledgements)
                                .min(Comparator.naturalOrder())),
                state.instance(row.instance())
                        .map(member -> member.spec().role() == DeclaredRole.OFFLINE)
                        .filter(isOffline -> isOffline),
                conditions.stream()
                        .map(one -> new ConditionBody(one.code(), one.values(), one.message()))
                        .toList());
    }

    /** Whether a cluster of these rows is in quorum mode and has a streaming replica, but none that has every commit yet. */
    public static boolean awaitSynchronousStandby(List<RowBody> rows) {
        var covered = rows.stream()
                .filter(row -> row.acknowledgements().orElse(0) > 0)
                .map(RowBody::cluster)
                .collect(Collectors.toSet());
        return rows.stream()
                .anyMatch(row -> row.synchronous().isPresent()
                        && row.state().equals("streaming")
                        && !covered.contains(row.cluster()));
    }

    /**
     * Whether it is a running primary, or a replica that streams, is delayed on purpose or recovers from the archive.
     */
    @JsonIgnore
    public boolean isHealthy() {
        return switch (role) {
            case "leader" -> state.equals("running");
            default -> state.equals("streaming") || state.equals("delayed") || state.equals("in archive recovery");
        };
    }
}
