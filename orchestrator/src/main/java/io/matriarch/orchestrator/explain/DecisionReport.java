package io.matriarch.orchestrator.explain;

import com.fasterxml.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import io.matriarch.core.text.Amounts;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.DecisionInputs;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.evidence.Observed;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A decision of the failover policy.
 *
 * @param sequence the event that records it; absent for a forecast
 * @param agent the instance whose agent decided; absent if an orchestrator did
 * @param code why it waits or refuses, as a stable word
 * @param inputsRecorded whether {@code what_if} can repeat it
 */
@Schema("Decision")
@JsonNaming(SnakeCaseStrategy.class)
public record DecisionReport(
        Optional<Long> sequence,
        Instant at,
        @Is(InstanceId.class) Optional<String> agent,
        @OneOf(constantsOf = PolicyOutcome.Action.class) String action,
        @Is(InstanceId.class) Optional<String> target,
        Optional<String> code,
        String headline,
        String reason,
        List<Fact> evidence,
        List<Candidate> candidates,
        Optional<String> possibleLoss,
        boolean inputsRecorded) {

    /**
     * An observation, and its age at the decision.
     *
     * @param ageSeconds how long before the decision it was reported; for the leader key and a silent agent, how long that had been so
     */
    @Schema("Fact")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Fact(String text, double ageSeconds) {}

    /**
     * The verdict on one instance.
     *
     * @param reportAgeSeconds how old its last report was
     */
    @Schema("Candidate")
    @JsonNaming(SnakeCaseStrategy.class)
    public record Candidate(
            @Is(InstanceId.class) String instance,

            @OneOf(constantsOf = CandidateVerdict.Verdict.class)
            String verdict,

            String reason,
            Optional<String> lsn,
            Optional<Integer> timeline,
            Optional<Long> lagBytes,
            Optional<Double> reportAgeSeconds) {}

    static DecisionReport of(IncidentStep step, PolicyOutcome ruling) {
        return of(Optional.of(step), ruling, step.event().at(), step.inputs().map(DecisionInputs::observed));
    }

    public static DecisionReport of(
            Optional<IncidentStep> step, PolicyOutcome ruling, Instant at, Optional<Observed> observed) {
        return new DecisionReport(
                step.map(IncidentStep::sequence),
                at,
                step.flatMap(IncidentStep::agent).map(InstanceId::value),
                JsonValues.word(ruling.action()),
                ruling.target().map(InstanceId::value),
                ruling.code(),
                ruling.headline(),
                ruling.reason(),
                facts(ruling.evidence(), at, observed),
                ruling.candidates().stream()
                        .map(verdict -> candidate(verdict, ruling, at, observed))
                        .toList(),
                ruling.loss().map(EventSentences::words),
                step.flatMap(IncidentStep::inputs).isPresent());
    }

    static List<Fact> facts(List<Evidence> evidence, Instant at, Optional<Observed> observed) {
        return evidence.stream()
                .map(fact -> new Fact(fact.sentence(), JsonValues.seconds(since(fact.fact(), at, observed), at)))
                .toList();
    }

    private static Instant since(Evidence fact, Instant at, Optional<Observed> observed) {
        if (fact instanceof Evidence.AgentUnreachable silent) {
            return silent.seenAt().minus(silent.silence());
        }
        return observed.flatMap(seen -> observedAt(fact, seen))
                .filter(then -> !then.isAfter(at))
                .orElse(fact.seenAt());
    }

    /** These facts carry the time of the decision; the recorded inputs have the time of the observation. */
    private static Optional<Instant> observedAt(Evidence fact, Observed seen) {
        return switch (fact) {
            case Evidence.LeaderKeyAbsent _, Evidence.LeaderKeyHeld _, Evidence.LeaderKeyUnknown _ ->
                Optional.of(seen.key().since());
            case Evidence.StandbyReceives e -> reportedAt(e.standby(), seen);
            case Evidence.StandbyCutOff e -> reportedAt(e.standby(), seen);
            case Evidence.Pledged e -> reportedAt(e.standby(), seen);
            default -> Optional.empty();
        };
    }

    private static Optional<Instant> reportedAt(InstanceId instance, Observed seen) {
        return seen.node(instance).flatMap(Observed.Node::reportedAt);
    }

    private static Candidate candidate(
            CandidateVerdict verdict, PolicyOutcome ruling, Instant at, Optional<Observed> observed) {
        return new Candidate(
                verdict.instance().value(),
                JsonValues.word(verdict.verdict()),
                reason(verdict, ruling),
                verdict.received().map(Lsn::toString),
                verdict.timeline().map(Timeline::value),
                verdict.lagBytes(),
                observed.flatMap(seen -> reportedAt(verdict.instance(), seen))
                        .map(then -> JsonValues.seconds(then, at)));
    }

    /** The policy's verdicts say why an instance is eligible, not why another was preferred. */
    private static String reason(CandidateVerdict verdict, PolicyOutcome ruling) {
        if (ruling.action() == PolicyOutcome.Action.RESTART) {
            return verdict.lagBytes()
                    .filter(lag -> lag > 0 && verdict.reason().startsWith("replication lag"))
                    .map(lag -> "lacks the last %s of the primary's WAL, which a restart keeps"
                            .formatted(Amounts.bytes(lag)))
                    .orElse(verdict.reason());
        }
        var chosen = ruling.candidates().stream()
                .filter(other -> other.verdict() == CandidateVerdict.Verdict.CHOSEN)
                .findFirst();
        if (verdict.verdict() != CandidateVerdict.Verdict.ELIGIBLE
                || chosen.flatMap(CandidateVerdict::lagBytes).isEmpty()
                || verdict.reason().contains("damaged pages")
                || verdict.lagBytes().isEmpty()) {
            return verdict.reason();
        }
        var behind = verdict.lagBytes().get() - chosen.get().lagBytes().get();
        if (behind > 0) {
            return "has %s less WAL than %s"
                    .formatted(Amounts.bytes(behind), chosen.get().instance());
        }
        return behind == 0 ? "has the same WAL as " + chosen.get().instance() : verdict.reason();
    }
}
