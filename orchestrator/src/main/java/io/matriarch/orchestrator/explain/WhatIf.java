package io.matriarch.orchestrator.explain;

import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.failover.RecordedInputs;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.text.Amounts;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The decisions of an incident, repeated on their recorded inputs with other settings.
 *
 * @param notes what else the change would have affected, which the record cannot show
 */
@Schema("WhatIf")
public record WhatIf(
        List<String> changes,
        @OneOf({"same", "different", "unanswerable"}) String result,
        String summary,
        List<Rerun> decisions,
        List<String> notes) {

    private static final String SAME = "same";
    private static final String DIFFERENT = "different";
    private static final String UNANSWERABLE = "unanswerable";

    /**
     * One decision, repeated with other settings.
     *
     * @param result {@code different} if the action or the promoted instance differs
     * @param recorded headline of the recorded decision
     * @param decision what would have been decided; absent if unanswerable
     * @param reason why it is unanswerable
     */
    @Schema("Rerun")
    public record Rerun(
            long sequence,
            @OneOf({SAME, DIFFERENT, UNANSWERABLE}) String result,
            String recorded,
            Optional<DecisionReport> decision,
            Optional<String> reason) {}

    static WhatIf of(IncidentEvents events, Overrides overrides) {
        var reruns = events.steps().stream()
                .flatMap(step ->
                        PolicyOutcome.of(step.event()).map(recorded -> rerun(step, recorded, overrides)).stream())
                .toList();
        if (reruns.isEmpty()) {
            return new WhatIf(
                    overrides.words(),
                    UNANSWERABLE,
                    "The record cannot answer: the policy recorded no decision in this incident.",
                    reruns,
                    List.of());
        }
        var notes = reruns.stream().allMatch(rerun -> rerun.decision().isEmpty())
                ? List.<String>of()
                : notes(events, overrides, reruns);
        var decisive = first(reruns, DIFFERENT).or(() -> first(reruns, UNANSWERABLE));
        var lacksCandidate = first(reruns, DIFFERENT).isPresent()
                && events.steps().stream()
                        .flatMap(step -> step.inputs().stream())
                        .noneMatch(inputs -> hasPromotableStandby(overrides.on(inputs)));
        return new WhatIf(
                overrides.words(),
                decisive.map(Rerun::result).orElse(SAME),
                (lacksCandidate
                                ? "No standby could have been promoted: each is tagged nofailover, offline or delayed. "
                                : "")
                        + decisive.map(WhatIf::sentence).orElse("Every decision would have been the same."),
                reruns,
                notes);
    }

    private static Optional<Rerun> first(List<Rerun> reruns, String result) {
        return reruns.stream().filter(rerun -> rerun.result().equals(result)).findFirst();
    }

    private static String sentence(Rerun rerun) {
        return rerun.decision()
                .map(other -> "At event %d the decision would have been \"%s\" instead of \"%s\"."
                        .formatted(rerun.sequence(), other.headline(), rerun.recorded()))
                .orElseGet(() -> "The record cannot answer for event %d: %s."
                        .formatted(rerun.sequence(), rerun.reason().orElseThrow()));
    }

    private static Rerun rerun(IncidentStep step, PolicyOutcome recorded, Overrides overrides) {
        var obstacle = obstacle(step, recorded, overrides);
        if (obstacle.isPresent()) {
            return new Rerun(step.sequence(), UNANSWERABLE, recorded.headline(), Optional.empty(), obstacle);
        }
        var other =
                decide(overrides.on(step.inputs().orElseThrow()), step.event().at());
        return new Rerun(
                step.sequence(),
                other.actsLike(recorded) ? SAME : DIFFERENT,
                recorded.headline(),
                Optional.of(DecisionReport.of(step, other)),
                Optional.empty());
    }

    /** Without a promotable standby no report can change the decision, so the answer is what follows the brief wait for reports. */
    private static PolicyOutcome decide(DecisionInputs inputs, Instant at) {
        var outcome = PolicyRun.on(inputs, at);
        if (hasPromotableStandby(inputs) || !outcome.code().equals(Optional.of(FailoverPolicy.ASKING))) {
            return outcome;
        }
        return PolicyRun.on(
                inputs,
                at.plus(Timings.of(RecordedInputs.state(inputs).settings()).evidenceWait()));
    }

    private static boolean hasPromotableStandby(DecisionInputs inputs) {
        return inputs.instances().stream()
                .anyMatch(instance -> !instance.id().equals(inputs.leader().instance())
                        && instance.spec().mayBePromoted());
    }

    private static Optional<String> obstacle(IncidentStep step, PolicyOutcome recorded, Overrides overrides) {
        if (step.inputs().isEmpty()) {
            return Optional.of(
                    step.event() instanceof FailoverStarted started
                                    && started.restored().isPresent()
                            ? "a restore does not ask the failover policy"
                            : "its inputs were not recorded, as by earlier releases");
        }
        var inputs = step.inputs().get();
        return overrides
                .obstacle(inputs)
                .or(() -> PolicyRun.on(inputs, step.event().at()).actsLike(recorded)
                        ? Optional.empty()
                        : Optional.of("the policy of this release decides differently even on the unchanged inputs"));
    }

    private static List<String> notes(IncidentEvents events, Overrides overrides, List<Rerun> reruns) {
        var notes = new ArrayList<String>();
        var before = events.before();
        var settings = before.settings();
        first(reruns, DIFFERENT)
                .filter(rerun -> !rerun.equals(reruns.getLast()))
                .ifPresent(rerun -> notes.add(
                        "The decisions after event %d use what was really observed, which might then have been different."
                                .formatted(rerun.sequence())));
        overrides.rto().filter(rto -> !rto.equals(settings.rto())).ifPresent(rto -> {
            var was = Timings.of(settings);
            var would = Timings.of(settings.withRtoAndRpo(rto, settings.rpoBytes()));
            notes.add(
                    ("Each decision is repeated at its recorded time. With this pg_rto the lease would have lasted %d s instead of %d s, "
                                    + "an agent been unreachable after %s instead of %s, and a stalled primary been replaced after %d s instead of %d s.")
                            .formatted(
                                    would.lease().ttl().toSeconds(),
                                            was.lease().ttl().toSeconds(),
                                    Amounts.duration(would.silence()), Amounts.duration(was.silence()),
                                    would.stall().toSeconds(), was.stall().toSeconds()));
        });
        var delay = FailoverDelay.of(settings);
        overrides
                .failoverDelay()
                .filter(other -> !other.equals(delay))
                .ifPresent(other -> notes.add(
                        "With this pg_failover_delay an unreachable primary would have been waited for %d s instead of %d s. Each decision is repeated at its recorded time."
                                .formatted(other.toSeconds(), delay.toSeconds())));
        if (!before.isStandby()
                && overrides
                        .rpoBytes()
                        .filter(bytes -> bytes != settings.rpoBytes())
                        .isPresent()) {
            notes.add(
                    "The primary enforced the real pg_rpo (%s). With another it might have held commits, or recorded its lag in etcd, at other times."
                            .formatted(Amounts.bytes(settings.rpoBytes())));
        }
        if (before.isQuorum()
                && (!overrides.tags().isEmpty() || !overrides.zones().equals(ZoneOverrides.NONE))) {
            notes.add(
                    "The synchronous standbys are the recorded ones. A standby that had not detached yet might have done so a moment later.");
        }
        return notes;
    }
}
