package io.matriarch.cluster;

import io.matriarch.cluster.internal.Admission;
import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.Operation;
import io.matriarch.cluster.internal.Operation.Ending;
import io.matriarch.cluster.internal.Operation.Progress;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.event.StandbySetChosen;
import io.matriarch.protocol.id.OperationId;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** In quorum mode, commits wait because every standby that could acknowledge them is lost. */
record CommitWait(DecisionContext context, Leadership leader) implements Operation {

    static Stream<CommitWait> in(DecisionContext context) {
        var state = context.state();
        var waits = state.isQuorum()
                && !state.standbys().isEmpty()
                && ClusterReactions.isCalm(state)
                && !HandoverProgress.suspendsFailover(state)
                && context.primaryServes();
        return state
                .leader()
                .filter(leader -> waits
                        && LostHosts.synchronousAmong(state, leader.instance(), LostHosts.available(context))
                                .isEmpty())
                // A standby whose agent is unreachable may go on acknowledging.
                .filter(leader -> context.seen()
                        .node(leader.instance())
                        .word()
                        .filter(AgentReport::commitsWait)
                        .isPresent())
                .map(leader -> new CommitWait(context, leader))
                .stream();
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
                .map(id -> context.seen().node(id).contact().since())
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
        return Optional.of(Ending.atOnce(
                        "no commit" + LostHosts.ONE_COPY,
                        new StandbySetChosen(
                                leader.epoch(),
                                StandbySet.NONE,
                                "an operator lets the primary go on without a synchronous standby",
                                context.now())))
                .filter(_ -> context.state().handsOff().isEmpty());
    }
}
