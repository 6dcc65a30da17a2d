package io.matriarch.core.leadership;

import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.IntegrityState;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A failover promotes a member with damaged pages if only that one has every commit. It switches over once an undamaged
 * standby has caught up.
 */
public final class DamagedPrimary {

    /** Each attempt that is aborted has interrupted the writes. */
    private static final Duration RETRY_PAUSE = Duration.ofHours(6);

    private static final Duration SETTLED = Duration.ofMinutes(1);

    private DamagedPrimary() {}

    public static List<ClusterEvent> events(DecisionContext context, CommandDecider decider, Leadership leader) {
        var state = context.state();
        var now = context.now();
        var wasPromotedDamaged = damage(state, leader.instance())
                .filter(found -> found.at().isBefore(leader.since()))
                .isPresent();
        var wasTried = state.instance(leader.instance())
                .flatMap(primary -> primary.integrityOrNone().switchoverAt())
                .filter(at -> now.isBefore(at.plus(RETRY_PAUSE)))
                .isPresent();
        if (!wasPromotedDamaged
                || wasTried
                || state.paused()
                || now.isBefore(leader.since().plus(SETTLED))) {
            return List.of();
        }
        var decision = decider.decideAutomatic(
                context, new ClusterCommand.Switchover(Optional.empty()), leader.instance() + " has damaged pages");
        return decision instanceof Decision.Accepted(var _, var events)
                        && events.getLast() instanceof SwitchoverStarted started
                        && damage(state, started.to()).isEmpty()
                ? events
                : List.of();
    }

    private static Optional<IntegrityState.Finding> damage(ClusterState state, InstanceId id) {
        return state.instance(id).flatMap(instance -> instance.integrityOrNone().pageDamage());
    }
}
