package io.matriarch.core.observation;

import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.util.Optional;

/** Whether a standby is as it was declared: streaming, delayed, or in archive recovery. */
public final class StandbyCondition {

    private StandbyCondition() {}

    /**
     * Whether a standby streams, or is not expected to. A delayed one may first have to replay its WAL, with its delay,
     * so it is waited for only until it has streamed once.
     */
    public static boolean isAsDeclared(ClusterState state, Observations observed, InstanceState instance) {
        return Streaming.isConfirmed(state, observed, instance.id())
                || isReplayingDelayed(state, observed, instance)
                || isInArchiveRecovery(state, observed, instance);
    }

    /** Whether it is tagged nostream and runs as a standby of the current primary, with no obstacle. */
    public static boolean isInArchiveRecovery(ClusterState state, Observations observed, InstanceState instance) {
        if (!instance.spec().patroni().nostream()) {
            return false;
        }
        var node = observed.node(instance.id());
        return node.isRunningStandby()
                && node.currentReport()
                        .filter(report -> report.obstacle().isEmpty()
                                && report.postgres().system().equals(state.system())
                                && state.leader()
                                        .filter(leader -> !report.accepted().isBefore(leader.epoch()))
                                        .isPresent())
                        .isPresent();
    }

    /** Its own replay delay, or that of its standby cluster. */
    public static Optional<Duration> delay(ClusterState state, InstanceState instance) {
        return instance.spec().delay().or(() -> state.upstream().flatMap(UpstreamSpec::delay));
    }

    /** Whether it is delayed, has streamed before, and runs without streaming. */
    public static boolean isReplayingDelayed(ClusterState state, Observations observed, InstanceState instance) {
        var node = observed.node(instance.id());
        return delay(state, instance).isPresent()
                && instance.membership() == Membership.JOINED
                && node.isAttached()
                && node.isRunningStandby()
                && !Streaming.isConfirmed(state, observed, instance.id());
    }
}
