package io.matriarch.core.observation;

import io.matriarch.protocol.leadership.StandbyRecord;

/**
 * The synchronous set as etcd stores it.
 *
 * @param revision the etcd revision at which it was written; the same revision means the same record
 */
public record StoredStandbys(StandbyRecord record, long revision) {}
