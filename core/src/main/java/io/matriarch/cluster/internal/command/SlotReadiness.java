package io.matriarch.cluster.internal.command;

import io.matriarch.failover.Observations;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.SlotReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Membership;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/** A planned switchover loses no replication slot of a user. */
final class SlotReadiness {

    private SlotReadiness() {}

    /** Empty also for an instance that is no candidate for other reasons; one that restarts to load a slot still is. */
    static Optional<Refusal> objection(ClusterState state, Observations observations, InstanceId leader, InstanceId candidate) {
        var eligible = observations.node(candidate).isAttached()
                && state.instance(candidate)
                        .filter(instance -> instance.membership() == Membership.JOINED
                                && instance.spec().mayBePromoted())
                        .isPresent();
        var lacking = slots(observations, candidate).lacking(slots(observations, leader));
        if (!eligible || lacking.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Refusal.NotReady(
                state.name(),
                "on %s, %s. Wait, choose another candidate, or drop the slot"
                        .formatted(candidate, String.join("; ", lacking)),
                Optional.of(Refusal.NotReady.SLOTS_NOT_READY)));
    }

    private static SlotReport slots(Observations observations, InstanceId instance) {
        return observations.node(instance).postgres().map(PostgresReport::userSlots).orElse(SlotReport.NONE);
    }
}
