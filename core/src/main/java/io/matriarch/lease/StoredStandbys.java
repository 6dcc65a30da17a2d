package io.matriarch.lease;

import io.matriarch.protocol.cluster.StandbyRecord;

/**
 * The synchronous set as etcd stores it.
 *
 * @param revision the etcd revision at which it was written; the same revision means the same record
 */
public record StoredStandbys(StandbyRecord record, long revision) {}
