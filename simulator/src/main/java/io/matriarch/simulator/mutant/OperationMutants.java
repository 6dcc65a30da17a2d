package io.matriarch.simulator.mutant;

import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.mutation.Constants;
import io.matriarch.simulator.mutation.Mutation;
import java.util.List;

/** Operations that cannot do without a lost host. */
final class OperationMutants {
    private static final int MOST_SEEDS = 10;

    private OperationMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "rollback-waits-for-its-fallback",
                        "a rollback is not cancelled when its fallback is lost",
                        "rollback-loses-its-fallback",
                        Invariant.OUTAGE_WITHIN_RTO,
                        Mutation.alwaysReturn("core.upgrade.UpgradeRollback#cancel", Constants.EMPTY)),
                mutant(
                        "rollback-without-an-exit",
                        "a rollback that has lost the upgraded hosts cannot be forced",
                        "rollback-loses-the-upgraded-hosts",
                        Invariant.NO_OPERATION_STUCK,
                        Mutation.alwaysReturn("core.upgrade.UpgradeRollback#force", Constants.EMPTY)),
                mutant(
                        "adoption-waits-for-its-primary",
                        "an adoption suspends failover until its lost primary is back",
                        "adoption-loses-its-primary",
                        Invariant.OUTAGE_WITHIN_RTO,
                        Mutation.alwaysReturn("core.handover.HandoverRecovery#events", Constants.EMPTY_LIST)),
                mutant(
                        "fallback-replaces-a-lone-primary",
                        "an upgrade returns to the old version by itself although its primary has committed alone",
                        "two-instances-upgrade-loses-its-primary",
                        Invariant.LOSS_WITHIN_RPO,
                        Mutation.alwaysReturn("core.upgrade.OfflineUpgrade#cannotAcknowledge", Constants.TRUE)),
                mutant(
                        "named-candidate-ignored",
                        "a failover promotes another standby than the named one, which has as much WAL",
                        "named-failover-in-a-pause",
                        Invariant.THE_BEST_IS_PROMOTED,
                        Mutation.alwaysReturn("core.failover.DetachedStandbys#isNamed", Constants.FALSE)),
                mutant(
                        "rollout-ignores-admission",
                        "a rolling restart stops the primary while that commits alone and a standby is about to be synchronous",
                        "rolling-restart-beside-a-new-standby",
                        Invariant.OUTAGE_WITHIN_RTO,
                        Mutation.alwaysReturn("core.replication.NeededStandbys#awaitAdmission", Constants.FALSE)),
                mutant(
                        "task-without-a-deadline",
                        "a task waits for a lost host beyond its deadline",
                        "task-loses-its-host",
                        Invariant.NO_OPERATION_STUCK,
                        Mutation.alwaysReturn("core.instance.TaskProgress#expired", Constants.EMPTY_LIST)),
                mutant(
                        "rotation-waits-for-its-primary",
                        "a password rotation waits for a lost primary beyond its deadline",
                        "rotation-loses-an-irreplaceable-primary",
                        Invariant.NO_OPERATION_STUCK,
                        Mutation.alwaysReturn("core.rotation.RotationProgress#expired", Constants.EMPTY)),
                mutant(
                        "switchover-without-a-lease",
                        "a switchover stops a primary whose lease has expired",
                        "switchover-from-a-quorum-primary-without-etcd",
                        Invariant.NO_OPERATION_STUCK,
                        Mutation.alwaysReturn("core.leadership.PrimaryLease#lasts", Constants.TRUE)));
    }

    private static Mutant mutant(String name, String wrong, String plan, Invariant expected, Mutation mutation) {
        return new Mutant(
                name,
                MutantFamily.PROTOCOL,
                wrong,
                List.of(mutation),
                FaultScenario.fromCorpus(plan),
                expected,
                MOST_SEEDS);
    }
}
