package io.matriarch.simulator.fault;

import io.matriarch.protocol.value.Withers;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A plan with everything that is needed to run it again.
 *
 * @param name of a regression
 * @param why the bug or requirement that it covers
 * @param profile the profile that it was drawn from
 * @param seed of all random choices that the plan does not fix
 * @param rto {@code pg_rto} of the cluster, where it is not the default
 * @param rpoBytes {@code pg_rpo} of the cluster, where it is not the default
 * @param workload of its trial; without one no client runs on the primary's host
 */
@Withers
public record StoredPlan(
        Optional<String> name,
        Optional<String> why,
        Optional<String> profile,
        OptionalLong seed,
        Optional<Duration> rto,
        OptionalLong rpoBytes,
        FaultPlan plan,
        Optional<Workload> workload)
        implements StoredPlanBuilder.With {

    /** A plan with only its seed. */
    public static StoredPlan of(long seed, FaultPlan plan) {
        return new StoredPlan(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.of(seed),
                Optional.empty(),
                OptionalLong.empty(),
                plan,
                Optional.empty());
    }
}
