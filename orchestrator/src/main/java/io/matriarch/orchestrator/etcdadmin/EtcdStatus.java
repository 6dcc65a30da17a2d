package io.matriarch.orchestrator.etcdadmin;

import java.util.List;
import java.util.Optional;

/** What one client URL of etcd has answered. */
public sealed interface EtcdStatus {

    String url();

    record Unreachable(String url, String why) implements EtcdStatus {}

    /**
     * @param compactedRevision 0 if the history has never been compacted
     * @param cluster what the member says of its cluster
     */
    record Answering(
            String url,
            boolean hasLeader,
            long sizeBytes,
            long quotaBytes,
            long revision,
            long compactedRevision,
            Cluster cluster)
            implements EtcdStatus {}

    /** The part of the status that needs etcd's JSON gateway, and a login where etcd has users. */
    sealed interface Cluster {

        /** @param readError why a linearizable read of the clusters' keys has failed */
        record Known(String id, int members, List<String> alarms, Optional<String> readError) implements Cluster {
            public Known {
                alarms = List.copyOf(alarms);
            }
        }

        record LoginRefused(String why) implements Cluster {}

        record Unknown(String why) implements Cluster {}
    }
}
