package io.matriarch.core.replication;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Zones;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Which standbys the commits of a cluster depend on. Plans, guards and the drain of a host all ask here. */
public final class NeededStandbys {

    /** A standby that returns has to keep up for a minute at most before it is synchronous again. */
    public static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(75);

    private NeededStandbys() {}

    /** Whether {@code primary} could have a synchronous set among {@code standbys}. */
    public static boolean areEnough(ClusterState state, InstanceId primary, List<InstanceId> standbys) {
        var able = standbys.stream()
                .filter(id -> state.instance(id).orElseThrow().spec().mayBeSynchronous())
                .toList();
        return state.standbysOf(Zones.of(state).synchronousFor(primary, able)).count(able) > 0;
    }

    /** Whether the primary waits for a standby, and may not go on without one. */
    public static boolean areRequired(ClusterState state) {
        return state.isQuorum()
                && SyncPolicy.of(state.settings()).strict()
                && !state.standbys().isEmpty();
    }

    /** Whether commits wait for a standby only while there is one that keeps up. */
    public static boolean areOptional(ClusterState state) {
        return state.isQuorum() && !SyncPolicy.of(state.settings()).strict();
    }

    /** Whether commits would wait for as long as only {@code standbys} stream. */
    public static boolean commitsWait(ClusterState state, InstanceId primary, List<InstanceId> standbys) {
        return areRequired(state) && !areEnough(state, primary, standbys);
    }

    /**
     * Whether an operation should let {@code streaming} standbys become synchronous before it stops another member. Otherwise commits would wait
     * for that member, or no failover would be possible meanwhile. The wait ends {@link #ADMISSION_TIMEOUT} after {@code since}, because
     * a standby that never keeps up must not fail the operation.
     */
    public static boolean awaitAdmission(DecisionContext context, List<InstanceId> streaming, Instant since) {
        var state = context.state();
        if (!areOptional(state) || context.hasLasted(since, ADMISSION_TIMEOUT)) {
            return false;
        }
        var leader = state.leader().orElseThrow();
        var expected = LostHosts.synchronousAmong(state, leader.instance(), streaming);
        return !expected.isEmpty()
                && context.observed()
                        .standbysOf(leader.epoch())
                        .map(StoredStandbys::record)
                        .filter(record -> record.isSettled()
                                && record.current().equals(state.standbys())
                                && isAdmitted(state, expected))
                        .isEmpty();
    }

    /** With {@code pg_sync_node_count}, a standby that ranks lower enters the set only when another leaves it. */
    private static boolean isAdmitted(ClusterState state, StandbySet expected) {
        return SyncPolicy.of(state.settings()).nodeCount().isPresent()
                ? state.standbys().acknowledgements() >= expected.acknowledgements()
                : state.standbys().standbys().containsAll(expected.standbys());
    }

    /** Whether commits go on now, and would wait without that standby. */
    public static boolean isLast(DecisionContext context, InstanceId standby) {
        var state = context.state();
        var streaming = context.members(
                id -> streams(context, id) || (id.equals(standby) && mayAcknowledgeUnseen(context, id)));
        var others = streaming.stream().filter(id -> !id.equals(standby)).toList();
        return state.leader()
                .map(Leadership::instance)
                .filter(primary -> !commitsWait(state, primary, streaming) && commitsWait(state, primary, others))
                .isPresent();
    }

    /** PostgreSQL goes on without its agent. A standby that the primary no longer lists soon counts as lost. */
    private static boolean mayAcknowledgeUnseen(DecisionContext context, InstanceId id) {
        var member = context.state().instance(id).orElseThrow();
        return context.observed().node(id).currentReport().isEmpty()
                && member.membership() == Membership.JOINED
                && !member.hostOrNone().phase().isOutOfService()
                && context.state().standbys().standbys().contains(id);
    }

    /** Whether it is a standby in service that receives WAL. */
    public static boolean streams(DecisionContext context, InstanceId id) {
        return runs(context, id)
                && context.observed()
                        .node(id)
                        .postgres()
                        .flatMap(PostgresReport::upstream)
                        .filter(PostgresReport.Upstream::streaming)
                        .isPresent();
    }

    /** Whether it is a standby in service, also while its primary is gone. */
    public static boolean runs(DecisionContext context, InstanceId id) {
        var node = context.observed().node(id);
        var member = context.state().instance(id).orElseThrow();
        return member.membership() == Membership.JOINED
                && member.task().filter(task -> !task.kind().usesRepository()).isEmpty()
                && !member.hostOrNone().phase().isOutOfService()
                && node.isAttached()
                && node.isRunningStandby();
    }
}
