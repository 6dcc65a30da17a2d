package io.matriarch.agent.state;

import io.matriarch.etcd.lease.LeaderLease.Acquisition;
import io.matriarch.etcd.lease.LeaderLease.Recording;
import io.matriarch.etcd.lease.LeaderLease.Release;
import io.matriarch.etcd.lease.LeaderLease.Renewal;

/** The result of a {@link LeaseCall}. */
public sealed interface LeaseAnswer {

    /** Of {@link LeaseCall.Acquire}. */
    record Acquired(Acquisition acquisition) implements LeaseAnswer {}

    /** Of {@link LeaseCall.Resume}, {@link LeaseCall.Renew} and {@link LeaseCall.Affirm}. */
    record Renewed(Renewal renewal) implements LeaseAnswer {}

    /** Of {@link LeaseCall.RecordStandbys}. */
    record Recorded(Recording recording) implements LeaseAnswer {}

    /** Of {@link LeaseCall.RecordLag}; unless {@code confirmed}, either value may be on record. */
    record LagRecorded(boolean confirmed) implements LeaseAnswer {}

    /** Of {@link LeaseCall.Release}. */
    record Released(Release release) implements LeaseAnswer {}
}
