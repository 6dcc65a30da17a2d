package io.matriarch.explain;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.cluster.ClusterDecider;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.Decision;
import io.matriarch.cluster.LiveInputs;
import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.drain.DrainWarnings;
import io.matriarch.explain.internal.discard.DestructionBody;
import io.matriarch.failover.Observations;
import io.matriarch.failover.RecordedObservations;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.discard.Destruction;
import io.matriarch.protocol.internal.schema.Is;
import io.matriarch.protocol.internal.schema.Schema;
import io.matriarch.story.EventSentences;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What {@code switchover} or {@code failover} would do now.
 *
 * @param accepted false if it would be refused; {@code decision} then has the code and the reason
 * @param decision in quorum mode, the one that would follow once the reachable standbys have detached
 * @param destroys what the command deletes, overwrites or gives up; empty if nothing
 */
@Schema("Preview")
public record Preview(
        @Is(ClusterName.class) String cluster,
        @Is(InstanceId.class) Optional<String> primary,
        boolean accepted,
        DecisionReport decision,
        List<String> warnings,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<DestructionBody>> destroys) {

    /** Without a statement of what it destroys. */
    public Preview(
            String cluster,
            Optional<String> primary,
            boolean accepted,
            DecisionReport decision,
            List<String> warnings) {
        this(cluster, primary, accepted, decision, warnings, Optional.empty());
    }

    /** Decides {@code command} as the actor of {@code view} would, and records nothing. */
    public static Preview of(ClusterView view, ClusterCommand command, Instant now) {
        var state = view.state();
        var live = view.live().orElseGet(() -> LiveInputs.of(state, Observations.none(now), now, Optional.empty()));
        var seen = RecordedObservations.restore(live.observed());
        var decision = live.refusal()
                .<Decision>map(Decision.Refused::new)
                .orElseGet(() -> ClusterDecider.decide(state, command, seen, live.at(), PolicyRun.IDS));
        if (state.leader().isEmpty() && decision instanceof Decision.Accepted accepted) {
            return withoutLeader(state.evolve(accepted.events().getLast()), live);
        }
        var ruling = PolicyRun.of(decision);
        if (ruling.action() == Ruling.Action.DETACH && decision instanceof Decision.Accepted accepted) {
            ruling = new Forecast(state, live).afterDetaching(accepted.events(), live.at());
        }
        var primary = state.leader().map(Leadership::instance);
        var warnings = new ArrayList<String>();
        if (decision instanceof Decision.Accepted accepted) {
            warnings.addAll(DrainWarnings.of(DecisionContext.of(view, now), accepted.events()));
        }
        var destroys = new ArrayList<Destruction>();
        ruling.loss()
                .filter(loss -> !loss.equals(PossibleLoss.NONE))
                .ifPresent(loss -> destroys.add(new Destruction(
                        Destruction.Kind.WAL,
                        "the commits of %s that the new primary lacks: %s"
                                .formatted(primary.orElseThrow(), EventSentences.words(loss)))));
        ruling.target().ifPresent(next -> {
            var slots = RiskAssessment.lostSlots(seen, primary.orElseThrow(), next);
            slots.forEach(slot -> destroys.add(new Destruction(
                    Destruction.Kind.SLOT, "replication slot %s, which is not ready on %s".formatted(slot, next))));
            if (!slots.isEmpty()) {
                warnings.add(RiskAssessment.slotsSentence(slots, next));
            }
            if (command instanceof ClusterCommand.Failover && state.suspicion().isEmpty()) {
                warnings.add("%s is not suspected to have failed; `matriarch switchover` loses nothing"
                        .formatted(primary.orElseThrow()));
            }
        });
        return new Preview(
                state.name().value(),
                primary.map(InstanceId::value),
                decision instanceof Decision.Accepted,
                DecisionReport.of(Optional.empty(), ruling, live.at(), Optional.of(live.observed())),
                warnings,
                Optional.of(DestructionBody.of(state.name(), destroys)));
    }

    /** The consent to go on without the members for which an {@code apply} waits. */
    private static Preview withoutLeader(ClusterState next, LiveInputs live) {
        var ruling = new Ruling(
                Ruling.Action.PROMOTE,
                next.leader().map(Leadership::instance).or(() -> next.change().map(LeadershipChange::subject)),
                Optional.empty(),
                "an operator goes on without the members that have not reported",
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        return new Preview(
                next.name().value(),
                Optional.empty(),
                true,
                DecisionReport.of(Optional.empty(), ruling, live.at(), Optional.of(live.observed())),
                List.of(),
                Optional.of(DestructionBody.of(
                        next.name(),
                        List.of(new Destruction(Destruction.Kind.WAL, "any commit that only another member has")))));
    }
}
