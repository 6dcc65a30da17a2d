package io.matriarch.simulator.durability;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.failover.EligibleStandbyIsPromoted;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;

/**
 * With {@code pg_sync_strict: false}, a primary that is not itself at fault acknowledges a commit within {@code pg_rto} of the last fault,
 * however many standbys have failed, and with or without an orchestrator.
 */
public final class CommitsGoOnWithoutStandbys implements Checker {

    private final ObservedState observed;
    private final Findings findings;
    private final long rtoNanos;
    private long sinceNanos;

    public CommitsGoOnWithoutStandbys(ObservedState observed, Findings findings, Duration rto) {
        this.observed = observed;
        this.findings = findings;
        this.rtoNanos = rto.toNanos();
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof TraceEvent.WriteAcknowledged
                || traceEvent instanceof TraceEvent.BecameWritable
                || !observed.isBuilt()
                || observed.journal()
                        .filter(CommitsGoOnWithoutStandbys::applies)
                        .isEmpty()) {
            sinceNanos = atNanos;
        } else if (atNanos - sinceNanos > rtoNanos
                && atNanos - observed.faults().lastDisturbanceNanos() > rtoNanos) {
            sinceNanos = atNanos;
            if (observed.isOffline()
                    && observed.faults().active(atNanos, 0).stream()
                            .anyMatch(injected -> injected.fault() instanceof Fault.OrchestratorsDown)) {
                observed.holder()
                        .filter(observed::isWritable)
                        .ifPresent(_ -> findings.exempted(
                                Invariant.OUTAGE_WITHIN_RTO, Exemption.OFFLINE_WITHOUT_ORCHESTRATOR.reason()));
                return;
            }
            observed.holder()
                    .filter(primary -> observed.externalUpstream().isEmpty()
                            && observed.isWritable(primary)
                            && isUndisturbed(atNanos, primary))
                    .ifPresent(primary -> findings.violated(
                            Invariant.OUTAGE_WITHIN_RTO,
                            atNanos,
                            "%s has acknowledged no commit for %d s although pg_sync_strict is false"
                                    .formatted(primary, rtoNanos / 1_000_000_000)));
        }
    }

    /** In a release the agents make no changes, and Patroni is still paused. O3 applies then. */
    private static boolean applies(ClusterState state) {
        return Declared.mayCommitAlone(state.settings())
                && state.handover()
                        .filter(handover -> !handover.kind().adopts())
                        .isEmpty();
    }

    private boolean isUndisturbed(long atNanos, InstanceId primary) {
        return observed.faults().active(atNanos, rtoNanos).stream()
                .filter(injected -> !(injected.fault() instanceof Fault.Unattended))
                .noneMatch(injected ->
                        injected.hits(primary) || EligibleStandbyIsPromoted.blocksFailover(observed, injected));
    }
}
