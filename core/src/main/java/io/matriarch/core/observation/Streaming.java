package io.matriarch.core.observation;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Instant;
import java.util.Optional;

/**
 * Whether a standby really streams. A standby that runs with lag 0 may never have streamed, so both sides have to say
 * so: its WAL receiver streams on the primary's timeline, and the primary lists it as streaming, which PostgreSQL does
 * only once it has caught up.
 */
public final class Streaming {

    private Streaming() {}

    /** Whether {@code instance} streams from the primary and the primary confirms it, by the last reports. */
    public static boolean isConfirmed(ClusterState state, Observations observed, InstanceId instance) {
        if (state.leader().isEmpty() || state.isLedBy(instance)) {
            return false;
        }
        var leader = observed.node(state.leader().get().instance());
        return isConfirmed(state, leader, instance, observed.node(instance))
                || CascadingReplication.upstreamOf(state, instance)
                        .filter(relay ->
                                isCascaded(state, leader, observed.node(relay.id()), instance, observed.node(instance)))
                        .isPresent();
    }

    /** The same, by a recent report of {@code instance}. The last one of a host that has just been lost still says that it streams. */
    public static boolean isConfirmedNow(ClusterState state, Observations observed, InstanceId instance, Instant now) {
        var recently = now.minus(Timings.of(state.settings()).silence().multipliedBy(2));
        return isConfirmed(state, observed, instance) && observed.node(instance).reportedAfter(recently);
    }

    /** For a cascading standby: its upstream receives WAL on the primary's timeline, and confirms it. */
    private static boolean isCascaded(
            ClusterState state, NodeView leader, NodeView relay, InstanceId instance, NodeView standby) {
        var timeline = leader.postgres().flatMap(PostgresReport::timeline);
        return receives(relay, timeline)
                && receives(standby, timeline)
                && relay.postgres().stream()
                        .flatMap(server -> server.standbys().stream())
                        .anyMatch(link -> streamsAs(state, link, instance));
    }

    /** Whether {@code instance}, known as {@code standby}, streams from {@code leader} and that confirms it. */
    static boolean isConfirmed(ClusterState state, NodeView leader, InstanceId instance, NodeView standby) {
        return isListed(state, leader, instance)
                && receives(standby, leader.postgres().flatMap(PostgresReport::timeline));
    }

    /**
     * In quorum mode only the application name of the current epoch counts. In async mode any name of the instance
     * does.
     */
    private static boolean streamsAs(ClusterState state, PostgresReport.StandbyLink link, InstanceId instance) {
        var name = link.applicationName();
        return link.state().equals("streaming")
                && StandbyName.isOf(instance, name)
                && (!state.isQuorum()
                        || name.equals(StandbyName.of(instance, state.leader().map(Leadership::epoch))));
    }

    private static boolean receives(NodeView node, Optional<Timeline> leaders) {
        if (leaders.isEmpty() || !node.isAttached() || !node.isRunningStandby()) {
            return false;
        }
        var server = node.postgres();
        return server.isPresent()
                && server.get().timeline().equals(leaders)
                && server.get().upstream().isPresent()
                && server.get().upstream().get().streaming();
    }

    public static boolean isListed(ClusterState state, NodeView leader, InstanceId instance) {
        var server = leader.postgres();
        if (!leader.isAttached() || server.isEmpty()) {
            return false;
        }
        if (!(state.isStandby() ? leader.isRunningStandby() : server.get().isWritable())) {
            return false;
        }
        for (var link : server.get().standbys()) {
            if (streamsAs(state, link, instance)) {
                return true;
            }
        }
        return false;
    }
}
