package io.matriarch.simulator.failover;

import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.FaultLog;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.sla.Outage;
import io.matriarch.simulator.sla.Outages;
import io.matriarch.simulator.sla.RtoExclusion;
import io.matriarch.simulator.sla.UsualOutage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * No outage in scope exceeds {@code pg_rto}, including one that is open at the end of a trial. With default settings
 * and a single fault, the tighter limit of {@link UsualOutage} applies too.
 */
public final class OutageWithinRto implements Checker {

    private final FaultLog faultLog;
    private final Outages outages;
    private final Findings findings;
    private final Bounds bounds;
    private final boolean usual;

    /** @param usual whether settings and latencies are the defaults, for which each fault's outage is known */
    public OutageWithinRto(FaultLog faultLog, Findings findings, Bounds bounds, boolean usual) {
        this.faultLog = faultLog;
        this.outages = new Outages(faultLog);
        this.findings = findings;
        this.bounds = bounds;
        this.usual = usual;
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        outages.on(atNanos, traceEvent);
    }

    @Override
    public void end(long atNanos, FinalState finalState) {
        outages.end(atNanos);
        var most = most();
        for (var outage : outages.all()) {
            if (isExempt(outage)) {
                findings.exempted(Invariant.OUTAGE_WITHIN_RTO, Exemption.ORCHESTRATOR_RETURNED.reason());
            } else if (exceedsRto(outage)) {
                violated(outage, "pg_rto is " + bounds.rto().toMillis());
            } else if (outage.excluded()
                            .filter(RtoExclusion.NO_SYNCHRONOUS_STANDBY.reason()::equals)
                            .isEmpty()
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
                && faultLog.all().stream()
                        .filter(injected -> injected.fault() instanceof Fault.Unattended
                                && !(injected.fault() instanceof Fault.OrchestratorsBack))
                        .map(absence -> Duration.ofNanos(absence.endedNanos() - outage.beganNanos()))
                        .anyMatch(before -> before.compareTo(bounds.rto()) <= 0
                                && outage.total().minus(before).compareTo(bounds.rto()) <= 0);
    }

    /** The limit for the trial's only fault; empty if there were others, or it has no limit. */
    private Optional<Duration> most() {
        var faults = new ArrayList<>(faultLog.all());
        if (usual && faults.size() == 2) {
            faults.removeIf(injected -> injected.fault() instanceof Fault.DurabilityChanged);
            if (!faults.stream().allMatch(injected -> harmless(injected.fault()))) {
                return Optional.empty();
            }
        }
        return usual && faults.size() == 1 ? most(faults.getFirst().fault()) : Optional.empty();
    }

    /**
     * A fault that causes no outage alone causes none during a change of durability mode either. Removed WAL is the
     * exception, because all standbys reconnect then.
     */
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
        findings.violated(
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
