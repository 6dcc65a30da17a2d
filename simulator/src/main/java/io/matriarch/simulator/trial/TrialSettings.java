package io.matriarch.simulator.trial;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.value.Require;
import io.matriarch.protocol.value.Withers;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.fault.SyncLayout;
import io.matriarch.simulator.fault.Workload;
import io.matriarch.simulator.history.Bounds;
import java.time.Duration;
import java.util.Comparator;

/**
 * What all trials of a run have in common.
 *
 * @param bounds declared for the clusters under test
 * @param leastNodes instances in the smallest cluster, 2 or more
 * @param mostNodes instances in the largest
 * @param length of a trial in virtual time, building the cluster included
 * @param faultsUntil when all faults end, counted from the start of the trial
 * @param workload what clients write, and how disks and processes are delayed
 */
@Withers
public record TrialSettings(
        Bounds bounds,
        Calibration calibration,
        int leastNodes,
        int mostNodes,
        Duration length,
        Duration faultsUntil,
        Workload workload)
        implements TrialSettingsBuilder.With {

    /** The time reserved for building the cluster, since plans are drawn before its real duration is known. */
    private static final Duration BUILDING = Duration.ofSeconds(15);

    private static final Calibration SHIPPED = Calibration.shipped();

    public TrialSettings {
        Require.that(
                leastNodes >= FaultPlan.LEAST_NODES && mostNodes >= leastNodes && mostNodes <= FaultPlan.MOST_NODES,
                "a cluster must have %s to %s instances, not %s to %s",
                FaultPlan.LEAST_NODES,
                FaultPlan.MOST_NODES,
                leastNodes,
                mostNodes);
        Require.that(
                faultsUntil.isPositive() && length.compareTo(faultsUntil) > 0,
                "faults must end (%s) before the end of the trial (%s)",
                faultsUntil,
                length);
    }

    /** 120 virtual seconds, including building the cluster and its recovery. */
    public static TrialSettings defaults(Calibration calibration) {
        return new TrialSettings(
                Bounds.DEFAULT, calibration, 3, 5, Duration.ofSeconds(120), Duration.ofSeconds(60), Workload.DEFAULT);
    }

    /** The settings under test. */
    public ClusterSettings cluster() {
        return ClusterSettings.defaults().withRtoAndRpo(bounds.rto(), bounds.rpoBytes());
    }

    /**
     * These with other bounds. Longer leases slow everything down, so a trial lasts at least four times {@code rto}:
     * half for faults, half for recovery.
     */
    public TrialSettings withBounds(Duration rto, long rpoBytes) {
        var needed = rto.multipliedBy(4);
        var longer = needed.compareTo(length) > 0;
        return with().bounds(new Bounds(rto, rpoBytes))
                .length(longer ? needed : length)
                .faultsUntil(longer ? needed.dividedBy(2) : faultsUntil)
                .build();
    }

    /** These with what a profile says of its clusters. */
    public TrialSettings of(Profile profile) {
        var loaded = profile.style() == Profile.Style.STALLS ? withWorkload(workload.busy()) : this;
        return switch (profile.durability()) {
            case AS_SET -> loaded;
            case ASYNC -> bounds.isQuorum() ? loaded.withBounds(bounds.rto(), Bounds.DEFAULT.rpoBytes()) : loaded;
            case DEFAULT, QUORUM, DRAWN_QUORUM -> loaded.withBounds(bounds.rto(), 0);
        };
    }

    /** These with a stored plan's overrides. A plan with late faults makes the trial longer. */
    public TrialSettings of(StoredPlan plan) {
        var own = withBounds(plan.rto().orElse(bounds.rto()), plan.rpoBytes().orElse(bounds.rpoBytes()))
                .withWorkload(plan.workload().orElseGet(workload::withoutLocalClient));
        var faults = plan.plan().faults();
        return faults.stream().map(PlannedFault::at).anyMatch(at -> at.compareTo(own.faultWindow()) >= 0)
                ? own.until(faults.stream()
                        .map(PlannedFault::until)
                        .max(Comparator.naturalOrder())
                        .orElseThrow())
                : own;
    }

    private TrialSettings until(Duration lastFault) {
        var until = lastFault.plus(BUILDING);
        return with().length(until.plus(length.minus(faultsUntil)))
                .faultsUntil(until)
                .build();
    }

    /** Whether bounds and times are those that come with this version. */
    boolean isUsual() {
        return bounds.rto().equals(Bounds.DEFAULT.rto()) && calibration.equals(SHIPPED) && workload.isLight();
    }

    /** Whether a trial of {@code plan} has heavy-tailed delays and stalls, and no failure: then every failover is needless. */
    boolean isOnlyBusy(FaultPlan plan) {
        return workload.heavyTails() && plan.faults().stream().allMatch(PlannedFault::isStall);
    }

    /** How long planned faults may go on, counted from when the cluster is whole. */
    public Duration faultWindow() {
        var rest = faultsUntil.minus(BUILDING);
        return rest.compareTo(faultsUntil.dividedBy(2)) > 0 ? rest : faultsUntil.dividedBy(2);
    }

    /** The plan that {@code profile} draws for a seed. */
    public FaultPlan draw(Profile profile, long seed) {
        var faultWindow = faultWindow();
        return draw(
                profile,
                seed,
                mostNodes,
                faultWindow.compareTo(PlannedFault.LATEST) < 0 ? faultWindow : PlannedFault.LATEST);
    }

    /** The same with that limit on the instances, and that time for faults. */
    public FaultPlan draw(Profile profile, long seed, int most, Duration faultWindow) {
        var plan = profile.draw(seed, leastNodes, most, faultWindow);
        return profile.durability() == Profile.Durability.DEFAULT
                ? plan.withSync(SyncLayout.withoutRpo(bounds.rto()))
                : plan;
    }
}
