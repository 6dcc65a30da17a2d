package io.matriarch.core.cluster;

import io.matriarch.core.decision.Reaction;
import io.matriarch.core.leadership.ChangeProgress;
import io.matriarch.core.observation.CascadingReplication;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.ReportIntake;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.agent.AgentOrders;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.member.InstanceTask;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Instant;
import java.util.Optional;
import java.util.TreeMap;

/** The part of {@link ClusterReactions} and {@link Assignments} that an agent carries out when it holds the decider key: failover and rejoin. */
public final class AgentReactions {

    private AgentReactions() {}

    /** Whether agents may decide on {@code state} at all. A bootstrap, a restore and a removal are left to an orchestrator. */
    public static boolean mayDecideOn(ClusterState state) {
        return state.lifecycle() == Lifecycle.MANAGED
                && state.leader().isPresent()
                && !state.isOutdated()
                && state.handover().isEmpty()
                && !state.isOfflineForUpgrade()
                && !state.isOfflineForSiteSwitch()
                && state.change()
                        .filter(change -> change instanceof LeadershipChange.Failover failover
                                && failover.restored().isPresent())
                        .isEmpty();
    }

    /** The next step, by the policy of the orchestrator. */
    public static Reaction react(ClusterState state, Observations observed, Instant now, IdGenerator ids) {
        return mayDecideOn(state) && !isOutdated(state, observed) && !awaitsDemotedPrimary(state, observed, now)
                ? ClusterReactions.failoverAndRejoin(state, observed, now, ids)
                : Reaction.none();
    }

    /** Every epoch is in etcd before a member receives it, unless etcd was restored from a snapshot. */
    private static boolean isOutdated(ClusterState state, Observations observed) {
        return observed.nodes().values().stream()
                .flatMap(node -> node.report().stream())
                .anyMatch(report -> state.epoch().isBefore(report.accepted()));
    }

    /** A new decider sees that the primary has released the leader key before that primary has had time to report. */
    private static boolean awaitsDemotedPrimary(ClusterState state, Observations observed, Instant now) {
        return state.change().orElse(null) instanceof LeadershipChange.Switchover switchover
                && observed.node(switchover.from()).report().isEmpty()
                && now.isBefore(
                        observed.startedAt().plus(Timings.of(state.settings()).silence()));
    }

    /**
     * Whether an agent records the end of this task. The only task that it starts is the restart of a crashed primary.
     */
    static boolean supervises(InstanceTask task) {
        return !task.kind().removes() && task.kind() != TaskKind.RESTORE;
    }

    /** {@code observed} after a report that arrived through etcd. */
    public static Observations reported(ClusterState state, Observations observed, AgentReport report, Instant now) {
        return ReportIntake.add(state, observed, report.instance(), report, now);
    }

    /**
     * The assignments and tasks to send to the members.
     *
     * @param before what this decider sent last; it stays in force for a member that must not be told yet
     * @param requestReports whether the policy waits for fresh reports
     */
    public static AgentOrders orders(
            ClusterState state, Observations observed, AgentOrders before, boolean requestReports, Instant now) {
        var assignments = new TreeMap<>(before.assignments());
        var tasks = new TreeMap<InstanceId, ToAgent.Perform>();
        if (ChangeProgress.maySendAssignments(state, observed, now)) {
            for (var instance : state.instances().values()) {
                var id = instance.id();
                if (!ChangeProgress.isHeldBack(state, observed, id, now)) {
                    var last = Optional.ofNullable(assignments.get(id));
                    Assignments.of(state, id)
                            .ifPresent(wanted -> assignments.put(
                                    id,
                                    CascadingReplication.directUntilUpstreamStreams(state, wanted, last, observed)));
                    AgentTasks.work(state, observed, instance)
                            .filter(task ->
                                    task.work() == ToAgent.Work.RESTART || task.work() == ToAgent.Work.CHECKPOINT)
                            .ifPresent(task -> tasks.put(id, task));
                }
            }
        }
        return new AgentOrders(assignments, tasks, before.reportsRequested() + (requestReports ? 1 : 0));
    }
}
