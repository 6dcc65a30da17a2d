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
 * A1: authority counts only for the epoch that was pledged last. A server that is about to accept writes when its agent pledges that another
 * shall lead is killed, although the leader key may still be its own: whoever was chosen would lack what it accepts.
 */
public final class GivingWayIsForGood implements Checker {

    private static final long A_MOMENT_NANOS = Duration.ofSeconds(1).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
    private final Set<InstanceId> givingWay = new HashSet<>();

    /** Whose end has been ordered, or who is being promoted: that cannot be called back, and may be done before somebody kills it. */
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
     * What it was doing before it stood still it does now, and then hears of its end; or somebody has promoted it past its agent, which sees
     * that when it looks next.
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
