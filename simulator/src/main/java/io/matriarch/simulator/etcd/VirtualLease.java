package io.matriarch.simulator.etcd;

import io.matriarch.agent.process.LeaseCaller;
import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.etcd.lease.LeaderLease.Publication;
import io.matriarch.etcd.lease.LeaseProtocol;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.network.NetworkHost;
import java.time.Duration;
import java.util.function.Consumer;

/** One agent's calls of etcd: production's steps, carried out in virtual time. */
public final class VirtualLease {

    private static final Duration PUBLISH_TIMEOUT = Duration.ofSeconds(2);

    private final VirtualEtcd etcd;
    private final EtcdClient client;
    private final LeaseProtocol protocol;
    private boolean publishing;

    VirtualLease(VirtualEtcd etcd, NetworkHost from, InstanceId self, String namespace) {
        this.etcd = etcd;
        this.client = new EtcdClient(etcd, from);
        this.protocol = new LeaseProtocol(namespace, self);
    }

    /** Makes the call. {@code done} is called later, within the production timeout. */
    public void call(LeaseCall call, LeaseTimings timings, Consumer<LeaseAnswer> done) {
        var end = etcd.time.nowNanos() + LeaseCaller.timeout(call, timings).toNanos();
        switch (call) {
            case LeaseCall.RecordStandbys(var handle, var next, var seen) ->
                client.run(
                        protocol.recordStandbys(handle, next, seen),
                        end,
                        recording -> done.accept(new LeaseAnswer.Recorded(recording)));
            case LeaseCall.Acquire(var epoch, var claim) ->
                client.run(
                        protocol.acquire(epoch, claim, timings.ttl()),
                        end,
                        acquisition -> done.accept(new LeaseAnswer.Acquired(acquisition)));
            case LeaseCall.RecordLag(var handle, var ahead) ->
                client.run(
                        protocol.recordLag(handle, ahead),
                        end,
                        confirmed -> done.accept(new LeaseAnswer.LagRecorded(confirmed)));
            case LeaseCall.Resume(var handle) ->
                client.run(protocol.renew(handle), end, renewal -> done.accept(new LeaseAnswer.Renewed(renewal)));
            case LeaseCall.Renew(var handle) ->
                client.run(protocol.renew(handle), end, renewal -> done.accept(new LeaseAnswer.Renewed(renewal)));
            case LeaseCall.Affirm(var handle) ->
                client.run(protocol.affirm(handle), end, renewal -> done.accept(new LeaseAnswer.Renewed(renewal)));
            case LeaseCall.Release(var handle) ->
                client.run(protocol.release(handle), end, release -> done.accept(new LeaseAnswer.Released(release)));
        }
    }

    /**
     * Publishes the agent's status. {@code done} receives whether etcd stored it, and false at once if another
     * publication is in flight.
     */
    public void publish(Publication publication, Consumer<Boolean> done) {
        if (publishing) {
            done.accept(false);
            return;
        }
        publishing = true;
        client.run(protocol.publish(publication), etcd.time.nowNanos() + PUBLISH_TIMEOUT.toNanos(), taken -> {
            publishing = false;
            done.accept(taken);
        });
    }

    /** The agent has died: it sends nothing more, and receives no answer. */
    public void forget() {
        client.forget();
    }

    /** Suspends or resumes the agent's process and its calls. */
    public void freeze(boolean on) {
        client.freeze(on);
    }
}
