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
    static Optional<Refusal> objection(ClusterState state, Observations seen, InstanceId leader, InstanceId candidate) {
        var eligible = seen.node(candidate).isAttached()
                && state.instance(candidate)
                        .filter(instance -> instance.membership() == Membership.JOINED
                                && instance.spec().mayLead())
                        .isPresent();
        var lacking = slots(seen, candidate).lacking(slots(seen, leader));
        if (!eligible || lacking.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Refusal.NotReady(
                state.name(),
                "on %s, %s. Wait, choose another candidate, or drop the slot"
                        .formatted(candidate, String.join("; ", lacking)),
                Optional.of(Refusal.NotReady.SLOTS_NOT_READY)));
    }

    private static SlotReport slots(Observations seen, InstanceId instance) {
        return seen.node(instance).postgres().map(PostgresReport::userSlots).orElse(SlotReport.NONE);
    }
}
