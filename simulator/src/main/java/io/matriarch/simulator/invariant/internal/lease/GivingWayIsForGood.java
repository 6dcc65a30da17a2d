package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.agent.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.BecameWritable;
import io.matriarch.simulator.history.Happening.KillOrdered;
import io.matriarch.simulator.history.Happening.PledgeSaved;
import io.matriarch.simulator.history.Happening.WorkBegun;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * A1: a write deadline holds only for the last persisted epoch. A server that is about to accept writes is killed when
 * its agent persists an epoch with another primary, even if it still holds the leader key, because the successor would
 * lack those writes.
 */
public final class GivingWayIsForGood implements Checker {

    private static final long A_MOMENT_NANOS = Duration.ofSeconds(1).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
    private final Set<InstanceId> givingWay = new HashSet<>();

    /**
     * Instances with a kill ordered or a promotion running. A promotion cannot be cancelled, and may finish before the
     * kill.
     */
    private final Set<InstanceId> beyondRecall = new HashSet<>();

    public GivingWayIsForGood(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof PledgeSaved(var instance, var pledge)) {
            if (pledge.assignment()
                    .filter(goal -> !(goal instanceof Assignment.Lead))
                    .isPresent()) {
                givingWay.add(instance);
            } else {
                givingWay.remove(instance);
            }
        } else if (happening instanceof KillOrdered(var instance, var _)) {
            beyondRecall.add(instance);
        } else if (happening instanceof WorkBegun(var instance, var work, var _)) {
            onWork(instance, work);
        } else if (happening instanceof BecameWritable became) {
            onWritable(atNanos, became.instance());
        }
    }

    private void onWork(InstanceId instance, ServerWork work) {
        if (work instanceof ServerWork.Promote) {
            beyondRecall.add(instance);
        } else if (work.givesWrites()) {
            beyondRecall.remove(instance);
        }
    }

    /**
     * A hung server finishes its work before it handles the kill, and an agent sees a manual promotion only at its next
     * check.
     */
    private boolean isPastItsAgent(long atNanos, InstanceId instance) {
        return scene.troubles().felt(atNanos, A_MOMENT_NANOS).stream()
                .anyMatch(trouble -> trouble.hits(instance)
                        && (trouble.fault() instanceof Fault.PostmasterHung
                                || trouble.fault() instanceof Fault.PromotedByHand));
    }

    private void onWritable(long atNanos, InstanceId instance) {
        if (givingWay.contains(instance)
                && !beyondRecall.contains(instance)
                && scene.agentSinceNanos(instance).isPresent()
                && !isPastItsAgent(atNanos, instance)) {
            verdicts.violated(
                    Invariant.WRITABLE_ONLY_UNDER_AUTHORITY,
                    atNanos,
                    "%s becomes writable although its agent has persisted an epoch with another leader"
                            .formatted(instance));
        }
    }
}
