package io.matriarch.simulator.invariant.internal.sync;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.failover.WhoCanLeadLeads;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Declared;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;

/**
 * With {@code pg_sync_strict: false}, a primary that is not itself at fault acknowledges a commit within {@code pg_rto} of the last fault,
 * however many standbys have failed, and with or without an orchestrator.
 */
public final class CommitsGoOnWithoutStandbys implements Checker {

    private final Scene scene;
    private final Verdicts verdicts;
    private final long rtoNanos;
    private long sinceNanos;

    public CommitsGoOnWithoutStandbys(Scene scene, Verdicts verdicts, Duration rto) {
        this.scene = scene;
        this.verdicts = verdicts;
        this.rtoNanos = rto.toNanos();
    }

    @Override
    public boolean hearsWrites() {
        return true;
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof Happening.WriteAcknowledged
                || happening instanceof Happening.BecameWritable
                || !scene.isBuilt()
                || scene.journal().filter(CommitsGoOnWithoutStandbys::applies).isEmpty()) {
            sinceNanos = atNanos;
        } else if (atNanos - sinceNanos > rtoNanos && atNanos - scene.troubles().lastStirNanos() > rtoNanos) {
            sinceNanos = atNanos;
            if (scene.isOffline()
                    && scene.troubles().felt(atNanos, 0).stream()
                            .anyMatch(trouble -> trouble.fault() instanceof Fault.OrchestratorsDown)) {
                scene.holder()
                        .filter(scene::isWritable)
                        .ifPresent(_ -> verdicts.excused(
                                Invariant.OUTAGE_WITHIN_RTO, Exemption.OFFLINE_WITHOUT_ORCHESTRATOR.reason()));
                return;
            }
            scene.holder()
                    .filter(primary ->
                            scene.outside().isEmpty() && scene.isWritable(primary) && isUndisturbed(atNanos, primary))
                    .ifPresent(primary -> verdicts.violated(
                            Invariant.OUTAGE_WITHIN_RTO,
                            atNanos,
                            "%s has acknowledged no commit for %d s although pg_sync_strict is false"
                                    .formatted(primary, rtoNanos / 1_000_000_000)));
        }
    }

    /** In a release the agents make no changes, and Patroni is still paused. O3 applies then. */
    private static boolean applies(ClusterState state) {
        return Declared.toGoOnAlone(state.settings())
                && state.handover()
                        .filter(handover -> !handover.kind().adopts())
                        .isEmpty();
    }

    private boolean isUndisturbed(long atNanos, InstanceId primary) {
        return scene.troubles().felt(atNanos, rtoNanos).stream()
                .filter(trouble -> !(trouble.fault() instanceof Fault.Unattended))
                .noneMatch(trouble -> trouble.hits(primary) || WhoCanLeadLeads.holdsUp(scene, trouble));
    }
}
