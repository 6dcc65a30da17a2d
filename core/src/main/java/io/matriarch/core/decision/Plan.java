package io.matriarch.core.decision;

import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.Destruction;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What one command does to one cluster.
 *
 * @param clients what applications notice
 * @param destroys what it deletes, overwrites or puts out of reach
 * @param protection what guards the data afterwards
 * @param harms why an operator is asked first
 */
@Withers
public record Plan(
        ClusterName cluster,
        String command,
        List<String> steps,
        List<String> clients,
        List<Destruction> destroys,
        List<String> protection,
        List<String> warnings,
        List<Harm> harms)
        implements PlanBuilder.With {

    /** Stands in for one that could not be made. */
    public static Plan empty(ClusterName cluster, String command) {
        return new Plan(cluster, command, List.of(), List.of(), List.of(), List.of(), List.of(), List.of());
    }

    /** The same with what is known only outside of the cluster's decider. */
    public Plan with(List<String> moreSteps, List<Destruction> moreDestroys, List<String> moreWarnings) {
        var moreHarms =
                moreDestroys.stream().flatMap(one -> Harm.of(one).stream()).toList();
        return with().steps(both(steps, moreSteps))
                .destroys(both(destroys, moreDestroys))
                .warnings(both(warnings, moreWarnings))
                .harms(both(harms, moreHarms))
                .build();
    }

    /**
     * Refuses a plan with a harm whose id is not among {@code agreed}. Transactions begin and end while an operator reads
     * the question, so they refuse only a caller who has agreed to no harm at all, in any cluster of the request.
     */
    public Optional<Refusal> beyond(List<String> agreed) {
        var isConfirmed = agreed.stream().anyMatch(Harm::isId);
        var others = harms.stream()
                .filter(harm -> !agreed.contains(harm.id(cluster)))
                .filter(harm -> !isConfirmed || !harm.endsTransactionsOfAMember(cluster))
                .map(Harm::sentence)
                .toList();
        return others.isEmpty() ? Optional.empty() : Optional.of(new Refusal.PlanChanged(others));
    }

    private static <T> List<T> both(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}
