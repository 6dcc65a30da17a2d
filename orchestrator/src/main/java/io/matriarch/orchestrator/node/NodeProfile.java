package io.matriarch.orchestrator.node;

import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.PasswordRotation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a node has to know of its cluster. The connector adds the secrets, so that no actor ever holds one.
 *
 * @param members all instances of the cluster, this one included
 * @param former the system identifier of a former cluster of this name, whose data was deleted
 * @param paused whether automatic failover is paused
 * @param handsOff whether its agent is to start and reconfigure nothing
 * @param replacesUntil a configuration on the host that was issued up to then may be replaced, even if this journal has
 *     not issued it
 * @param rotation the step of the last password rotation
 * @param schedules present only where Patroni's clients may schedule operations, and so have to see them
 */
public record NodeProfile(
        InstanceId instance,
        NodeAddress address,
        ClusterSettings settings,
        List<Member> members,
        LeaseTimings lease,
        Optional<SystemIdentifier> former,
        boolean paused,
        boolean handsOff,
        Optional<Instant> replacesUntil,
        Optional<PasswordRotation.Step> rotation,
        Optional<List<Schedule>> schedules) {

    public NodeProfile {
        members = List.copyOf(members);
    }

    /** For a cluster without a predecessor, pause, adoption, rotation or schedules. */
    public NodeProfile(
            InstanceId instance,
            NodeAddress address,
            ClusterSettings settings,
            List<Member> members,
            LeaseTimings lease) {
        this(
                instance,
                address,
                settings,
                members,
                lease,
                Optional.empty(),
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /**
     * The login timeout for a fence: {@code usual}, but at most two thirds of the lease TTL. The failover has already
     * waited for the lease, and both have to fit into {@code pg_rto}.
     */
    public Duration fenceTimeout(Duration usual) {
        var most = lease.ttl().multipliedBy(2).dividedBy(3);
        return usual.compareTo(most) < 0 ? usual : most;
    }
}
