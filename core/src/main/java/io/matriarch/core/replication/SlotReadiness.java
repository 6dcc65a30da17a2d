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
            ClusterState state, Observations observed, InstanceId leader, InstanceId candidate) {
        var eligible = observed.node(candidate).isAttached()
                && state.instance(candidate)
                        .filter(instance -> instance.membership() == Membership.JOINED
                                && instance.spec().mayBePromoted())
                        .isPresent();
        var lacking = slots(observed, candidate).lacking(slots(observed, leader));
        if (!eligible || lacking.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Refusal.NotReady(
                state.name(),
                "on %s, %s. Wait, choose another candidate, or drop the slot"
                        .formatted(candidate, String.join("; ", lacking)),
                Optional.of(Refusal.NotReady.SLOTS_NOT_READY)));
    }

    private static SlotReport slots(Observations observed, InstanceId instance) {
        return observed.node(instance).postgres().map(PostgresReport::userSlots).orElse(SlotReport.NONE);
    }
}
