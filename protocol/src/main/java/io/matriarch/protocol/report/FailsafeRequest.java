package io.matriarch.protocol.report;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;

/**
 * A failsafe request. A primary in async mode that cannot renew its lease asks every other member not to acquire the
 * leader key for a while. Once all have acknowledged, none can be promoted until then, so the primary may continue.
 *
 * @param epoch the primary's
 * @param token a random number that changes with each withdrawal and each start of the agent; an acknowledgement with
 *     another token does not count
 * @param askedNanos when the primary asked, by its own monotonic clock; its write deadline counts from then
 * @param gives for how long the primary may then accept writes
 * @param binds for how long after receiving it a member does not acquire the leader key; longer than {@code gives},
 *     because its clock may run faster
 * @param withdrawn whether the primary has stopped relying on the requests with this token, which frees the members
 */
public record FailsafeRequest(
        InstanceId leader,
        Epoch epoch,
        long token,
        long askedNanos,
        Duration gives,
        Duration binds,
        boolean withdrawn) {

    public FailsafeRequest withdraw() {
        return new FailsafeRequest(leader, epoch, token, askedNanos, gives, binds, true);
    }

    /** Whether both belong to one series of requests. */
    public boolean isSameSeries(FailsafeRequest other) {
        return token == other.token && leader.equals(other.leader) && epoch.equals(other.epoch);
    }
}
