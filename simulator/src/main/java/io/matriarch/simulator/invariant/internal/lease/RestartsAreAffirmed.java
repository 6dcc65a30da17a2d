package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.agent.ServerWork;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.CeasedToBeWritable;
import io.matriarch.simulator.history.Happening.EpochRecorded;
import io.matriarch.simulator.history.Happening.WorkBegun;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.util.Set;
import java.util.TreeSet;

/**
 * In async mode a crashed primary records its epoch in etcd before it restarts. Only that invalidates a successor
 * chosen by its earlier end of WAL. Checked only when nothing but PostgreSQL has failed, since a primary that cannot
 * reach etcd restarts without it.
 */
public final class RestartsAreAffirmed implements Checker {

    private final Scene scene;
    private final Verdicts verdicts;
    private final Set<InstanceId> unsaid = new TreeSet<>();

    public RestartsAreAffirmed(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof CeasedToBeWritable ceased) {
            unsaid.add(ceased.instance());
        } else if (happening instanceof EpochRecorded recorded) {
            unsaid.removeIf(instance -> instance.value().equals(recorded.by()));
        } else if (happening instanceof WorkBegun(var instance, ServerWork.StartPrimary _, var _)
                && unsaid.contains(instance)
                && isAsked()) {
            verdicts.violated(
                    Invariant.LOSS_WITHIN_RPO,
                    atNanos,
                    "%s restarts as primary without first recording that in etcd".formatted(instance));
        }
    }

    private boolean isAsked() {
        return scene.journal().filter(state -> !state.isQuorum()).isPresent()
                && scene.troubles().all().stream()
                        .map(Trouble::fault)
                        .allMatch(fault ->
                                fault instanceof Fault.PostmasterKilled || fault instanceof Fault.KilledUnderLoad);
    }
}
