package io.matriarch.cluster;

import io.matriarch.failover.LossBound;
import io.matriarch.failover.Observations;
import io.matriarch.lease.LeaderWatch.LeaderKey;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.report.FrozenPrimary;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Relays the failsafe request ({@link Appeal}) of a primary without etcd to all other members, and their
 * acknowledgements back. Relaying is the orchestrator's own acknowledgement, so it does so only for the journal's
 * primary, and not during a change of primary.
 */
final class Appeals {

    private final ClusterState state;
    private final Observations seen;
    private final SortedMap<InstanceId, ToAgent> messages = new TreeMap<>();

    private Appeals(ClusterState state, Observations seen) {
        this.state = state;
        this.seen = seen;
    }

    /** The messages to send, by the agents' last reports. */
    static SortedMap<InstanceId, ToAgent> messages(ClusterState state, Observations seen) {
        var appeals = new Appeals(state, seen);
        for (var id : state.instances().keySet()) {
            var told = appeals.told(id);
            if (told.isPresent()) {
                appeals.hear(id, told.get());
            }
        }
        return Collections.unmodifiableSortedMap(appeals.messages);
    }

    private Optional<Appeal> told(InstanceId instance) {
        return seen.node(instance).word().flatMap(AgentReport::appeal);
    }

    private void hear(InstanceId by, Appeal appeal) {
        if (appeal.leader().equals(by)) {
            carry(appeal);
        } else if (isOver(appeal)) {
            messages.put(by, new ToAgent.Consider(appeal.withdraw()));
        }
    }

    /**
     * Whether the primary that asked can no longer rely on its request, though it cannot withdraw it: it was fenced, or
     * its agent knows a later epoch and its server accepts no writes.
     */
    private boolean isOver(Appeal appeal) {
        var leader = seen.node(appeal.leader());
        return leader.fencedAt().isPresent()
                || leader.word()
                        .filter(word -> appeal.epoch().isBefore(word.accepted()))
                        .map(AgentReport::postgres)
                        .filter(server -> server.isStopped() || leader.isRunningStandby())
                        .isPresent();
    }

    private void carry(Appeal appeal) {
        if (appeal.withdrawn()) {
            others(appeal).stream()
                    .filter(other -> told(other).filter(appeal::isOfRow).isPresent())
                    .forEach(other -> messages.put(other, new ToAgent.Consider(appeal)));
        } else if (isOfTheLeader(appeal) && !isAboutToBeReplaced(appeal.leader())) {
            ask(appeal);
        }
    }

    /**
     * A frozen primary may be able to send but not to receive. New acknowledgements would then delay its failover
     * beyond {@code pg_rto}.
     */
    private boolean isAboutToBeReplaced(InstanceId primary) {
        return !state.paused()
                && seen.key() instanceof LeaderKey.Absent
                && seen.node(primary)
                        .postgres()
                        .filter(FrozenPrimary::isShownBy)
                        .isPresent()
                && state.instances().values().stream()
                        .anyMatch(member ->
                                !member.id().equals(primary) && member.spec().mayLead())
                && LossBound.objection(state, state.leader().orElseThrow(), seen)
                        .isEmpty();
    }

    private boolean isOfTheLeader(Appeal appeal) {
        return state.change().isEmpty()
                && state.isLedBy(appeal.leader())
                && state.leader()
                        .map(Leadership::epoch)
                        .filter(appeal.epoch()::equals)
                        .isPresent();
    }

    /** Members may have acknowledged different requests of the series. The oldest is valid for all. */
    private void ask(Appeal appeal) {
        var consents = new ArrayList<Appeal>();
        var others = others(appeal);
        for (var other : others) {
            var consent = told(other).filter(appeal::isOfRow);
            consent.ifPresent(consents::add);
            if (consent.filter(appeal::equals).isEmpty()) {
                messages.put(other, new ToAgent.Consider(appeal));
            }
        }
        if (isUnanimous(consents, others)) {
            var oldest = consents.stream()
                    .reduce(appeal, (one, next) -> next.askedNanos() - one.askedNanos() < 0 ? next : one);
            messages.put(appeal.leader(), new ToAgent.Confirm(oldest, others));
        }
    }

    private static boolean isUnanimous(List<Appeal> consents, List<InstanceId> others) {
        return consents.size() == others.size();
    }

    private List<InstanceId> others(Appeal appeal) {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(appeal.leader()))
                .toList();
    }
}
