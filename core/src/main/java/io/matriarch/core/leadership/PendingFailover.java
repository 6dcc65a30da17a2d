package io.matriarch.core.leadership;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Exit;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.Suspicion;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The primary is suspected, and no failover has started. An operation that has lost hosts may leave the cluster so. */
public record PendingFailover(DecisionContext context, InstanceId primary, Suspicion suspicion) implements Operation {

    public static Stream<PendingFailover> in(DecisionContext context) {
        var state = context.state();
        return state
                .suspicion()
                .filter(_ -> state.change().isEmpty() && !state.isOfflineForUpgrade())
                .flatMap(suspicion ->
                        state.leader().map(leader -> new PendingFailover(context, leader.instance(), suspicion)))
                .stream();
    }

    @Override
    public OperationId id() {
        return new OperationId(kind());
    }

    @Override
    public String kind() {
        return "pending-failover";
    }

    @Override
    public String title() {
        return "the failover from " + primary;
    }

    @Override
    public Admission.Stage stage() {
        return Admission.Stage.WAITING;
    }

    @Override
    public Progress progress() {
        var why = context.state()
                .standstill()
                .map(standstill -> " (%s)".formatted(standstill.sentence()))
                .orElse("");
        return new Progress(
                "suspected",
                suspicion.since(),
                primary + " to recover, or a standby to be eligible" + why,
                suspicion.since().plus(context.state().settings().rto()),
                Progress.OVERDUE);
    }

    @Override
    public Optional<Ending> abort() {
        return Optional.empty();
    }

    @Override
    public Optional<Ending> force() {
        return context.isLost(primary) && context.state().handsOff().isEmpty()
                ? LostHosts.forcedFailover(context)
                : Optional.empty();
    }

    @Override
    public List<Exit> otherExits() {
        var cluster = context.state().name();
        return List.of(
                new Exit(new ClusterCommand.Resume(), "matriarch resume " + cluster, "at most pg_rpo"),
                new Exit(
                        new ClusterCommand.Failover(Optional.empty(), true),
                        "matriarch failover %s --force".formatted(cluster),
                        "the commits that no reachable standby has; --dry-run says how much"));
    }
}
