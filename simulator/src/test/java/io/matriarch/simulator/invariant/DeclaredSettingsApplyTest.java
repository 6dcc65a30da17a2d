package io.matriarch.simulator.invariant;

import static io.matriarch.simulator.invariant.HistoryBuilder.A;
import static io.matriarch.simulator.invariant.HistoryBuilder.B;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.TraceEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DeclaredSettingsApplyTest {

    private static final Bounds LOSES_NOTHING = Bounds.DEFAULT.withOtherDurability();

    private static HistoryBuilder declared(Bounds bounds) {
        return HistoryBuilder.ofAWholeCluster().happens(new TraceEvent.BoundsDeclared(bounds));
    }

    private static ClusterReconfigured settings(int rtoSeconds, long rpoBytes) {
        return new ClusterReconfigured(
                ClusterSettings.defaults().withRtoAndRpo(Duration.ofSeconds(rtoSeconds), rpoBytes), Instant.EPOCH);
    }

    private static ToAgent keepsItsLeaseFor(int seconds) {
        return new ToAgent.Configure(new AgentConfig(
                A,
                new NodeAddress("10.0.0.1"),
                "/var/lib/matriarch",
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(seconds), Duration.ofSeconds(1), Duration.ofSeconds(2)),
                ClusterSettings.defaults(),
                List.of(),
                new Secret("a"),
                new Secret("b"),
                new TreeMap<>()));
    }

    @Test
    void noticesThatAClusterMayLoseWhatNobodyDeclared() {
        declared(LOSES_NOTHING)
                .persists(settings(30, 1))
                .violates(Invariant.LOSS_WITHIN_RPO, "rpoBytes=0", "the journal was given", "rpoBytes=1");
    }

    @Test
    void noticesThatAnOutageMayLastLonger() {
        declared(Bounds.DEFAULT).persists(settings(31, 1_048_576)).violates(Invariant.LOSS_WITHIN_RPO, "PT31S");
    }

    @Test
    void isContentWithWhatWasDeclared() {
        declared(Bounds.DEFAULT)
                .happens(new TraceEvent.BoundsDeclared(LOSES_NOTHING))
                .persists(settings(30, 0))
                .violatesNothing();
    }

    @Test
    void noticesALeaderThatWaitsForNobody() {
        declared(LOSES_NOTHING)
                .tells(
                        A,
                        new ToAgent.Assign(new Assignment.Lead(
                                new Epoch(1), false, Optional.empty(), Optional.empty(), Optional.empty())))
                .violates(Invariant.LOSS_WITHIN_RPO, "pg-test-1 was assigned the wrong durability mode: Lead");
    }

    @Test
    void noticesAStandbyThatDoesNotKnowThatItCounts() {
        declared(LOSES_NOTHING)
                .tells(B, new ToAgent.Assign(HistoryBuilder.follow(1, true)))
                .violates(Invariant.LOSS_WITHIN_RPO, "pg-test-2 was assigned the wrong durability mode: Follow");
    }

    @Test
    void noticesThatWritesWaitForOneThatIsTaggedOtherwise() {
        var counted =
                new TraceEvent.StandbysRecorded(StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(B))), 20);
        HistoryBuilder.inQuorumMode().happens(counted).keeps(Invariant.OUTAGE_WITHIN_RTO);
        HistoryBuilder.inQuorumMode()
                .tags(B, false, true, 1)
                .happens(counted)
                .violates(Invariant.OUTAGE_WITHIN_RTO, "commits wait for pg-test-2");
    }

    @Test
    void noticesALeaseThatDoesNotFollow() {
        declared(Bounds.DEFAULT).tells(A, keepsItsLeaseFor(10)).violatesNothing();
        declared(Bounds.DEFAULT)
                .tells(A, keepsItsLeaseFor(20))
                .violates(Invariant.OUTAGE_WITHIN_RTO, "pg-test-1 was given the wrong lease timings", "PT20S");
    }
}
