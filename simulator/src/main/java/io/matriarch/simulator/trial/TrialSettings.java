package io.matriarch.simulator.trial;

import io.matriarch.protocol.Require;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Profile;
import io.matriarch.simulator.fault.StoredPlan;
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
 * @param faultsUntil since the trial began: from then on all is healed
 */
public record TrialSettings(
        Bounds bounds, Calibration calibration, int leastNodes, int mostNodes, Duration length, Duration faultsUntil) {

    /** Of the time until all is healed, what is kept for building the cluster: plans are made before anybody knows how long it takes. */
    private static final Duration BUILDING = Duration.ofSeconds(15);

    private static final Calibration SHIPPED = Calibration.shipped();

    public TrialSettings {
        Require.that(
                leastNodes >= FaultPlan.LEAST_NODES && mostNodes >= leastNodes && mostNodes <= FaultPlan.MOST_NODES,
                "a cluster has from %s to %s instances, not from %s to %s",
                FaultPlan.LEAST_NODES,
                FaultPlan.MOST_NODES,
                leastNodes,
                mostNodes);
        Require.that(
                faultsUntil.isPositive() && length.compareTo(faultsUntil) > 0,
                "faults until %s leave nothing of a trial of %s",
                faultsUntil,
                length);
    }

    /** 120 virtual seconds, of which the first belong to building the cluster and the last to coming right again. */
    public static TrialSettings defaults(Calibration calibration) {
        return new TrialSettings(Bounds.USUAL, calibration, 3, 5, Duration.ofSeconds(120), Duration.ofSeconds(60));
    }

    /** The settings under test. */
    public ClusterSettings cluster() {
        return ClusterSettings.defaults().withBounds(bounds.rto(), bounds.rpoBytes());
    }

    /**
     * These with other bounds. A trial lasts at least four times {@code rto}, since everything in it takes longer when leases do: half
     * of it for faults, half for coming right.
     */
    public TrialSettings withBounds(Duration rto, long rpoBytes) {
        var needed = rto.multipliedBy(4);
        var longer = needed.compareTo(length) > 0;
        return new TrialSettings(
                new Bounds(rto, rpoBytes),
                calibration,
                leastNodes,
                mostNodes,
                longer ? needed : length,
                longer ? needed.dividedBy(2) : faultsUntil);
    }

    /** These with what a profile says of its clusters. */
    public TrialSettings of(Profile profile) {
        return switch (profile.durability()) {
            case AS_SET -> this;
            case QUORUM -> withBounds(bounds.rto(), 0);
        };
    }

    /**
     * These with what a stored plan says of its cluster. One whose faults begin later than there is time for makes its trials longer: what
     * takes a leader of some minutes is written down like everything else.
     */
    public TrialSettings of(StoredPlan plan) {
        var own = withBounds(plan.rto().orElse(bounds.rto()), plan.rpoBytes().orElse(bounds.rpoBytes()));
        var faults = plan.plan().faults();
        return faults.stream().map(PlannedFault::at).anyMatch(at -> at.compareTo(own.room()) >= 0)
                ? own.until(faults.stream()
                        .map(PlannedFault::until)
                        .max(Comparator.naturalOrder())
                        .orElseThrow())
                : own;
    }

    private TrialSettings until(Duration lastFault) {
        var until = lastFault.plus(BUILDING);
        return new TrialSettings(
                bounds, calibration, leastNodes, mostNodes, until.plus(length.minus(faultsUntil)), until);
    }

    /** Whether bounds and times are those that come with this version. */
    boolean isUsual() {
        return bounds.rto().equals(Bounds.USUAL.rto()) && calibration.equals(SHIPPED);
    }

    /** How long planned faults may go on, counted from when the cluster is whole. */
    public Duration room() {
        var rest = faultsUntil.minus(BUILDING);
        return rest.compareTo(faultsUntil.dividedBy(2)) > 0 ? rest : faultsUntil.dividedBy(2);
    }

    /** The plan that {@code profile} draws for a seed. */
    public FaultPlan draw(Profile profile, long seed) {
        var room = room();
        return profile.draw(
                seed, leastNodes, mostNodes, room.compareTo(PlannedFault.LATEST) < 0 ? room : PlannedFault.LATEST);
    }
}
