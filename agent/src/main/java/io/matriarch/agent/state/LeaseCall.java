package io.matriarch.agent.state;

import io.matriarch.etcd.lease.LeaderLease.Claim;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.leadership.StandbyRecord;

/** A call to etcd about the leader key. */
public sealed interface LeaseCall {

    /** Acquire the key for that epoch, with the synchronous standby set in quorum mode. */
    record Acquire(Epoch epoch, Claim claim) implements LeaseCall {}

    /** Record another synchronous standby set, if the record still has that revision. */
    record RecordStandbys(LeaseHandle lease, StandbyRecord next, long seenRevision) implements LeaseCall {}

    /** Record whether the standbys may lag by more than {@code pg_rpo}. */
    record RecordLag(LeaseHandle lease, boolean ahead) implements LeaseCall {}

    /** Check and renew the previous agent's lease. */
    record Resume(LeaseHandle lease) implements LeaseCall {}

    /** One renewal. */
    record Renew(LeaseHandle lease) implements LeaseCall {}

    /** A renewal that also records in etcd that this primary goes on. */
    record Affirm(LeaseHandle lease) implements LeaseCall {}

    /** Release the key. */
    record Release(LeaseHandle lease) implements LeaseCall {}
}
