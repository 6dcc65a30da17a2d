package io.matriarch.core.observation;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.Assignment.Follow;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.state.ClusterState;
import java.util.Optional;

/**
 * The standbys that others stream from ({@code replicatefrom}) or are cloned from ({@code clonefrom}). They are used
 * only while they have joined and no change of primary is running. Otherwise every member uses the primary, so that
 * none depends on a missing standby.
 */
public final class CascadingReplication {

    private CascadingReplication() {}

    public static Optional<InstanceState> upstreamOf(ClusterState state, InstanceId id) {
        if (state.change().isPresent()) {
            return Optional.empty();
        }
        return state.instance(id)
                .filter(instance -> instance.membership() == Membership.JOINED && !isLeaving(instance))
                .flatMap(instance -> instance.spec().patroni().replicatefrom())
                .filter(relay -> !relay.equals(id) && !state.isLedBy(relay) && !state.isLedBy(id))
                .flatMap(state::instance)
                .filter(CascadingReplication::isUsable);
    }

    /**
     * A cascading standby follows the primary directly until its upstream has streamed from that primary. The upstream
     * may first need a new clone, because it is on a timeline of the same number that forked elsewhere, and PostgreSQL
     * would write that WAL over the cascading standby's.
     *
     * @param before the instance's last assignment, which stays while the primary or the upstream has no current report
     */
    public static Assignment directUntilUpstreamStreams(
            ClusterState state, Assignment next, Optional<Assignment> before, Observations observed) {
        if (!(next instanceof Follow follow) || follow.relay().isEmpty() || state.isStandby()) {
            return next;
        }
        var leader = state.leader().orElseThrow();
        var id = follow.relay().get().instance();
        var relay = observed.node(id);
        var isHeard = relay.currentReport().isPresent()
                && observed.node(leader.instance()).currentReport().isPresent();
        var isDirect = isHeard
                ? !relay.hasStreamedFrom(leader) && !Streaming.isConfirmed(state, observed, id)
                : before.filter(last -> last instanceof Follow told
                                && told.epoch().equals(follow.epoch())
                                && told.relay().isEmpty())
                        .isPresent();
        return isDirect ? follow.streamingFromPrimary() : next;
    }

    /** The standby from which {@code id} is cloned instead of the primary. */
    public static Optional<InstanceState> cloneSourceFor(ClusterState state, InstanceId id) {
        return state.instances().values().stream()
                .filter(other -> other.spec().patroni().clonefrom())
                .filter(other -> !other.id().equals(id) && !state.isLedBy(other.id()))
                .filter(CascadingReplication::isUsable)
                .findFirst();
    }

    private static boolean isUsable(InstanceState instance) {
        return instance.membership() == Membership.JOINED
                && instance.spec().delay().isEmpty()
                && !instance.hostOrNone().phase().isOutOfService()
                && !isLeaving(instance);
    }

    private static boolean isLeaving(InstanceState instance) {
        return instance.task().filter(task -> task.kind().removes()).isPresent();
    }
}
