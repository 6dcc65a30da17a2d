package io.matriarch.orchestrator.explain;

import io.matriarch.core.decision.Harm;
import io.matriarch.core.decision.Plan;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Is;
import io.matriarch.protocol.value.OneOf;
import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a command does to one cluster.
 *
 * @param steps in their order
 * @param clients what applications notice
 * @param destroys what it deletes, overwrites or puts out of reach
 * @param protection what guards the data afterwards
 * @param harms the consequences to which an operator should agree first
 */
@Schema("Plan")
public record PlanBody(
        @Is(ClusterName.class) String cluster,
        String command,
        List<String> steps,
        List<String> clients,
        List<DestructionBody> destroys,
        List<String> protection,
        List<String> warnings,
        List<HarmBody> harms) {

    /**
     * One consequence.
     *
     * @param id to be sent in the header {@code Agreed-Harms}
     */
    @Schema("Harm")
    public record HarmBody(
            String id, @OneOf(constantsOf = Harm.Kind.class) String kind, String message) {}

    /** For the field {@code plans} of an answer. */
    public static Optional<List<PlanBody>> all(Stream<Plan> plans) {
        return Optional.of(plans.map(PlanBody::of).toList());
    }

    private static PlanBody of(Plan plan) {
        return new PlanBody(
                plan.cluster().value(),
                plan.command(),
                plan.steps(),
                plan.clients(),
                DestructionBody.of(plan.cluster(), plan.destroys()),
                plan.protection(),
                plan.warnings(),
                plan.harms().stream()
                        .map(harm -> new HarmBody(
                                harm.id(plan.cluster()),
                                harm.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                                harm.sentence()))
                        .toList());
    }
}
