package io.matriarch.simulator.invariant.internal.failover;

import io.matriarch.simulator.sla.RtoExclusion;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Troubles;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Truth;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import io.matriarch.simulator.sla.Outage;
import io.matriarch.simulator.sla.Outages;
import io.matriarch.simulator.sla.UsualOutage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * RTO <= {@code pg_rto} for faults in scope: no outage that counts is longer, one that goes on at the end of a trial included. Where all is as
 * it was measured and a single fault is all that there is, it costs no more than such a fault does ({@link UsualOutage}).
 */
public final class OutageWithinRto implements Checker {

    private final Troubles troubles;
    private final Outages outages;
    private final Verdicts verdicts;
    private final Bounds bounds;
    private final boolean usual;

    /**
     * @param usual whether settings and times are those by which it is known what a fault costs
     */
    public OutageWithinRto(Troubles troubles, Verdicts verdicts, Bounds bounds, boolean usual) {
        this.troubles = troubles;
        this.outages = new Outages(troubles);
        this.verdicts = verdicts;
        this.bounds = bounds;
        this.usual = usual;
    }

    @Override
    public boolean hearsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        outages.on(atNanos, happening);
    }

    @Override
    public void end(long atNanos, Truth truth) {
        outages.end(atNanos);
        var most = most();
        for (var outage : outages.all()) {
            if (isExempt(outage)) {
                verdicts.excused(Invariant.OUTAGE_WITHIN_RTO, Exemption.ORCHESTRATOR_RETURNED.reason());
            } else if (exceedsRto(outage)) {
                violated(outage, "pg_rto is " + bounds.rto().toMillis());
            } else if (outage.excluded().filter(RtoExclusion.NO_SYNCHRONOUS_STANDBY.reason()::equals).isEmpty()
                    && most.filter(usually -> outage.total().compareTo(usually) > 0)
                            .isPresent()) {
                violated(
                        outage,
                        "the limit for this fault alone is " + most.get().toMillis());
            }
        }
    }

    private boolean exceedsRto(Outage outage) {
        return outage.excluded().isEmpty() && outage.total().compareTo(bounds.rto()) > 0;
    }

    /** If an orchestrator returns during an outage, the time before and the time after its return are each held to {@code pg_rto}. */
    private boolean isExempt(Outage outage) {
        return exceedsRto(outage)
                && troubles.all().stream()
                        .filter(trouble -> trouble.fault() instanceof Fault.Unattended
                                && !(trouble.fault() instanceof Fault.OrchestratorsBack))
                        .map(absence -> Duration.ofNanos(absence.endedNanos() - outage.beganNanos()))
                        .anyMatch(before -> before.compareTo(bounds.rto()) <= 0
                                && outage.total().minus(before).compareTo(bounds.rto()) <= 0);
    }

    /** What the only fault that there was may cost; empty when there were others, or nobody knows. */
    private Optional<Duration> most() {
        var faults = new ArrayList<>(troubles.all());
        if (usual && faults.size() == 2) {
            faults.removeIf(trouble -> trouble.fault() instanceof Fault.DurabilityChanged);
            if (!faults.stream().allMatch(trouble -> harmless(trouble.fault()))) {
                return Optional.empty();
            }
        }
        return usual && faults.size() == 1 ? most(faults.getFirst().fault()) : Optional.empty();
    }

    /** What costs nothing alone does not either while the durability mode changes. Then all standbys reconnect, so removed WAL is missed by all. */
    private static boolean harmless(Fault fault) {
        return !(fault instanceof Fault.WalRemoved)
                && UsualOutage.of(fault.kind()).filter(UsualOutage.NONE::equals).isPresent();
    }

    private Optional<Duration> most(Fault fault) {
        return fault instanceof Fault.OnNodes hit && hit.target() == Target.ALL
                ? Optional.empty()
                : UsualOutage.of(fault.kind()).map(outage -> outage.most(bounds.isQuorum()));
    }

    private void violated(Outage outage, String bound) {
        verdicts.violated(
                Invariant.OUTAGE_WITHIN_RTO,
                outage.beganNanos() + outage.total().toNanos(),
                "no write succeeded for %d ms after %s; %s ms"
                        .formatted(outage.total().toMillis(), outage.cause(), bound));
    }

    public List<Outage> outages() {
        return outages.all().stream()
                .map(outage -> isExempt(outage) ? exempted(outage) : outage)
                .toList();
    }

    private static Outage exempted(Outage outage) {
        return outage.withExcluded(Optional.of(Exemption.ORCHESTRATOR_RETURNED.reason()));
    }
}
