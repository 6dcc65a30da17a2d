package io.matriarch.agent.process;

import io.matriarch.agent.state.LeaseAnswer;
import io.matriarch.agent.state.LeaseCall;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.protocol.etcd.LeaseTimings;
import java.time.Duration;

/** Makes the calls to etcd, with timeouts that let several renewals fit into one lease. */
public final class LeaseCaller {

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(400);
    private static final Duration MAX_TIMEOUT = Duration.ofSeconds(2);

    private final LeaderLease lease;

    LeaseCaller(LeaderLease lease) {
        this.lease = lease;
    }

    /** Makes the call, in the calling thread. */
    LeaseAnswer call(LeaseCall call, LeaseTimings timings) {
        var timeout = timeout(call, timings);
        return switch (call) {
            case LeaseCall.Acquire(var epoch, var claim) ->
                new LeaseAnswer.Acquired(lease.acquire(epoch, claim, timings.ttl(), timeout));
            case LeaseCall.RecordStandbys(var handle, var next, var seen) ->
                new LeaseAnswer.Recorded(lease.recordStandbys(handle, next, seen, timeout));
            case LeaseCall.RecordLag(var handle, var ahead) ->
                new LeaseAnswer.LagRecorded(lease.recordLag(handle, ahead, timeout));
            case LeaseCall.Resume(var handle) -> new LeaseAnswer.Renewed(lease.resume(handle, timeout));
            case LeaseCall.Renew(var handle) -> new LeaseAnswer.Renewed(lease.renew(handle, timeout));
            case LeaseCall.Affirm(var handle) -> new LeaseAnswer.Renewed(lease.affirm(handle, timeout));
            case LeaseCall.Release(var handle) -> new LeaseAnswer.Released(lease.release(handle, timeout));
        };
    }

    /**
     * The timeout of that call. Calls by which a primary keeps its role get twice the usual time, so that a slow etcd
     * does not demote it.
     */
    public static Duration timeout(LeaseCall call, LeaseTimings timings) {
        var changesRole = call instanceof LeaseCall.Acquire || call instanceof LeaseCall.Release;
        return timeout(timings).multipliedBy(changesRole ? 1 : 2);
    }

    /** The usual time for one call. */
    public static Duration timeout(LeaseTimings timings) {
        var timeout = timings.renewEvery();
        return timeout.compareTo(MIN_TIMEOUT) < 0
                ? MIN_TIMEOUT
                : timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout;
    }
}
