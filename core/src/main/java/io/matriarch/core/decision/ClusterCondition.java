package io.matriarch.core.decision;

import io.matriarch.core.failover.LeaderCondition;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.state.PasswordRotation;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Questions about the whole cluster that several operations ask before they start or go on. */
public final class ClusterCondition {

    private ClusterCondition() {}

    /** Whether no operation is running, and every instance is healthy by its last report. */
    public static boolean isAllHealthy(ClusterState state, Observations observed) {
        if (!hasStablePrimary(state)
                || state.rollout().isPresent()
                || state.rotation().flatMap(PasswordRotation::running).isPresent()) {
            return false;
        }
        for (var instance : state.instances().values()) {
            var healthy = state.isLedBy(instance.id())
                    ? isHealthyPrimary(state, observed.node(instance.id()))
                    : instance.membership() == Membership.JOINED
                            && StandbyCondition.isAsDeclared(state, observed, instance);
            if (!healthy
                    || instance.task().isPresent()
                    || instance.hostOrNone().phase().isOutOfService()) {
                return false;
            }
        }
        return true;
    }

    /** Whether it has an unsuspected primary, and no change of primary, site switch or offline upgrade is running. */
    public static boolean hasStablePrimary(ClusterState state) {
        return state.lifecycle() == Lifecycle.MANAGED
                && !state.isOutdated()
                && !state.isOfflineForUpgrade()
                && state.siteSwitch().isEmpty()
                && state.leader().isPresent()
                && state.change().isEmpty()
                && state.suspicion().isEmpty();
    }

    private static boolean isHealthyPrimary(ClusterState state, NodeView leader) {
        return leader.currentReport()
                .filter(report -> LeaderCondition.serves(state, report)
                        && report.ailment().isEmpty())
                .isPresent();
    }

    /** Whether a handover takes the place of every other reaction. */
    public static boolean suspendsFailover(ClusterState state) {
        return state.handover()
                .filter(handover -> handover.step() != HandoverStep.DROP_SLOTS
                        || state.handsOff().isPresent())
                .isPresent();
    }

    public static Optional<Refusal> withoutLeader(ClusterState state) {
        return state.leader().isEmpty()
                ? Optional.of(new Refusal.NotReady(state.name(), "it has no leader yet"))
                : Optional.empty();
    }

    /** The backup repositories, by the instance that reports them. */
    public static SortedMap<InstanceId, ArchiveReport> archives(ClusterState state, Observations observed) {
        var archives = new TreeMap<InstanceId, ArchiveReport>();
        state.instances()
                .keySet()
                .forEach(id -> observed.node(id)
                        .report()
                        .flatMap(AgentReport::archive)
                        .ifPresent(archive -> archives.put(id, archive)));
        return archives;
    }
}
