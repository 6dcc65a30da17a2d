package io.matriarch.core.replication;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.core.failover.FailoverDecision;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbySet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** In quorum mode, commits wait because every standby that could acknowledge them is lost. */
public record CommitWait(DecisionContext context, Leadership leader) implements Operation {

    public static Stream<CommitWait> in(DecisionContext context) {
        var state = context.state();
        var waits = state.isQuorum()
                && !state.standbys().isEmpty()
                && ClusterCondition.hasStablePrimary(state)
                && !ClusterCondition.suspendsFailover(state)
                && context.primaryServes();
        return state
                .leader()
                .filter(leader -> waits
                        && LostHosts.synchronousAmong(state, leader.instance(), LostHosts.available(context))
                                .isEmpty())
                // A standby whose agent is unreachable may go on acknowledging.
                .filter(leader -> context.observed()
                        .node(leader.instance())
                        .currentReport()
                        .filter(report -> report.commitsWait() || awaitsFirstStandby(context.observed(), leader))
                        .isPresent())
                .map(leader -> new CommitWait(context, leader))
                .stream();
    }

    /** Until a standby has caught up once, the agent's heartbeat writes wait for none, and so do not show that commits do. */
    public static boolean awaitsFirstStandby(Observations observed, Leadership leader) {
        return observed.standbysOf(leader.epoch())
                .filter(stored -> stored.record().former().contains(StandbySet.NONE))
                .isPresent();
    }

    @Override
    public OperationId id() {
        return new OperationId(kind());
    }

    @Override
    public String kind() {
        return "commit-wait";
    }

    @Override
    public String title() {
        return "the wait for a synchronous standby";
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.WAITING;
    }

    @Override
    public Progress progress() {
        var state = context.state();
        var since = state.standbys().standbys().stream()
                .map(id -> context.observed().node(id).contact().since())
                .filter(leader.since()::isBefore)
                .max(Comparator.naturalOrder())
                .orElse(leader.since());
        return new Progress(
                "blocked",
                since,
                "an acknowledgement by " + state.standbys(),
                since.plus(state.settings().rto()),
                Progress.OVERDUE);
    }

    @Override
    public Optional<Ending> abort() {
        return Optional.empty();
    }

    @Override
    public Optional<Ending> force() {
        // With pg_sync_strict an agent never drops its last synchronous standby within its epoch.
        var started = new FailoverDecision(context.state(), context.observed(), context.now())
                .withoutStandbys(context.ids().next(), leader);
        return Optional.of(Ending.through(started.operation(), List.of(started), "no commit" + LostHosts.ONE_COPY))
                .filter(_ -> context.state().handsOff().isEmpty());
    }
}
