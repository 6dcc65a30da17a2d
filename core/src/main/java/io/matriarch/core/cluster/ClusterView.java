package io.matriarch.core.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.postgres.ServerVersion;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A cluster's state by the journal, together with the latest observations.
 *
 * @param sequence the sequence number of the last event in {@code state}
 * @param archives the backup repositories, by the instance that reports them
 * @param parameters how each running server has applied the declared parameters
 * @param live absent in a view that no actor has made
 */
@Withers
public record ClusterView(
        ClusterState state,
        long sequence,
        List<Row> rows,
        SortedMap<InstanceId, ArchiveReport> archives,
        SortedMap<InstanceId, ParameterReport> parameters,
        Optional<LiveInputs> live)
        implements ClusterViewBuilder.With {

    public ClusterView {
        rows = List.copyOf(rows);
        archives = Collections.unmodifiableSortedMap(new TreeMap<>(archives));
        parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
    }

    /** Without backups and parameter reports. */
    public ClusterView(ClusterState state, long sequence, List<Row> rows) {
        this(state, sequence, rows, new TreeMap<>(), new TreeMap<>(), Optional.empty());
    }

    /**
     * One instance as {@code matriarch list} shows it.
     *
     * @param role {@code leader}, {@code replica}, or {@code standby_leader} of a standby cluster
     * @param state running (a primary), streaming (a replica that has caught up, confirmed by the primary), delayed (a
     *     delayed replica that replays its WAL before it streams again), starting, cloning, rewinding, stopped,
     *     crashed, lagging, unreachable...
     * @param lagBytes how far a replica is behind the primary; 0 for the primary
     * @param epoch the epoch that the instance has accepted
     * @param note progress or what is wrong, for people
     * @param advice lasting limits of its host, with their remedy
     * @param version of the running server
     * @param installedVersion what it would run after a restart
     */
    @Withers
    public record Row(
            InstanceId instance,
            NodeAddress host,
            int port,
            String role,
            String state,
            Optional<Timeline> timeline,
            Optional<Long> lagBytes,
            Epoch epoch,
            Optional<String> note,
            List<String> advice,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ServerVersion> version,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ServerVersion> installedVersion)
            implements ClusterViewRowBuilder.With {

        public Row {
            advice = List.copyOf(advice);
        }
    }

    /** The inputs of a dry run; {@code now} counts only for a view without live inputs. */
    public DecisionContext context(Instant now) {
        return context(now, new TreeMap<>());
    }

    /** The same with the backups that the agents have reported, for a plan. */
    public DecisionContext contextWithBackups(Instant now) {
        return context(now, archives);
    }

    private DecisionContext context(Instant now, SortedMap<InstanceId, ArchiveReport> backups) {
        return live.map(inputs -> DecisionContext.preview(
                        state,
                        RecordedObservations.restore(
                                        inputs.observed(), inputs.clients().orElseGet(TreeMap::new), backups)
                                .withLinks(inputs.links().orElse(List.of())),
                        inputs.at()))
                .orElseGet(() -> DecisionContext.preview(state, Observations.none(now), now));
    }
}
