package io.matriarch.simulator.etcd;

import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.core.observation.LeaderWatch;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Claim;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.etcd.lease.LeaderLease.Release;
import io.matriarch.etcd.lease.LeaderLease.Renewal;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.calibration.GuessedCalibration;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An etcd, two agents and an orchestrator, for tests. */
final class EtcdWorld {

    static final LeaseTimings TIMINGS =
            new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(2));
    static final InstanceId FIRST = InstanceId.parse("pg-test-1");
    static final InstanceId SECOND = InstanceId.parse("pg-test-2");
    static final NetworkHost FIRST_PLACE = NetworkHost.of(FIRST);
    static final NetworkHost ORCHESTRATOR = NetworkHost.ofOrchestrator(1);

    final VirtualTime time = new VirtualTime();
    final Network network;
    final VirtualEtcd etcd;
    final VirtualLease first;
    final VirtualLease second;
    final List<TraceEvent> happened = new ArrayList<>();
    final List<LeaderKey> told = new ArrayList<>();

    EtcdWorld(long seed) {
        var randomSource = new RandomSource(seed);
        var history = new History(time, History.Precision.WORDS);
        history.listen((_, traceEvent) -> happened.add(traceEvent));
        network = new Network(
                time, randomSource.of("network"), GuessedCalibration.guessed().network());
        etcd = new VirtualEtcd(time, randomSource, GuessedCalibration.guessed(), network, history);
        first = etcd.lease(FIRST_PLACE, FIRST, "/pg/");
        second = etcd.lease(NetworkHost.of(SECOND), SECOND, "/pg/");
    }

    LeaderWatch.Subscription watch() {
        return etcd.watch(ORCHESTRATOR).watch(new ClusterName("pg-test"), "/pg/", List.of(), told::add);
    }

    void pass(Duration duration) {
        var end = time.nowNanos() + duration.toNanos();
        while (time.nextNanos() <= end) {
            time.advance();
        }
        time.skipTo(end);
    }

    void cutFromEtcd(NetworkHost place) {
        for (var member = 1; member <= VirtualEtcd.MEMBERS; member++) {
            cut(place, member);
        }
    }

    void cut(NetworkHost place, int member) {
        network.cut(place, NetworkHost.ofEtcd(member));
        network.cut(NetworkHost.ofEtcd(member), place);
    }

    /** An answer that may have come. */
    static final class Awaited {
        @Nullable
        LeaseAnswer answer;
    }

    Awaited send(VirtualLease lease, LeaseCall call) {
        var awaited = new Awaited();
        lease.call(call, TIMINGS, answer -> awaited.answer = answer);
        return awaited;
    }

    /** The answer, which comes within a keepalive's timeout. */
    LeaseAnswer call(VirtualLease lease, LeaseCall call) {
        var awaited = send(lease, call);
        var end = time.nowNanos() + Duration.ofSeconds(2).toNanos();
        while (awaited.answer == null && time.nextNanos() <= end) {
            time.advance();
        }
        if (awaited.answer == null) {
            throw new AssertionError("no answer to " + call);
        }
        return awaited.answer;
    }

    Acquisition acquire(VirtualLease lease, long epoch) {
        return ((LeaseAnswer.Acquired) call(lease, new LeaseCall.Acquire(new Epoch(epoch), Claim.PLAIN))).acquisition();
    }

    LeaseHandle taken(VirtualLease lease, long epoch) {
        return ((Acquisition.Taken) acquire(lease, epoch)).lease();
    }

    Renewal renew(VirtualLease lease, LeaseHandle handle) {
        return ((LeaseAnswer.Renewed) call(lease, new LeaseCall.Renew(handle))).renewal();
    }

    Release release(VirtualLease lease, LeaseHandle handle) {
        return ((LeaseAnswer.Released) call(lease, new LeaseCall.Release(handle))).release();
    }
}
