package io.matriarch.cli;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;

/** Where things are on the server; names that were checked need no escapes. */
final class Paths {

    static final String CLUSTERS = "/v1/clusters";
    static final String CA = "/v1/ca";
    static final String APPLY = "/v1/apply";
    static final String JOURNAL_BACKUP = "/v1/journal/backup";

    private Paths() {}

    static String cluster(ClusterName cluster) {
        return CLUSTERS + "/" + cluster;
    }

    static String services(ClusterName cluster) {
        return cluster(cluster) + "/services";
    }

    static String backups(ClusterName cluster) {
        return cluster(cluster) + "/backups";
    }

    static String site(ClusterName cluster) {
        return cluster(cluster) + "/site";
    }

    static String restore(ClusterName cluster) {
        return cluster(cluster) + "/restore";
    }

    static String instance(ClusterName cluster, InstanceId instance) {
        return cluster(cluster) + "/instances/" + instance;
    }

    static String events(ClusterName cluster, long from) {
        return cluster(cluster) + "/events?from=" + from;
    }
}
