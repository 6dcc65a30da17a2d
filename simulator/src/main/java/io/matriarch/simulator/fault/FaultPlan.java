package io.matriarch.simulator.fault;

import io.matriarch.protocol.value.Require;
import io.matriarch.protocol.value.Withers;
import java.util.Comparator;
import java.util.List;

/**
 * All faults of a trial. Everything heals when the last one ends, or when the time for faults is over.
 *
 * @param nodes how many instances the cluster has, {@value #LEAST_NODES} to {@value #MOST_NODES}
 * @param offline how many instances, the last ones, are declared offline and are never promoted; at least two are not
 * @param standbyCluster whether it starts as a standby cluster of an external upstream
 * @param whileBuilding whether the faults begin during bootstrap, instead of when the cluster is ready
 * @param faults by time
 * @param zones of its hosts
 * @param sync its settings of synchronous replication
 */
@Withers
public record FaultPlan(
        int nodes,
        int offline,
        boolean standbyCluster,
        boolean whileBuilding,
        List<PlannedFault> faults,
        ZoneLayout zones,
        SyncLayout sync)
        implements FaultPlanBuilder.With {

    public static final int LEAST_NODES = 2;
    public static final int MOST_NODES = 9;

    public FaultPlan {
        Require.that(
                nodes >= LEAST_NODES && nodes <= MOST_NODES,
                "nodes %s must be from %s to %s",
                nodes,
                LEAST_NODES,
                MOST_NODES);
        Require.that(
                offline >= 0 && offline <= nodes - LEAST_NODES,
                "offline %s must be from 0 to %s",
                offline,
                nodes - LEAST_NODES);
        for (var fault : faults) {
            Require.that(
                    standbyCluster || !fault.fault().needsUpstream(),
                    "%s applies only to a standby cluster",
                    fault.fault().word());
        }
        faults = faults.stream().sorted(Comparator.comparing(PlannedFault::at)).toList();
    }

    /** Faults that begin when the cluster is ready, with no offline instance. */
    public FaultPlan(int nodes, List<PlannedFault> faults) {
        this(nodes, 0, false, false, faults, ZoneLayout.NONE, SyncLayout.DEFAULT);
    }

    /** Whether agents start by themselves and decide when no orchestrator does. */
    public boolean agentsDecide() {
        return faults.stream().anyMatch(planned -> planned.fault() instanceof Fault.Unattended);
    }

    /** The plan for a cluster of another size, with no offline instance. */
    public FaultPlan on(int otherNodes) {
        return with().nodes(otherNodes).offline(0).build();
    }

    /** What the operator is to ask for, in the plan's order. With any, this is a trial of operations. */
    public List<OperatorCommand> commands() {
        return faults.stream()
                .map(PlannedFault::fault)
                .filter(Fault.Command.class::isInstance)
                .map(fault -> ((Fault.Command) fault).name())
                .toList();
    }

    /** Whether it is for a pair of clusters. */
    public boolean hasTwoSites() {
        return commands().stream().anyMatch(OperatorCommand::needsTwoSites) && !hasCarelessOperator();
    }

    /** Whether it is a sequence of steps of the profile {@code operator}. */
    public boolean hasCarelessOperator() {
        return commands().stream().anyMatch(OperatorCommand::isCareless);
    }

    /** Whether Patroni builds the cluster. */
    public boolean beginsUnderPatroni() {
        return commands().indexOf(OperatorCommand.ADOPT) == 0;
    }
}
