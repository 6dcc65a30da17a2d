package io.matriarch.core.failover;

import io.matriarch.core.observation.Contact;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;

/**
 * Primaries that were replaced without having been seen to stop. One may be frozen, run without a write deadline, or be on a machine whose clock
 * stood still. Its agent learns of the failover from etcd; without an agent, only a fence ends it.
 */
public final class UnfencedPrimaries {

    private UnfencedPrimaries() {}

    /**
     * Those whose host answers again while their agent does not. Empty unless etcd agrees with {@code state} on the
     * primary: an orchestrator that is behind the journal could kill one that is primary again.
     */
    public static List<InstanceId> toBeFenced(ClusterState state, Observations observed) {
        if (state.paused() || state.change().isPresent()) {
            return List.of();
        }
        return state.leader()
                .filter(leader -> observed.isHeldBy(leader.instance())
                        && observed.recordedEpoch().equals(leader.epoch()))
                .map(leader -> state.instances().keySet().stream()
                        .filter(id -> !id.equals(leader.instance()) && mayStillWrite(observed.node(id), leader))
                        .toList())
                .orElse(List.of());
    }

    private static boolean mayStillWrite(NodeView node, Leadership successor) {
        return node.contact() instanceof Contact.Detached gone
                && gone.hostAnswers()
                && !node.changes().fencedSinceReport()
                && node.report()
                        .filter(UnfencedPrimaries::mayShowPrimary)
                        .filter(last -> last.accepted().isBefore(successor.epoch()))
                        .isPresent();
    }

    /** A primary without a write deadline needs no leader key, and a new agent reports before it has seen its server. */
    private static boolean mayShowPrimary(AgentReport report) {
        var wasLastPrimary = report.storage()
                .flatMap(StorageReport::lastLeader)
                .filter(last -> last.writable() && last.instance().equals(report.instance()))
                .isPresent();
        return report.postgres().mayBeWritable()
                || (wasLastPrimary && report.postgres().state() == ServerState.UNKNOWN);
    }
}
