package io.matriarch.core.failover;

import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.PolicyDecision;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.ZonePolicy;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts between the policy's arguments and the form in which a decision records them. Whatever the policy begins to read has to be added
 * here or in {@link RecordedObservations}; the simulator runs every recorded decision again and reports one that comes out differently.
 */
public final class RecordedInputs {

    private RecordedInputs() {}

    /** {@code events}, each decision among them with the inputs from which it was made. */
    public static List<ClusterEvent> addTo(
            List<ClusterEvent> events,
            ClusterState state,
            Observations observed,
            Optional<DecisionInputs.Request> request) {
        return events.isEmpty()
                ? events
                : events.stream()
                        .map(event -> event instanceof PolicyDecision decision
                                ? decision.decidedOn(of(state, observed, request))
                                : event)
                        .toList();
    }

    /** The inputs of a decision in a cluster that has a primary. */
    public static DecisionInputs of(
            ClusterState state, Observations observed, Optional<DecisionInputs.Request> request) {
        var leader = PrimaryTimeline.applyTo(state.leader().orElseThrow(), state, observed);
        return new DecisionInputs(
                state.settings().rto(),
                state.settings().rpoBytes(),
                state.epoch(),
                new Leadership(leader.instance(), leader.epoch(), leader.timeline(), leader.since(), leader.begins()),
                state.instances().values().stream()
                        .map(RecordedInputs::withoutSettings)
                        .toList(),
                state.standbys(),
                state.paused(),
                state.system(),
                state.upstream(),
                state.suspicion().map(RecordedInputs::withoutReasons),
                state.change(),
                request,
                RecordedObservations.of(
                        state,
                        observed,
                        request.filter(DecisionInputs.Request::switchover).isPresent()),
                Optional.of(ZonePolicy.of(state.settings())).filter(policy -> !policy.equals(ZonePolicy.NONE)),
                SyncPolicy.of(state.settings()).nodeCount(),
                state.givenUp()
                        .filter(_ -> state.change().isPresent() || PrimaryConfirmation.followsAbortedPromotion(state)),
                state.majorUpgrade()
                        .filter(upgrade ->
                                state.change().isPresent() && !upgrade.held().isEmpty()),
                Optional.of(FailoverDelay.of(state.settings())).filter(Duration::isPositive));
    }

    private static InstanceState withoutSettings(InstanceState instance) {
        return new InstanceState(
                        instance.spec().with(Optional.empty()),
                        instance.membership(),
                        instance.since(),
                        Optional.empty(),
                        instance.task())
                .with(instance.hostOrNone());
    }

    private static Suspicion withoutReasons(Suspicion suspicion) {
        return new Suspicion(
                suspicion.lastWellAt(),
                suspicion.since(),
                suspicion.restartOrdered(),
                suspicion.triedInVain(),
                List.of());
    }

    /** A state that the policy cannot tell from the one that {@code inputs} were taken from. */
    public static ClusterState state(DecisionInputs inputs) {
        var instances = new TreeMap<InstanceId, InstanceState>();
        inputs.instances().forEach(instance -> instances.put(instance.id(), instance));
        var named = new TreeMap<String, String>();
        inputs.failoverDelay()
                .ifPresent(delay -> named.put(NamedSetting.FAILOVER_DELAY.key(), delay.toSeconds() + "s"));
        // Strictness is not recorded. It decides only whether a failover may name its candidate without force.
        var strict = inputs.request()
                .filter(request -> !request.switchover() && request.candidate().isPresent())
                .isEmpty();
        return new ClusterState(
                inputs.leader().instance().cluster(),
                Lifecycle.MANAGED,
                inputs.zones()
                        .orElse(ZonePolicy.NONE)
                        .declaredIn(new SyncPolicy(strict, inputs.syncNodeCount())
                                .declaredIn(ClusterSettings.defaults()
                                        .withRtoAndRpo(inputs.rto(), inputs.rpoBytes())
                                        .withNamed(named))),
                instances,
                inputs.epoch(),
                Optional.of(inputs.leader()),
                inputs.change(),
                inputs.suspicion(),
                Optional.empty(),
                inputs.paused(),
                inputs.system(),
                Optional.empty(),
                Optional.empty(),
                inputs.standbys(),
                Optional.empty(),
                inputs.upstream(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                inputs.majorUpgrade(),
                Optional.empty(),
                inputs.givenUp(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }
}
