package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.KillOrdered;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;

/**
 * Unless a fault has hit more than the orchestrators, no writable server is killed. Commands shut it down cleanly, so
 * it needs no recovery and its standbys get all WAL.
 */
public final class KillsHaveCauses implements Checker {

    private final Scene scene;
    private final Verdicts verdicts;

    public KillsHaveCauses(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof KillOrdered(var instance, var by)
                && scene.isWritable(instance)
                && scene.troubles().all().stream().noneMatch(KillsHaveCauses::mayHurtServers)) {
            verdicts.violated(
                    Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                    atNanos,
                    "PostgreSQL on %s was killed by %s while it accepted writes, although there was no fault"
                            .formatted(instance, by));
        }
    }

    private static boolean mayHurtServers(Trouble trouble) {
        return switch (trouble.fault().kind().area()) {
            case POSTGRES, NODE, NETWORK, ETCD, UPSTREAM -> true;
            case ORCHESTRATOR, OPERATOR -> false;
        };
    }
}
