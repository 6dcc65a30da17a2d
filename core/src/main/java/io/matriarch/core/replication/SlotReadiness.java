package io.matriarch.core.replication;

import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.SlotReport;
import io.matriarch.protocol.state.ClusterState;
import java.util.Optional;

/** A planned switchover loses no replication slot of a user. */
public final class SlotReadiness {

    private SlotReadiness() {}

    /** Empty also for an instance that is no candidate for other reasons; one that restarts to load a slot still is. */
    public static Optional<Refusal> objection(
            ClusterState state, Observations observations, InstanceId leader, InstanceId candidate) {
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
        return observations
                .node(instance)
                .postgres()
                .map(PostgresReport::userSlots)
                .orElse(SlotReport.NONE);
    }
}
