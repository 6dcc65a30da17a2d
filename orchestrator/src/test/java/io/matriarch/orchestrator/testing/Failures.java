package io.matriarch.orchestrator.testing;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aQuorumCluster;

import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.explain.IncidentLog;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.wal.QuarantinedWal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Incidents of {@link Scene}'s cluster, as the production policy records them. */
public final class Failures {

    private Failures() {}

    /** The primary's host is lost with WAL up to 0/3020000, and 10 s later its lease has expired and the standbys have reported. */
    public static Scene hostLost(Scene scene, String second, String third) {
        return scene.primaryAt(1, "0/3020000")
                .hostVanishes(1)
                .after(Duration.ofSeconds(2))
                .react()
                .after(Duration.ofSeconds(3))
                .react()
                .after(Duration.ofSeconds(5))
                .leaseRunsOut()
                .after(Duration.ofMillis(10))
                .cutOffStandbyAt(2, second)
                .cutOffStandbyAt(3, third)
                .after(Duration.ofMillis(10))
                .react();
    }

    /** A complete async failover to pg-test-2, which lacks 96 kB; pg-test-3 lacks 128 kB. */
    public static Scene failover() {
        return promoted(hostLost(aCluster(), "0/3008000", "0/3000000"));
    }

    /** A crash in quorum mode, after which pg-test-2 has replaced the primary. */
    public static Scene quorumFailover() {
        return promoted(aQuorumCluster()
                .postgresCrashes(1, "0/3000200")
                .react()
                .after(Duration.ofMillis(50))
                .detachedAt(3, "0/3000000")
                .detachedAt(2, "0/3000100")
                .react());
    }

    /** pg-test-2 does as it was told. */
    public static Scene promoted(Scene scene) {
        return scene.after(Duration.ofMillis(200))
                .leaderKeyHeldBy(2)
                .primaryAt(2, "0/3008000")
                .onTimeline(2, 2)
                .react();
    }

    /** pg-test-1 is back after a rewind that discarded 12 transactions, the last of them 112 kB after the divergence. */
    public static InstanceJoined rejoined(Instant at, String directory) {
        var first = new QuarantinedWal.Commit(741, Lsn.parse("0/3008100"), at.minusSeconds(60));
        var last = new QuarantinedWal.Commit(752, Lsn.parse("0/3024000"), at.minusSeconds(59));
        var contents = new QuarantinedWal.Contents(
                Lsn.parse("0/3008000"), Lsn.parse("0/4000000"), 12, List.of(first), Optional.of(last));
        var wal = new QuarantinedWal(directory, new Timeline(1), at, Optional.of(contents));
        return new InstanceJoined(
                Scene.instance(1), new Timeline(2), "streams", Optional.of(wal), Optional.empty(), at);
    }

    /** The whole journal of a scene that began with {@link Scene#aCluster}. */
    public static List<ClusterEvent> journal(Scene scene) {
        var events = new ArrayList<>(Scene.historyOfAHealthyCluster());
        events.add(new ClusterReconfigured(
                scene.state().settings(), events.getLast().at()));
        events.addAll(scene.recorded());
        return events;
    }

    public static IncidentLog log(List<ClusterEvent> journal) {
        var log = new IncidentLog(Scene.CLUSTER);
        journal.forEach(event -> log.add(new EventLog.Entry(log.sequence() + 1, event)));
        return log;
    }
}
