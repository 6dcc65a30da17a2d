package io.matriarch.app.cli.client;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;

/** Paths of the HTTP API. Validated names need no escaping. */
public final class Paths {

    public static final String CLUSTERS = "/v1/clusters";
    public static final String CA = "/v1/ca";
    public static final String APPLY = "/v1/apply";
    public static final String JOURNAL_BACKUP = "/v1/journal/backup";

    private Paths() {}

    public static String cluster(ClusterName cluster) {
        return CLUSTERS + "/" + cluster;
    }

    public static String services(ClusterName cluster) {
        return cluster(cluster) + "/services";
    }

    public static String backups(ClusterName cluster) {
        return cluster(cluster) + "/backups";
    }

    public static String site(ClusterName cluster) {
        return cluster(cluster) + "/site";
    }

    public static String restore(ClusterName cluster) {
        return cluster(cluster) + "/restore";
    }

    public static String instance(ClusterName cluster, InstanceId instance) {
        return cluster(cluster) + "/instances/" + instance;
    }

    public static String events(ClusterName cluster, long from) {
        return cluster(cluster) + "/events?from=" + from;
    }
}
