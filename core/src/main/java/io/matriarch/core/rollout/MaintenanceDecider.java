package io.matriarch.core.rollout;

import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.Versions;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.InstanceEvents.InstanceReloadOrdered;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;

/** Decides a {@link Maintenance} that is to start now. Accepted without events means that there is nothing to do. */
public final class MaintenanceDecider {

    private static final Decision NOTHING_TO_DO = new Decision.Accepted(Optional.empty(), List.of());

    private MaintenanceDecider() {}

    public static Decision decide(DecisionContext context, CommandDecider decider, Maintenance what) {
        var refusal = mismatch(context.state(), what);
        if (refusal.isPresent()) {
            return new Decision.Refused(refusal.get());
        }
        return switch (what) {
            case Maintenance.Switchover(var _, var to) -> decider.decide(context, new ClusterCommand.Switchover(to));
            case Maintenance.Restart restart -> restart(context, decider, restart);
            case Maintenance.RollingRestart(var scope) -> RestartPlanner.start(context, decider, scope);
            case Maintenance.Reload(var instance) ->
                new Decision.Accepted(Optional.empty(), List.of(new InstanceReloadOrdered(instance, context.now())));
        };
    }

    /** Why it does not fit the cluster, whatever is observed. */
    public static Optional<Refusal> mismatch(ClusterState state, Maintenance what) {
        return switch (what) {
            case Maintenance.Switchover(var from, var to) ->
                to.flatMap(id -> unknown(state, id)).or(() -> from.flatMap(id -> notPrimary(state, id)));
            case Maintenance.Restart restart -> unknown(state, restart.instance());
            case Maintenance.Reload(var instance) -> unknown(state, instance);
            case Maintenance.RollingRestart _ -> Optional.empty();
        };
    }

    public static Optional<Refusal> notPrimary(ClusterState state, InstanceId id) {
        return state.isLedBy(id)
                ? Optional.empty()
                : Optional.of(new Refusal.Contradiction(List.of("%s is not the primary".formatted(id))));
    }

    private static Optional<Refusal> unknown(ClusterState state, InstanceId id) {
        return state.instance(id).isPresent()
                ? Optional.empty()
                : Optional.of(new Refusal.NoSuchInstance(state.name(), id));
    }

    private static Decision restart(DecisionContext context, CommandDecider decider, Maintenance.Restart restart) {
        var state = context.state();
        var id = restart.instance();
        var node = context.observed().node(id);
        var running = Versions.running(node);
        if (!node.isAttached()) {
            return new Decision.Refused(
                    new Refusal.NotReady(state.name(), "the agent of %s is unreachable".formatted(id)));
        }
        if (running.isEmpty() && (restart.pending() || restart.below().isPresent())) {
            return new Decision.Refused(new Refusal.NotReady(
                    state.name(),
                    "PostgreSQL is not running on %s, so the conditions cannot be checked".formatted(id)));
        }
        var applies = (!restart.pending()
                        || node.postgres()
                                .filter(PostgresReport::waitsForRestart)
                                .isPresent())
                && restart.below()
                        .map(limit -> running.orElseThrow().isBefore(limit))
                        .orElse(true)
                && restart.primary().map(wanted -> wanted == state.isLedBy(id)).orElse(true);
        return applies ? decider.decide(context, new ClusterCommand.Restart(id)) : NOTHING_TO_DO;
    }
}
