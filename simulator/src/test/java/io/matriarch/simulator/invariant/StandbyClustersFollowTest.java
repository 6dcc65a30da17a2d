package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;
import static io.matriarch.simulator.invariant.HistoryBuilder.C;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.TraceEvent.Built;
import io.matriarch.simulator.history.TraceEvent.CommandAnswered;
import io.matriarch.simulator.history.TraceEvent.CommandGiven;
import io.matriarch.simulator.history.TraceEvent.JournalRead;
import io.matriarch.simulator.history.TraceEvent.StreamingEnded;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StandbyClustersFollowTest {

    private static final UpstreamSpec SERVER = new UpstreamSpec(new NodeAddress("10.9.9.9"), 5432);
    private static final InstanceId OUTSIDE = InstanceId.parse("pg-elsewhere-1");
    private static final ClusterSettings INDEPENDENT = ClusterSettings.defaults();
    private static final ClusterSettings STANDBY =
            INDEPENDENT.withInterior(INDEPENDENT.databaseSettings().from(SERVER));

    private static final List<InstanceSpec> INSTANCES = List.of(
            new InstanceSpec(A, new NodeAddress("10.0.0.1"), DeclaredRole.PRIMARY),
            new InstanceSpec(B, new NodeAddress("10.0.0.2"), DeclaredRole.REPLICA),
            new InstanceSpec(C, new NodeAddress("10.0.0.3"), DeclaredRole.REPLICA));

    /** A leads and streams from outside, the others from it, at ten seconds. */
    private static HistoryBuilder aStandbyCluster() {
        var story = HistoryBuilder.begin().at(1).happens(new JournalRead(HistoryBuilder.ORCHESTRATOR));
        declared(story, STANDBY).persists(new ClusterRegistered(HistoryBuilder.CLUSTER, STANDBY, story.now()));
        INSTANCES.forEach(instance -> story.persists(new InstanceAdded(instance, story.now())));
        story.persists(new BootstrapStarted(story.operation(), new Epoch(1), A, story.now()))
                .pledges(A, 1)
                .takesKey(A, 1)
                .streams(A, OUTSIDE)
                .persists(new BootstrapCompleted(
                        story.operation(),
                        new Epoch(1),
                        A,
                        new SystemIdentifier("7"),
                        new Timeline(1),
                        story.now(),
                        Optional.empty()));
        for (var id : List.of(B, C)) {
            story.streams(id, A)
                    .persists(new InstanceJoined(
                            id, new Timeline(1), "streams", Optional.empty(), Optional.empty(), story.now()));
        }
        return story.happens(new Built()).at(10);
    }

    private static HistoryBuilder declared(HistoryBuilder story, ClusterSettings settings) {
        var command = new ClusterCommand.Apply(new ClusterSpec(HistoryBuilder.CLUSTER, settings, INSTANCES));
        return story.happens(new CommandGiven(command)).happens(new CommandAnswered(command, true, "accepted"));
    }

    private static HistoryBuilder promoted(HistoryBuilder story) {
        return story.persists(
                new PromotionStarted(story.operation(), new Epoch(2), A, SERVER, "is declared so", story.now()));
    }

    private static FakeFinalState truth(HistoryBuilder story) {
        var truth = FakeFinalState.led(A, story.journal());
        truth.writable.clear();
        truth.upstreams.put(A, OUTSIDE);
        return truth;
    }

    @Test
    void isContentWithAClusterThatFollows() {
        var story = aStandbyCluster().at(60).heals().at(119);
        story.end(truth(story)).violatesNothing();
    }

    @Test
    void noticesAServerThatAcceptsWritesBeforeItIsPromoted() {
        aStandbyCluster()
                .becomesWritable(A, 2, 1, 100)
                .violates(Invariant.WRITABLE_ONLY_UNDER_AUTHORITY, "pg-test-1 accepts writes in a standby cluster");
        promoted(declared(aStandbyCluster(), INDEPENDENT))
                .takesKey(A, 2)
                .becomesWritable(A, 2, 1, 100)
                .keeps(Invariant.WRITABLE_ONLY_UNDER_AUTHORITY);
    }

    @Test
    void noticesAPromotionThatNobodyWants() {
        promoted(aStandbyCluster()).violates(Invariant.WRITABLE_ONLY_UNDER_AUTHORITY, "declared as a standby cluster");
    }

    @Test
    void noticesALeaderThatFollowsNobodyForLong() {
        lostItsUpstream().at(42).happens(new Built()).violates(Invariant.NO_OPERATION_STUCK, "pg-test-2 is eligible");
        lostItsUpstream().at(20).streams(A, OUTSIDE).at(42).happens(new Built()).keeps(Invariant.NO_OPERATION_STUCK);
    }

    private static HistoryBuilder lostItsUpstream() {
        return aStandbyCluster()
                .begins(new Fault.HostCrashed(Target.LEADER), A)
                .happens(new StreamingEnded(A, "the machine is gone"));
    }

    @Test
    void noticesAStandbyClusterThatDoesNotConverge() {
        var story = aStandbyCluster().at(60).heals().at(119);
        var truth = truth(story);
        truth.upstreams.put(A, B);
        story.end(truth)
                .violates(Invariant.CONVERGES_AFTER_HEALING, "standby leader pg-test-1 streams from", "pg-test-2");

        var other = aStandbyCluster().at(60).heals().at(119);
        var writing = truth(other);
        writing.writable.add(B);
        other.end(writing).violates(Invariant.CONVERGES_AFTER_HEALING, "the writable instances are [pg-test-2]");
    }
}
