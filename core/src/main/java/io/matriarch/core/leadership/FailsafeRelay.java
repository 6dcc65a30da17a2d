package io.matriarch.core.leadership;

import io.matriarch.core.failover.LossBound;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Relays the failsafe request ({@link FailsafeRequest}) of a primary without etcd to all other members, and their
 * acknowledgements back. Relaying is the orchestrator's own acknowledgement, so it does so only for the journal's
 * primary, and not during a change of primary.
 */
public final class FailsafeRelay {

    private final ClusterState state;
    private final Observations observed;
    private final SortedMap<InstanceId, ToAgent> messages = new TreeMap<>();

    private FailsafeRelay(ClusterState state, Observations observed) {
        this.state = state;
        this.observed = observed;
    }

    /** The messages to send, by the agents' last reports. */
    public static SortedMap<InstanceId, ToAgent> messages(ClusterState state, Observations observed) {
        var appeals = new FailsafeRelay(state, observed);
        for (var id : state.instances().keySet()) {
            var appealOf = appeals.appealOf(id);
            if (appealOf.isPresent()) {
                appeals.handle(id, appealOf.get());
            }
        }
        return Collections.unmodifiableSortedMap(appeals.messages);
    }

    private Optional<FailsafeRequest> appealOf(InstanceId instance) {
        return observed.node(instance).currentReport().flatMap(AgentReport::appeal);
    }

    private void handle(InstanceId by, FailsafeRequest appeal) {
        if (appeal.leader().equals(by)) {
            relay(appeal);
        } else if (isVoid(appeal)) {
            messages.put(by, new ToAgent.Consider(appeal.withdraw()));
        }
    }

    /**
     * Whether the primary that asked can no longer rely on its request, though it cannot withdraw it: it was fenced, or
     * its agent knows a later epoch and its server accepts no writes.
     */
    private boolean isVoid(FailsafeRequest appeal) {
        var leader = observed.node(appeal.leader());
        return leader.fencedAt().isPresent()
                || leader.currentReport()
                        .filter(word -> appeal.epoch().isBefore(word.accepted()))
                        .map(AgentReport::postgres)
                        .filter(server -> server.isStopped() || leader.isRunningStandby())
                        .isPresent();
    }

    private void relay(FailsafeRequest appeal) {
        if (appeal.withdrawn()) {
            others(appeal).stream()
                    .filter(other ->
                            appealOf(other).filter(appeal::isSameSeries).isPresent())
                    .forEach(other -> messages.put(other, new ToAgent.Consider(appeal)));
        } else if (isFromPrimary(appeal) && !isAboutToBeReplaced(appeal.leader())) {
            ask(appeal);
        }
    }

    /**
     * A frozen primary may be able to send but not to receive. New acknowledgements would then delay its failover
     * beyond {@code pg_rto}.
     */
    private boolean isAboutToBeReplaced(InstanceId primary) {
        return !state.paused()
                && observed.key() instanceof LeaderKey.Absent
                && observed.node(primary)
                        .postgres()
                        .filter(FrozenPrimary::isShownBy)
                        .isPresent()
                && state.instances().values().stream()
                        .anyMatch(member ->
                                !member.id().equals(primary) && member.spec().mayBePromoted())
                && LossBound.objection(state, state.leader().orElseThrow(), observed)
                        .isEmpty();
    }

    private boolean isFromPrimary(FailsafeRequest appeal) {
        return state.change().isEmpty()
                && state.isLedBy(appeal.leader())
                && state.leader()
                        .map(Leadership::epoch)
                        .filter(appeal.epoch()::equals)
                        .isPresent();
    }

    /** Members may have acknowledged different requests of the series. The oldest is valid for all. */
    private void ask(FailsafeRequest appeal) {
        var acknowledgements = new ArrayList<FailsafeRequest>();
        var others = others(appeal);
        for (var other : others) {
            var acknowledgement = appealOf(other).filter(appeal::isSameSeries);
            acknowledgement.ifPresent(acknowledgements::add);
            if (acknowledgement.filter(appeal::equals).isEmpty()) {
                messages.put(other, new ToAgent.Consider(appeal));
            }
        }
        if (isUnanimous(acknowledgements, others)) {
            var oldest = acknowledgements.stream()
                    .reduce(appeal, (one, next) -> next.askedNanos() - one.askedNanos() < 0 ? next : one);
            messages.put(appeal.leader(), new ToAgent.Confirm(oldest, others));
        }
    }

    private static boolean isUnanimous(List<FailsafeRequest> acknowledgements, List<InstanceId> others) {
        return acknowledgements.size() == others.size();
    }

    private List<InstanceId> others(FailsafeRequest appeal) {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(appeal.leader()))
                .toList();
    }
}
