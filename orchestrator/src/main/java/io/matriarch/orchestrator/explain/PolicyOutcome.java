package io.matriarch.orchestrator.explain;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import java.util.List;
import java.util.Optional;

/**
 * A decision of the failover policy, in the same form for a journal event and for a repeated run, so that the two can
 * be compared.
 *
 * @param target the instance to be promoted
 * @param code the stable word for a deferral or refusal
 */
public record PolicyOutcome(
        Action action,
        Optional<InstanceId> target,
        Optional<String> code,
        String reason,
        List<Evidence> evidence,
        List<CandidateVerdict> candidates,
        Optional<PossibleLoss> loss,
        Optional<StandbySet> standbys) {

    /** The kinds of decision. */
    public enum Action {
        NONE,
        WAIT,
        REFUSE,
        RESTART,
        DETACH,
        PROMOTE,
        SWITCH_OVER
    }

    public PolicyOutcome {
        evidence = List.copyOf(evidence);
        candidates = List.copyOf(candidates);
    }

    /** The decision that {@code event} records; empty for any other event. */
    public static Optional<PolicyOutcome> of(ClusterEvent event) {
        return Optional.ofNullable(
                switch (event) {
                    case FailoverDeferred e -> blocked(Action.WAIT, e.code(), e.reason(), e.evidence(), List.of());
                    case FailoverRefused e ->
                        blocked(Action.REFUSE, e.code(), e.reason(), e.evidence(), e.candidates());
                    case LeaderRestartOrdered e -> plain(Action.RESTART, e.reason(), e.evidence(), e.candidates());
                    case RevocationStarted e -> plain(Action.DETACH, e.reason(), e.evidence(), List.of());
                    case FailoverStarted e ->
                        new PolicyOutcome(
                                Action.PROMOTE,
                                Optional.of(e.to()),
                                Optional.empty(),
                                e.reason(),
                                e.evidence(),
                                e.candidates(),
                                e.possibleLoss(),
                                e.standbys());
                    case SwitchoverStarted e ->
                        new PolicyOutcome(
                                Action.SWITCH_OVER,
                                Optional.of(e.to()),
                                Optional.empty(),
                                "the primary is healthy and %s is eligible".formatted(e.to()),
                                List.of(),
                                e.candidates(),
                                Optional.of(PossibleLoss.NONE),
                                Optional.empty());
                    default -> null;
                });
    }

    static PolicyOutcome blocked(
            Action action, String code, String reason, List<Evidence> evidence, List<CandidateVerdict> candidates) {
        return new PolicyOutcome(
                action,
                Optional.empty(),
                Optional.of(code),
                reason,
                evidence,
                candidates,
                Optional.empty(),
                Optional.empty());
    }

    static PolicyOutcome plain(
            Action action, String reason, List<Evidence> evidence, List<CandidateVerdict> candidates) {
        return new PolicyOutcome(
                action,
                Optional.empty(),
                Optional.empty(),
                reason,
                evidence,
                candidates,
                Optional.empty(),
                Optional.empty());
    }

    /** Whether both do the same to the same instance, whatever their figures. */
    boolean actsLike(PolicyOutcome other) {
        return action == other.action && target.equals(other.target);
    }

    /** A few words for the action. */
    String headline() {
        var instance = target.map(InstanceId::value).orElse("");
        return switch (action) {
            case NONE -> "do nothing";
            case WAIT -> "wait";
            case REFUSE -> "refuse";
            case RESTART -> "restart the primary in place";
            case DETACH -> "detach the synchronous standbys";
            case PROMOTE -> "promote " + instance;
            case SWITCH_OVER -> "switch over to " + instance;
        };
    }
}
