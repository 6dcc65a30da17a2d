package io.matriarch.simulator.mutant;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.wal.DiscardableWal;

/** Hooks that plant bugs in the rejoin of standbys. */
public final class RepairHooks {

    private RepairHooks() {}

    /** Starts a server that needs a rewind. */
    public static ServerWork asItIs(ServerWork work) {
        return work instanceof ServerWork.Rewind(var leader) ? new ServerWork.StartStandby(leader) : work;
    }

    /** Clones a server that needs only a rewind. */
    public static ServerWork aCopy(ServerWork work) {
        return work instanceof ServerWork.Rewind(var leader) ? new ServerWork.Clone(leader) : work;
    }

    /** Assumes that any data directory can stream. */
    public static Fit anythingFits(Fit fit) {
        return new Fit.CanStream();
    }

    /** Assumes that a standby can stream although its WAL was removed. */
    public static Fit walIsNeverRemoved(Fit fit) {
        return fit instanceof Fit.WalRemoved ? new Fit.CanStream() : fit;
    }

    /** Treats every primary after the first as already configured. */
    public static boolean alwaysAfterTheFirst(Object server, Object step, Assignment.Lead goal) {
        return goal.epoch().value() > 1 || PrivateAccess.callBoolean(server, "converged");
    }

    /** Clones only in the first epoch. */
    public static void copyAtFirstOnly(Object step, Upstream leader) {
        var persisted = (PersistedState) PrivateAccess.value(step, "persisted");
        if (persisted.accepted().value() == 1) {
            PrivateAccess.callStatic(step, "io.matriarch.agent.rules.Following", "cloneWhenDue", step, leader);
        }
    }

    /** Takes every upstream for one that Matriarch does not run. */
    public static DiscardableWal everythingDiscardable(DiscardableWal own, DiscardableWal upstream) {
        return DiscardableWal.everything(own.and(upstream).system());
    }
}
