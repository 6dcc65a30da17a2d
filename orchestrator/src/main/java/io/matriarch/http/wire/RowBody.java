package io.matriarch.http.wire;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.cluster.ClusterView;
import io.matriarch.protocol.spec.ServerVersion;
import java.util.List;
import java.util.Optional;

/**
 * One instance as it is now.
 *
 * @param role {@code leader}, {@code replica}, or {@code standby_leader} of a standby cluster
 * @param lagBytes how far a replica is behind the leader
 * @param note progress or what is wrong, for people
 * @param advice lasting limits of its host, with their remedy
 * @param version of the running server
 * @param installedVersion what it would run after a restart
 */
public record RowBody(
        String cluster,
        String instance,
        String host,
        int port,
        String role,
        String state,
        Optional<Integer> timeline,
        @JsonProperty("lag_bytes") Optional<Long> lagBytes,
        long epoch,
        Optional<String> note,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> advice,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> version,

        @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("installed_version")
        Optional<String> installedVersion) {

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
                row.installedVersion().map(ServerVersion::toString));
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
