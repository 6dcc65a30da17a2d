package io.matriarch.cluster;

import io.matriarch.cluster.internal.Admission;
import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.Operation;
import io.matriarch.cluster.internal.Operation.Ending;
import io.matriarch.cluster.internal.Operation.Exit;
import io.matriarch.cluster.internal.Operation.Progress;
import io.matriarch.cluster.internal.common.LostHosts;
import io.matriarch.protocol.cluster.MajorUpgrade;
import io.matriarch.protocol.cluster.Suspicion;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The primary is suspected, and no failover has started. An operation that has lost hosts may leave the cluster so. */
record PendingFailover(DecisionContext context, InstanceId primary, Suspicion suspicion) implements Operation {

    static Stream<PendingFailover> in(DecisionContext context) {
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
