package io.matriarch.cluster.internal.common;

import io.matriarch.cluster.Streaming;
import io.matriarch.failover.Observations;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.Assignment.Follow;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.Membership;
import io.matriarch.protocol.id.InstanceId;
import java.util.Optional;

/**
 * What standbys take off the leader where they are declared to: others stream by way of them ({@code replicatefrom}), or are copied from
 * them ({@code clonefrom}). Only while they have joined and no change of leader is under way: otherwise everybody turns to the leader
 * itself, and nobody is left behind for want of another.
 */
public final class Relays {

    private Relays() {}

    public static Optional<InstanceState> of(ClusterState state, InstanceId id) {
        if (state.change().isPresent()) {
            return Optional.empty();
        }
        return state.instance(id)
                .filter(instance -> instance.membership() == Membership.JOINED && !isLeaving(instance))
                .flatMap(instance -> instance.spec().patroni().replicatefrom())
                .filter(relay -> !relay.equals(id) && !state.isLedBy(relay) && !state.isLedBy(id))
                .flatMap(state::instance)
                .filter(Relays::isOfUse);
    }

    /**
     * Who is to stream by way of another follows the leader itself until that one was seen to stream from it since it leads. It may have to be
     * replaced by a copy first, on a timeline of the same number that forked off elsewhere: PostgreSQL would write that over what the other has.
     *
     * @param before what the instance was told last: so it stays as long as the leader or that one is not heard
     */
    public static Assignment asSoonAsTheyFollow(
            ClusterState state, Assignment next, Optional<Assignment> before, Observations seen) {
        if (!(next instanceof Follow follow) || follow.relay().isEmpty() || state.isStandby()) {
            return next;
        }
        var leader = state.leader().orElseThrow();
        var id = follow.relay().get().instance();
        var relay = seen.node(id);
        var isHeard =
                relay.word().isPresent() && seen.node(leader.instance()).word().isPresent();
        var isDirect = isHeard
                ? !relay.hasStreamedFrom(leader) && !Streaming.isConfirmed(state, seen, id)
                : before.filter(last -> last instanceof Follow told
                                && told.epoch().equals(follow.epoch())
                                && told.relay().isEmpty())
                        .isPresent();
        return isDirect ? follow.directly() : next;
    }

    /** Whom {@code id} is copied from instead of the leader. */
    public static Optional<InstanceState> sourceFor(ClusterState state, InstanceId id) {
        return state.instances().values().stream()
                .filter(other -> other.spec().patroni().clonefrom())
                .filter(other -> !other.id().equals(id) && !state.isLedBy(other.id()))
                .filter(Relays::isOfUse)
                .findFirst();
    }

    private static boolean isOfUse(InstanceState instance) {
        return instance.membership() == Membership.JOINED
                && instance.spec().delay().isEmpty()
                && !instance.hostOrNone().phase().isOutOfService()
                && !isLeaving(instance);
    }

    private static boolean isLeaving(InstanceState instance) {
        return instance.task().filter(task -> task.kind().removes()).isPresent();
    }
}
