package io.matriarch.simulator.sla;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.history.FaultLog;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OutagesTest {

    private static final InstanceId A = new InstanceId(new ClusterName("x"), 1);
    private static final InstanceId B = new InstanceId(new ClusterName("x"), 2);
    private static final OperationId OPERATION = new OperationId("op");
    private static final Instant AT = VirtualTime.START;

    private final FaultLog troubles = new FaultLog();
    private final Outages outages = new Outages(troubles);

    private OutagesTest at(long millis, TraceEvent traceEvent) {
        troubles.on(millis * 1_000_000, traceEvent);
        outages.on(millis * 1_000_000, traceEvent);
        return this;
    }

    private OutagesTest acknowledged(long millis, InstanceId by) {
        return at(millis, new TraceEvent.WriteAcknowledged(1, by, new Timeline(1), new Lsn(1), millis * 1_000_000));
    }

    private OutagesTest writable(long millis, InstanceId instance) {
        return at(millis, new TraceEvent.BecameWritable(instance, new Timeline(1), new Timeline(1), new Lsn(1)));
    }

    private OutagesTest ceased(long millis, InstanceId instance) {
        return at(millis, new TraceEvent.CeasedToBeWritable(instance, "it stopped"));
    }

    private OutagesTest persisted(long millis, ClusterEvent event) {
        return at(millis, new TraceEvent.EventPersisted("x", 1, "w", event));
    }

    private OutagesTest faulty(long millis, Fault fault, InstanceId on) {
        return at(millis, new TraceEvent.FaultBegan(new PlannedFault(Duration.ZERO, Duration.ZERO, fault), on.value()));
    }

    private static void assertParts(Outage outage, long detect, long fence, long promote, long route) {
        assertThat(List.of(outage.detect(), outage.fence(), outage.promote(), outage.route()))
                .extracting(Duration::toMillis)
                .containsExactly(detect, fence, promote, route);
        assertThat(outage.total().toMillis()).isEqualTo(detect + fence + promote + route);
    }

    @Test
    void noBoundAppliesWhileALeaderMayAcknowledgeAlone() {
        var first = StandbySet.of(List.of(B));
        var begun = StandbyRecord.succeeding(Optional.empty(), new Epoch(1), first);
        at(0, new TraceEvent.Built())
                .at(50, new TraceEvent.StandbysRecorded(begun, 1))
                .acknowledged(100, A)
                .acknowledged(1_000, A)
                .at(1_100, new TraceEvent.StandbysRecorded(begun.completed(), 2))
                .acknowledged(1_200, A)
                .acknowledged(2_000, A);
        assertThat(outages.all())
                .extracting(Outage::excluded)
                .containsExactly(Optional.of(RtoExclusion.NO_SYNCHRONOUS_STANDBY.reason()), Optional.empty());
    }

    @Test
    void splitsARestartInPlace() {
        at(0, new TraceEvent.Built())
                .acknowledged(100, A)
                .faulty(150, new Fault.PostmasterKilled(Target.LEADER), A)
                .ceased(150, A)
                .persisted(200, new LeaderRestartOrdered(OPERATION, new Epoch(1), A, List.of(), List.of(), "", AT))
                .at(300, new TraceEvent.WorkBegun(A, new ServerWork.StartPrimary(), new Epoch(1)))
                .writable(800, A)
                .acknowledged(850, A);
        assertThat(outages.all()).singleElement().satisfies(outage -> {
            assertParts(outage, 100, 100, 500, 50);
            assertThat(outage.cause()).isEqualTo("postmaster-killed");
        });
    }

    @Test
    void splitsASwitchoverThatBeganWhileWritesGotThrough() {
        switchOver();
        assertThat(outages.all()).singleElement().satisfies(outage -> assertParts(outage, 0, 200, 50, 100));
    }

    private void switchOver() {
        at(0, new TraceEvent.Built())
                .persisted(50, new SwitchoverStarted(OPERATION, new Epoch(2), A, B, List.of(), AT))
                .acknowledged(100, A)
                .ceased(150, A)
                .at(300, new TraceEvent.KeyTaken(B.value(), new Epoch(2), 1))
                .writable(350, B)
                .persisted(360, new SwitchoverCompleted(OPERATION, new Epoch(2), B, new Timeline(2), List.of(), AT))
                .acknowledged(450, B);
    }

    @Test
    void forgetsASwitchoverThatIsOver() {
        switchOver();
        acknowledged(500, B)
                .ceased(550, B)
                .persisted(700, new LeaderRestartOrdered(OPERATION, new Epoch(2), B, List.of(), List.of(), "", AT))
                .writable(900, B)
                .acknowledged(1000, B);
        assertThat(outages.all()).last().satisfies(outage -> assertParts(outage, 200, 200, 0, 100));
    }

    @Test
    void countsAsRoutingWhatHappenedOnlyBetweenClientsAndServer() {
        at(0, new TraceEvent.Built())
                .acknowledged(100, A)
                .faulty(110, new Fault.CutFromClients(Target.LEADER), A)
                .acknowledged(900, A);
        assertThat(outages.all()).singleElement().satisfies(outage -> {
            assertParts(outage, 0, 0, 0, 800);
            assertThat(outage.excluded()).isPresent();
        });
    }

    @Test
    void countsNoShortPause() {
        at(0, new TraceEvent.Built()).acknowledged(100, A).acknowledged(290, A);
        assertThat(outages.all()).isEmpty();
    }

    @Test
    void countsNothingBeforeTheClusterIsWhole() {
        acknowledged(100, A).acknowledged(900, A);
        assertThat(outages.all()).isEmpty();
    }

    private OutagesTest suspected(long millis) {
        return persisted(millis, new LeaderSuspected(new Epoch(1), A, AT, List.of(), AT));
    }

    private OutagesTest takesOver(long millis) {
        return persisted(
                        millis,
                        new FailoverStarted(
                                OPERATION,
                                new Epoch(2),
                                Optional.of(A),
                                B,
                                "",
                                AT,
                                AT,
                                List.of(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                AT))
                .at(millis + 10, new TraceEvent.KeyTaken(B.value(), new Epoch(2), 1))
                .writable(millis + 50, B)
                .acknowledged(millis + 70, B);
    }

    @Test
    void doesNotCountTheWaitForALeaseAsDetection() {
        at(0, new TraceEvent.Built())
                .acknowledged(100, A)
                .ceased(150, A)
                .suspected(2_100)
                .takesOver(10_100);
        assertThat(outages.all()).singleElement().satisfies(outage -> assertParts(outage, 2_000, 8_010, 40, 20));
    }

    @Test
    void hasNothingToDetectOfALeaderThatIsSuspectedAlready() {
        at(0, new TraceEvent.Built())
                .suspected(50)
                .acknowledged(100, A)
                .ceased(150, A)
                .takesOver(2_100);
        assertThat(outages.all()).singleElement().satisfies(outage -> assertParts(outage, 0, 2_010, 40, 20));
    }

    @Test
    void countsAFailoverHoweverShort() {
        at(0, new TraceEvent.Built())
                .acknowledged(100, A)
                .ceased(110, A)
                .suspected(120)
                .takesOver(140);
        assertThat(outages.all()).singleElement().satisfies(outage -> assertParts(outage, 20, 30, 40, 20));
    }

    @Test
    void doesNotBlameRoutingForALeaderThatHungAndCameBack() {
        var hang = new PlannedFault(Duration.ZERO, Duration.ofSeconds(8), new Fault.PostmasterHung(Target.LEADER));
        at(0, new TraceEvent.Built())
                .acknowledged(100, A)
                .at(100, new TraceEvent.FaultBegan(hang, A.value()))
                .suspected(1_100)
                .at(8_100, new TraceEvent.FaultEnded(hang, A.value()))
                .acknowledged(8_200, A);
        assertThat(outages.all()).singleElement().satisfies(outage -> assertParts(outage, 1_000, 7_000, 0, 100));
    }

    @Test
    void countsOnceWhereItIsSeenLateThatAServerIsWritable() {
        at(0, new TraceEvent.Built())
                .acknowledged(100, A)
                .acknowledged(900, B)
                .writable(905, B)
                .acknowledged(910, B);
        assertThat(outages.all()).hasSize(1);
    }

    @Test
    void anUpgradeExcusesOnlyTheOutageInWhichItStopsTheCluster() {
        at(0, new TraceEvent.Built())
                .persisted(50, upgrade(UpgradePhase.REHEARSING))
                .acknowledged(100, A)
                .acknowledged(1_000, A)
                .persisted(1_050, upgrade(UpgradePhase.STOPPING))
                .persisted(1_900, upgrade(UpgradePhase.ANALYZING))
                .acknowledged(2_000, A)
                .acknowledged(3_000, A);

        assertThat(outages.all())
                .extracting(Outage::excluded)
                .containsExactly(Optional.empty(), Optional.of(RtoExclusion.IN_OPERATION.reason()), Optional.empty());
    }

    @Test
    void aRemovalExcusesNoOutageOfTheNextCluster() {
        at(0, new TraceEvent.Built())
                .persisted(50, new ClusterRemovalStarted(OPERATION, false, AT))
                .acknowledged(100, A)
                .persisted(900, new ClusterRegistered(A.cluster(), ClusterSettings.defaults(), AT))
                .acknowledged(1_000, A)
                .acknowledged(2_000, A);

        assertThat(outages.all())
                .extracting(Outage::excluded)
                .containsExactly(Optional.of(RtoExclusion.IN_OPERATION.reason()), Optional.empty());
    }

    private static MajorUpgradeAdvanced upgrade(UpgradePhase phase) {
        return new MajorUpgradeAdvanced(
                OPERATION,
                phase,
                new Epoch(1),
                new TreeSet<>(),
                new TreeMap<>(),
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                AT,
                Optional.empty());
    }
}
