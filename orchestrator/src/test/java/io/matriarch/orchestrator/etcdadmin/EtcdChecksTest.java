package io.matriarch.orchestrator.etcdadmin;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.etcdadmin.EtcdStatus.Answering;
import io.matriarch.orchestrator.etcdadmin.EtcdStatus.Cluster;
import io.matriarch.orchestrator.prepare.Hosts;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class EtcdChecksTest {

    private static final long QUOTA = 2L << 30;
    private static final Cluster HEALTHY = cluster("1", 3);

    private static Cluster cluster(String id, int members, String... alarms) {
        return new Cluster.Known(id, members, List.of(alarms), Optional.empty());
    }

    private static Answering member(Cluster cluster) {
        return new Answering("http://a:1", true, 1 << 20, QUOTA, 5, 0, cluster);
    }

    private static List<String> problems(EtcdStatus... statuses) {
        return Hosts.problems(new EtcdChecks(List.of(statuses), List.of(), QUOTA).all());
    }

    @Test
    void findsNothingInAHealthyCluster() {
        assertThat(problems(member(HEALTHY), member(HEALTHY), member(HEALTHY))).isEmpty();
    }

    @Test
    void reportsEachMemberThatCannotServe() {
        assertThat(problems(
                        new EtcdStatus.Unreachable("http://b:1", "Connection refused"),
                        new Answering("http://a:1", false, 0, QUOTA, 5, 0, new Cluster.Unknown("no leader"))))
                .containsExactly(
                        "ERROR reachable: http://b:1 is unreachable: Connection refused",
                        "ERROR reachable: http://a:1 has no leader");
    }

    @Test
    void refusesEndpointsOfDifferentClusters() {
        assertThat(problems(member(cluster("1", 1)), member(cluster("2", 1))))
                .containsExactly("ERROR members: the endpoints belong to 2 different etcd clusters");
    }

    @Test
    void reportsAnAlarmOnce() {
        var full = member(cluster("1", 3, "NOSPACE"));

        assertThat(problems(full, full)).singleElement().asString().startsWith("ERROR alarms: etcd has raised NOSPACE");
    }

    @Test
    void warnsFromHalfOfTheQuotaAndOfAQuotaBelowTheDeclaredOne() {
        assertThat(problems(new Answering("http://a:1", true, 512L << 20, 1L << 30, 5, 0, HEALTHY)))
                .containsExactly(
                        "WARNING quota: 512 MiB of 1.0 GiB used",
                        "WARNING quota: etcd's quota of 1.0 GiB is below pg_etcd_quota (2.0 GiB), so agents warn and compact too late");
    }

    @Test
    void judgesCompactionBySettingsOrElseByHistory() {
        var never = new Answering("http://a:1", true, 0, QUOTA, 50_000, 0, HEALTHY);

        assertThat(problems(never)).containsExactly("WARNING compaction: none of 50000 revisions has been compacted");
        assertThat(problems(new Answering("http://a:1", true, 0, QUOTA, 50_000, 40_000, HEALTHY)))
                .isEmpty();
        assertThat(Hosts.problems(new EtcdChecks(List.of(never), List.of("1h"), QUOTA).all()))
                .isEmpty();
        assertThat(Hosts.problems(new EtcdChecks(List.of(member(HEALTHY)), List.of("1h", "0"), QUOTA).all()))
                .containsExactly("WARNING compaction: automatic compaction is off on a member");
    }
}
