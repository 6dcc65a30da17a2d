package io.matriarch.simulator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.FailsafeRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ProvenDeadlineTest {

    private static final LeaseTimings TIMINGS =
            new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(2));
    private static final Epoch EPOCH = new Epoch(1);

    private final ProvenDeadline proof = new ProvenDeadline(new WatchdogDeadline.Disarmed(), false, false, 0);

    private static long second(double seconds) {
        return Math.round(seconds * 1e9);
    }

    private void hears(double atSeconds, Input input) {
        proof.onInput(input, TIMINGS, second(atSeconds));
    }

    private void takesTheKey(double sentSeconds) {
        var taken = new Acquisition.Taken(new LeaseHandle(7, EPOCH), Optional.empty());
        hears(sentSeconds + 1, new Input.LeaseAnswered(1, second(sentSeconds), new LeaseAnswer.Acquired(taken)));
    }

    private void reachesTo(double seconds, double nowSeconds) {
        assertThat(proof.exceededBy(second(seconds), EPOCH, second(nowSeconds))).isZero();
    }

    @Test
    void countsALeaseFromWhenItWasAskedFor() {
        takesTheKey(20);
        reachesTo(28, 21);
    }

    @Test
    void countsACanaryOnlyWhereStandbysHadToAcknowledgeIt() {
        takesTheKey(20);
        proof.awaitsStandbys(5, EPOCH);
        hears(23, new Input.HeartbeatEnded(4, second(22.5), new Outcome.Done()));
        reachesTo(28, 23);
        hears(23, new Input.HeartbeatEnded(5, second(22), new Outcome.Done()));
        reachesTo(30, 23);
    }

    @Test
    void countsAPromiseFromWhenItWasAskedForWhateverItSaysOfItself() {
        takesTheKey(20);
        var self = new InstanceId(new ClusterName("pg-test"), 1);
        var appeal =
                new FailsafeRequest(self, EPOCH, 3, second(25), Duration.ofSeconds(60), Duration.ofSeconds(90), false);
        hears(27, new Input.Received(1, new ToAgent.Confirm(appeal, List.of())));
        reachesTo(33, 27);
    }

    @Test
    void leavesNothingOfALeaseThatIsLost() {
        takesTheKey(20);
        hears(22, new Input.LeaseAnswered(2, second(21), new LeaseAnswer.Renewed(new Renewal.Lost("it is gone"))));
        reachesTo(22, 22);
    }

    @Test
    void leavesNothingOfWhatOthersHaveSaidToALeaderOfAnotherEpoch() {
        takesTheKey(20);
        proof.awaitsStandbys(5, EPOCH);
        hears(23, new Input.HeartbeatEnded(5, second(22), new Outcome.Done()));
        assertThat(proof.exceededBy(second(30), EPOCH.next(), second(23))).isEqualTo(second(2));
    }

    @Test
    void leavesNothingOfWhatOthersHaveSaidWhereAnotherHoldsTheKey() {
        takesTheKey(20);
        proof.awaitsStandbys(5, EPOCH);
        hears(23, new Input.HeartbeatEnded(5, second(22), new Outcome.Done()));
        hears(
                24,
                new Input.LeaseAnswered(2, second(23), new LeaseAnswer.Acquired(new Acquisition.HeldBy("pg-test-2"))));
        reachesTo(24, 24);
    }

    @Test
    void givesAServerThatNobodyWatchesLessWhereItsAgentHeldTheKey() {
        assertThat(new ProvenDeadline(new WatchdogDeadline.NoWatchdog(), true, false, 0)
                        .exceededBy(second(4), EPOCH, 0))
                .isEqualTo(second(3));
        assertThat(new ProvenDeadline(new WatchdogDeadline.NoWatchdog(), false, false, 0)
                        .exceededBy(second(4), EPOCH, 0))
                .isZero();
    }

    @Test
    void givesAServerThatIsFoundRunningNoMoreThanWhatWasLeft() {
        var found = new ProvenDeadline(new WatchdogDeadline.Armed(second(1.5)), true, false, 0);
        assertThat(found.exceededBy(second(1.5), EPOCH, 0)).isZero();
        assertThat(found.exceededBy(second(4), EPOCH, 0)).isEqualTo(second(2.5));
    }
}
