package io.matriarch.core.cluster;

import io.matriarch.core.failover.LeaderCondition;
import io.matriarch.core.host.HostProgress;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.replication.SyncStandbyChoice;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Whether a member sees something that the stored cluster state does not account for. Without an orchestrator, agents acquire the decider
 * key and report through etcd only then, so a healthy cluster writes nothing there. It decides nothing else: a needless yes costs a few writes.
 */
public final class DeciderNeed {

    private DeciderNeed() {}

    /**
     * What one agent knows without asking another.
     *
     * @param assignment the last one that it accepted
     * @param registered the instances that have a member key in etcd
     */
    public record Member(
            AgentReport report, Optional<Assignment> assignment, LeaderKey key, SortedSet<InstanceId> registered) {}

    /** The reason, for the log; empty while the state is accurate. */
    public static Optional<String> of(ClusterState state, Member member) {
        var own = state.instance(member.report().instance());
        if (own.isEmpty() || state.leader().isEmpty()) {
            return Optional.empty();
        }
        var leader = state.leader().get();
        return ofCluster(state, leader, member)
                .or(() -> because(
                        "its host has other software",
                        HostProgress.unrecorded(own.get(), member.report()).isPresent()))
                .or(() -> because("its assignment is outdated", !isAssigned(state, member)))
                .or(() -> state.isLedBy(own.get().id())
                        ? ofLeader(state, member.report())
                        : ofStandby(state, own.get(), member.report()));
    }

    private static Optional<String> ofCluster(ClusterState state, Leadership leader, Member member) {
        var isHeld = member.key() instanceof LeaderKey.Held held
                && held.holder().equals(leader.instance().value());
        return because(
                        "a leader change is in progress",
                        state.change().isPresent()
                                || leader.unfinished().isPresent()
                                || leader.epoch().isBefore(state.epoch()))
                .or(() -> because("the leader is suspected", state.suspicion().isPresent()))
                .or(() -> because("%s does not hold the leader key".formatted(leader.instance()), !isHeld))
                .or(() -> state.instances().values().stream()
                        .filter(instance ->
                                needsMemberKey(instance) && !member.registered().contains(instance.id()))
                        .findFirst()
                        .map(instance -> "the member key of %s has expired".formatted(instance.id())));
    }

    /** The membership of an instance does not change during a task. */
    private static boolean needsMemberKey(InstanceState instance) {
        return instance.membership() == Membership.JOINED && instance.task().isEmpty();
    }

    private static boolean isAssigned(ClusterState state, Member member) {
        var wanted = Assignments.of(state, member.report().instance());
        return wanted.isEmpty()
                || member.assignment().filter(own -> isSame(own, wanted.get())).isPresent();
    }

    private static boolean isSame(Assignment own, Assignment wanted) {
        return own.equals(wanted instanceof Assignment.Follow follow ? follow.after(own) : wanted);
    }

    private static Optional<String> ofLeader(ClusterState state, AgentReport report) {
        var blocksWrites = report.commitsWait()
                || report.ailment()
                        .filter(condition -> condition == AgentReport.HealthCondition.WAL_DISK_FULL
                                || condition == AgentReport.HealthCondition.DATA_DISK_FULL)
                        .isPresent();
        return because("the leader does not accept writes", !LeaderCondition.serves(state, report) || blocksWrites)
                .or(() -> because("the synchronous standby set is outdated", SyncStandbyChoice.isDue(state, report)));
    }

    private static Optional<String> ofStandby(ClusterState state, InstanceState own, AgentReport report) {
        if (own.task().isPresent()) {
            return because(
                    "its task has ended",
                    AgentReactions.supervises(own.task().get())
                            && report.outcomeOf(own.task().get().operation()).isPresent());
        }
        // It is neither a candidate nor a witness.
        if (own.spec().patroni().nostream()) {
            return Optional.empty();
        }
        var upstream = report.postgres().upstream().filter(PostgresReport.Upstream::streaming);
        if (own.membership() != Membership.JOINED) {
            return because("it streams and has not joined", upstream.isPresent());
        }
        var isDelayed = StandbyCondition.delay(state, own).isPresent()
                && report.postgres().state() == PostgresReport.ServerState.RUNNING;
        // The leader of a standby cluster makes no heartbeat writes.
        var isSilent = !state.isStandby()
                && upstream.flatMap(PostgresReport.Upstream::silence)
                        .filter(silence ->
                                silence.compareTo(Timings.of(state.settings()).standbySilence()) >= 0)
                        .isPresent();
        // A standby probes the primary's host only after it has received nothing for a while.
        return because(
                "it receives no WAL",
                (upstream.isEmpty() && !isDelayed) || isSilent || report.probe().isPresent());
    }

    private static Optional<String> because(String reason, boolean holds) {
        return holds ? Optional.of(reason) : Optional.empty();
    }
}
