package io.matriarch.orchestrator.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.decision.Absence;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Range;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cluster and the current state of its instances.
 *
 * @param sequence sequence number of the latest event; also the ETag
 * @param paused whether automatic failover is suspended
 * @param standstill why failover is blocked although the primary is suspected of failure
 * @param operations operations in progress
 * @param rows observed state of the instances; can change without an event
 * @param contents result of applying the declared roles, databases, privileges and access rules
 * @param absent the instances that a command does not wait for
 */
@Schema("Cluster")
public record ClusterBody(
        @Is(ClusterName.class) String name,
        @Range(min = 0) long sequence,
        @OneOf(constantsOf = Lifecycle.class) String lifecycle,
        boolean paused,
        @Range(min = 0) long epoch,
        @Is(InstanceId.class) Optional<String> leader,
        @Range(min = 1) Optional<Integer> timeline,
        Optional<Instant> leaderSince,
        Optional<Instant> suspectedSince,
        Optional<StandstillBody> standstill,
        List<OperationBody> operations,
        List<RowBody> rows,
        ContentsBody contents,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AbsentBody> absent) {

    public ClusterBody {
        operations = List.copyOf(operations);
        rows = List.copyOf(rows);
        absent = List.copyOf(absent);
    }

    public static ClusterBody of(ClusterView view) {
        var state = view.state();
        return new ClusterBody(
                state.name().value(),
                view.sequence(),
                EnumNames.kebab(state.lifecycle()),
                state.paused(),
                state.epoch().value(),
                state.leader().map(leadership -> leadership.instance().value()),
                state.leader().map(leadership -> leadership.timeline().value()),
                state.leader().map(leadership -> leadership.since()),
                state.suspicion().map(suspicion -> suspicion.since()),
                state.standstill()
                        .map(standstill ->
                                new StandstillBody(standstill.code(), standstill.sentence(), standstill.since())),
                operations(state),
                view.rows().stream()
                        .map(row -> RowBody.of(
                                row,
                                state,
                                view.live()
                                        .flatMap(live -> live.observed().key().standbys()),
                                view.live()
                                        .map(live -> live.conditionsOf(row.instance()))
                                        .orElse(List.of())))
                        .toList(),
                ContentsBody.of(view),
                view.live().flatMap(LiveInputs::absences).stream()
                        .flatMap(absences -> absences.members().entrySet().stream())
                        .map(member -> new AbsentBody(member.getKey().value(), EnumNames.kebab(member.getValue())))
                        .toList());
    }

    private static List<OperationBody> operations(ClusterState state) {
        var change = state.change().stream().map(OperationBody::of);
        var tasks = state.instances().values().stream().flatMap(ClusterBody::tasks);
        var removal = state.removal().stream().map(OperationBody::of);
        var upgrade = state.majorUpgrade().flatMap(OperationBody::of).stream();
        return Stream.of(
                        change,
                        upgrade,
                        state.rollout().flatMap(OperationBody::of).stream(),
                        tasks,
                        removal,
                        state.handover().stream().map(OperationBody::of))
                .flatMap(operations -> operations)
                .toList();
    }

    private static Stream<OperationBody> tasks(InstanceState instance) {
        return instance.task().stream().map(task -> OperationBody.of(instance.id(), task));
    }

    /**
     * An instance that stays away until its host returns.
     *
     * @param reason {@code lost}: unreachable for the lease's TTL, or as primary for {@code pg_rto}; {@code unbuilt}: lost before it
     *     has joined; {@code drained}: kept stopped by {@code host drain} or {@code host maintain}
     */
    @Schema("AbsentInstance")
    public record AbsentBody(
            @Is(InstanceId.class) String instance,
            @OneOf(constantsOf = Absence.class) String reason) {

        public boolean is(Absence absence) {
            return reason.equals(EnumNames.kebab(absence));
        }
    }

    /** Why failover is blocked, as a stable code and a sentence. */
    @Schema("Standstill")
    public record StandstillBody(String code, String sentence, Instant since) {}
}
