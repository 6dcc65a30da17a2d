package io.matriarch.core.journal;

import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.NewerConfiguration;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.Optional;

/** What shows that the journal is older than its cluster. Asked on every report, so it allocates little when nothing does. */
public final class JournalGap {

    private JournalGap() {}

    /** Whether nothing may be decided from {@code state} until the cluster is adopted. */
    public static boolean exists(ClusterState state, Observations observations) {
        return isProven(state, observations)
                || (observations.key() instanceof LeaderKey.Absent && lacksWitness(state, observations));
    }

    static boolean isProven(ClusterState state, Observations observations) {
        return needsInventory(state, observations)
                || state.epoch().isBefore(highestEpoch(state, observations))
                || hasEarlierData(state, observations);
    }

    /**
     * Whether the journal's primary may have been replaced, which an etcd that has lost its data would not show.
     * Without an epoch from etcd only the members can tell, so their reports are awaited. That wait is bounded while
     * etcd does not answer and the primary runs.
     */
    public static boolean doubtsLeader(ClusterState state, Observations observations, Instant now) {
        if (state.epoch().isBefore(highestEpoch(state, observations))
                || (lacksWitness(state, observations)
                        && (observations.key() instanceof LeaderKey.Absent || !isLeaderRunning(state, observations)))) {
            return true;
        }
        return observations.recordedEpoch().equals(Epoch.NONE)
                && state.leader().isPresent()
                && state.instances().keySet().stream()
                        .anyMatch(id -> observations.node(id).report().isEmpty())
                && observations
                        .attachedSince()
                        .filter(first -> !now.isBefore(
                                first.plus(Timings.of(state.settings()).tolerance())))
                        .isEmpty();
    }

    /**
     * Whether only the journal, which may have been restored, says that a silent member has not replaced the primary. A
     * primary that this orchestrator has chosen needs no witness, nor one that is yet to receive its epoch, as after
     * {@code failover --force}.
     */
    private static boolean lacksWitness(ClusterState state, Observations observations) {
        return observations.recordedEpoch().equals(Epoch.NONE)
                && state.handover().isEmpty()
                && state.leader()
                        .filter(leader -> leader.since().isBefore(observations.startedAt()))
                        .filter(leader -> observations
                                .node(leader.instance())
                                .report()
                                .filter(report -> !report.accepted().equals(Epoch.NONE)
                                        && report.accepted().isBefore(leader.epoch()))
                                .isEmpty())
                        .isPresent()
                && state.instances().values().stream()
                        .anyMatch(member -> !state.isLedBy(member.id())
                                && observations.node(member.id()).report().isEmpty());
    }

    private static boolean isLeaderRunning(ClusterState state, Observations observations) {
        return state.leader()
                .flatMap(leader -> observations.node(leader.instance()).postgres())
                .filter(server -> server.state() == PostgresReport.ServerState.RUNNING)
                .isPresent();
    }

    private static boolean hasEarlierData(ClusterState state, Observations observations) {
        return EarlierData.concerns(state)
                && state.instances().keySet().stream()
                        .anyMatch(id -> observations
                                .node(id)
                                .currentReport()
                                .flatMap(report -> report.postgres().system())
                                .isPresent());
    }

    /** Whether the declaration is outdated too, which only {@code apply} can repair. */
    public static boolean needsInventory(ClusterState state, Observations observations) {
        return state.isOutdated() || newerConfiguration(state, observations).isPresent();
    }

    /** The newest configuration on the hosts that this journal has neither issued nor replaced. */
    static Optional<NewerConfiguration> newerConfiguration(ClusterState state, Observations observations) {
        var newest = Optional.<NewerConfiguration>empty();
        for (var node : observations.nodes().values()) {
            var found = node.report().flatMap(AgentReport::newerConfiguration);
            if (found.isPresent()
                    && state.replacesUntil().filter(found.get()::isReplacedBy).isEmpty()
                    && newest.map(NewerConfiguration::issuedAt)
                            .filter(found.get()::isReplacedBy)
                            .isEmpty()) {
                newest = found;
            }
        }
        return newest;
    }

    /** The highest epoch of the journal, etcd and the agents. An epoch is in the journal before it is anywhere else. */
    static Epoch highestEpoch(ClusterState state, Observations observations) {
        var highest =
                state.epoch().isBefore(observations.recordedEpoch()) ? observations.recordedEpoch() : state.epoch();
        for (var node : observations.nodes().values()) {
            var accepted = node.report().map(AgentReport::accepted).orElse(Epoch.NONE);
            highest = highest.isBefore(accepted) ? accepted : highest;
        }
        return highest;
    }

    /** The member that acquired the last epoch in etcd, whether or not it still holds the leader key. */
    public static Optional<String> lastHolder(Observations observations) {
        return switch (observations.key()) {
            case LeaderKey.Held held -> Optional.of(held.holder());
            case LeaderKey.Absent absent -> absent.lastHolder();
            case LeaderKey.Unknown _ -> Optional.empty();
        };
    }
}
