package io.matriarch.etcd.client;

import java.util.Optional;

/**
 * How full a member of etcd is.
 *
 * @param usedBytes of its database; pages that a compaction has freed are used again, and do not count
 * @param noSpace whether its NOSPACE alarm is raised, so that it takes no writes
 */
public record EtcdSpace(long usedBytes, long revision, boolean noSpace) {

    static final String NOSPACE = "NOSPACE alarm (database space exceeded)";

    /** Whether its history should be compacted: from a quarter of the quota on. */
    public boolean wantsCompaction(long quotaBytes) {
        return noSpace || usedBytes >= quotaBytes / 4;
    }

    /** A warning, from half of the quota on. */
    public Optional<String> warning(long quotaBytes) {
        if (noSpace) {
            return Optional.of("etcd has raised its " + NOSPACE
                    + " and rejects writes, so no failover is possible: run etcdctl compact, defrag and alarm disarm");
        }
        // In steps of 10 %, so that the text does not change with every write.
        return Optional.of(
                        "etcd uses over %d %% of its quota (pg_etcd_quota): run it with --auto-compaction-retention=1h, or raise --quota-backend-bytes"
                                .formatted(usedBytes * 10 / quotaBytes * 10))
                .filter(_ -> usedBytes >= quotaBytes / 2);
    }
}
