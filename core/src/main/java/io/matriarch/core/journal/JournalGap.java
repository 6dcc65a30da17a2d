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
    public static boolean exists(ClusterState state, Observations observed) {
        return isProven(state, observed)
                || (observed.key() instanceof LeaderKey.Absent && lacksWitness(state, observed));
    }

    static boolean isProven(ClusterState state, Observations observed) {
        return needsInventory(state, observed)
                || state.epoch().isBefore(highestEpoch(state, observed))
                || hasEarlierData(state, observed);
    }

    /**
     * Whether the journal's primary may have been replaced, which an etcd that has lost its data would not show.
     * Without an epoch from etcd only the members can tell, so their reports are awaited. That wait is bounded while
     * etcd does not answer and the primary runs.
     */
    public static boolean doubtsLeader(ClusterState state, Observations observed, Instant now) {
        if (state.epoch().isBefore(highestEpoch(state, observed))
                || (lacksWitness(state, observed)
                        && (observed.key() instanceof LeaderKey.Absent || !isLeaderRunning(state, observed)))) {
            return true;
        }
        return observed.recordedEpoch().equals(Epoch.NONE)
                && state.leader().isPresent()
                && state.instances().keySet().stream()
                        .anyMatch(id -> observed.node(id).report().isEmpty())
                && observed.attachedSince()
                        .filter(first -> !now.isBefore(
                                first.plus(Timings.of(state.settings()).tolerance())))
                        .isEmpty();
    }

    /**
     * Whether only the journal, which may have been restored, says that a silent member has not replaced the primary. A
     * primary that this orchestrator has chosen needs no witness, nor one that is yet to receive its epoch, as after
     * {@code failover --force}.
     */
    private static boolean lacksWitness(ClusterState state, Observations observed) {
        return observed.recordedEpoch().equals(Epoch.NONE)
                && state.handover().isEmpty()
                && state.leader()
                        .filter(leader -> leader.since().isBefore(observed.startedAt()))
                        .filter(leader -> observed.node(leader.instance())
                                .report()
                                .filter(report -> !report.accepted().equals(Epoch.NONE)
                                        && report.accepted().isBefore(leader.epoch()))
                                .isEmpty())
                        .isPresent()
                && state.instances().values().stream()
                        .anyMatch(member -> !state.isLedBy(member.id())
                                && observed.node(member.id()).report().isEmpty());
    }

    private static boolean isLeaderRunning(ClusterState state, Observations observed) {
        return state.leader()
                .flatMap(leader -> observed.node(leader.instance()).postgres())
                .filter(server -> server.state() == PostgresReport.ServerState.RUNNING)
                .isPresent();
    }

    private static boolean hasEarlierData(ClusterState state, Observations observed) {
        return EarlierData.concerns(state)
                && state.instances().keySet().stream()
                        .anyMatch(id -> observed.node(id)
                                .currentReport()
                                .flatMap(report -> report.postgres().system())
                                .isPresent());
    }

    /** Whether the declaration is outdated too, which only {@code apply} can repair. */
    public static boolean needsInventory(ClusterState state, Observations observed) {
        return state.isOutdated() || newerConfiguration(state, observed).isPresent();
    }

    /** The newest configuration on the hosts that this journal has neither issued nor replaced. */
    static Optional<NewerConfiguration> newerConfiguration(ClusterState state, Observations observed) {
        var newest = Optional.<NewerConfiguration>empty();
        for (var node : observed.nodes().values()) {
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
    static Epoch highestEpoch(ClusterState state, Observations observed) {
        var highest = state.epoch().isBefore(observed.recordedEpoch()) ? observed.recordedEpoch() : state.epoch();
        for (var node : observed.nodes().values()) {
            var accepted = node.report().map(AgentReport::accepted).orElse(Epoch.NONE);
            highest = highest.isBefore(accepted) ? accepted : highest;
        }
        return highest;
    }

    /** The member that acquired the last epoch in etcd, whether or not it still holds the leader key. */
    public static Optional<String> lastHolder(Observations observed) {
        return switch (observed.key()) {
            case LeaderKey.Held held -> Optional.of(held.holder());
            case LeaderKey.Absent absent -> absent.lastHolder();
            case LeaderKey.Unknown _ -> Optional.empty();
        };
    }
}
