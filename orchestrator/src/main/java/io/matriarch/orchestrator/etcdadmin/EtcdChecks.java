package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.orchestrator.etcdadmin.EtcdStatus.Answering;
import io.matriarch.orchestrator.etcdadmin.EtcdStatus.Cluster;
import io.matriarch.orchestrator.etcdadmin.EtcdStatus.Unreachable;
import io.matriarch.orchestrator.survey.Finding;
import io.matriarch.orchestrator.survey.HostFindings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks one etcd cluster.
 *
 * @param retentions the auto-compaction retention of each member whose host could be surveyed; {@code 0} is off
 * @param declaredQuotaBytes {@code pg_etcd_quota}
 */
record EtcdChecks(List<EtcdStatus> statuses, List<String> retentions, long declaredQuotaBytes) {

    private static final String ETCD = "etcd";

    /** Below this many revisions, a history that was never compacted says nothing about the settings. */
    private static final long YOUNG_REVISIONS = 10_000;

    List<Finding> all() {
        var findings = new ArrayList<Finding>();
        var answering = new ArrayList<Answering>();
        for (var status : statuses) {
            switch (status) {
                case Unreachable(var url, var why) ->
                    findings.add(HostFindings.error(
                            ETCD,
                            "reachable",
                            "%s is unreachable: %s".formatted(url, why),
                            "on a new host or orchestrator run matriarch prepare INVENTORY; otherwise check the firewall, matriarch.etcd,"
                                    + " and on that host journalctl -u matriarch-etcd -u etcd"));
                case Answering member -> {
                    answering.add(member);
                    findings.add(leader(member));
                }
            }
        }
        if (!answering.isEmpty()) {
            findings.addAll(cluster(answering));
            findings.addAll(quota(answering.stream()
                    .max(Comparator.comparingLong(Answering::sizeBytes))
                    .orElseThrow()));
            findings.add(compaction(answering.getFirst()));
        }
        return findings;
    }

    private static Finding leader(Answering member) {
        return member.hasLeader()
                ? HostFindings.ok(ETCD, "reachable", member.url())
                : HostFindings.error(
                        ETCD,
                        "reachable",
                        member.url() + " has no leader",
                        "start a majority of the members, and open the peer port between them");
    }

    private static List<Finding> cluster(List<Answering> answering) {
        var withLeader = answering.stream()
                .filter(Answering::hasLeader)
                .map(Answering::cluster)
                .toList();
        var ids = withLeader.stream()
                .flatMap(cluster -> cluster instanceof Cluster.Known known ? Stream.of(known.id()) : Stream.empty())
                .distinct()
                .count();
        if (ids > 1) {
            return List.of(HostFindings.error(
                    ETCD,
                    "members",
                    "the endpoints belong to %d different etcd clusters".formatted(ids),
                    "list the members of one cluster only: separate clusters could each grant the leader key"));
        }
        return withLeader.stream()
                .flatMap(cluster -> cluster(cluster).stream())
                .distinct()
                .toList();
    }

    private static List<Finding> cluster(Cluster cluster) {
        var login = "check matriarch.etcd.user and .password; that user must read and write pg_namespace";
        return switch (cluster) {
            case Cluster.LoginRefused(var why) ->
                List.of(HostFindings.error(ETCD, "access", "etcd refuses the login: " + why, login));
            case Cluster.Unknown(var why) ->
                List.of(HostFindings.warning(
                        ETCD,
                        "members",
                        "members and alarms were not checked: " + why,
                        "run etcdctl member list and etcdctl alarm list"));
            case Cluster.Known known ->
                Stream.concat(
                                Stream.of(members(known.members()), alarms(known.alarms())),
                                known.readError().stream()
                                        .map(why ->
                                                HostFindings.error(ETCD, "access", "a read has failed: " + why, login)))
                        .toList();
        };
    }

    private static Finding members(int count) {
        return count >= 3
                ? HostFindings.ok(ETCD, "members", count + " members")
                : HostFindings.warning(
                        ETCD,
                        "members",
                        "etcd has %s; while one is down, no failover is possible"
                                .formatted(count == 1 ? "1 member" : count + " members"),
                        "run three members on different hosts");
    }

    private static Finding alarms(List<String> alarms) {
        if (alarms.isEmpty()) {
            return HostFindings.ok(ETCD, "alarms", "none");
        }
        return HostFindings.error(
                ETCD,
                "alarms",
                "etcd has raised %s and takes no writes, so no failover is possible"
                        .formatted(String.join(" and ", alarms)),
                alarms.contains("NOSPACE")
                        ? "run etcdctl compact REVISION, etcdctl defrag --cluster and etcdctl alarm disarm"
                        : "replace the member that etcdctl alarm list names, then run etcdctl alarm disarm");
    }

    private List<Finding> quota(Answering largest) {
        var quota = largest.quotaBytes();
        var message = "%s of %s used".formatted(HostFindings.size(largest.sizeBytes()), HostFindings.size(quota));
        var findings = new ArrayList<Finding>();
        findings.add(
                largest.sizeBytes() >= quota / 2
                        ? HostFindings.warning(
                                ETCD,
                                "quota",
                                message,
                                "run etcdctl compact REVISION and etcdctl defrag --cluster, or raise --quota-backend-bytes")
                        : HostFindings.ok(ETCD, "quota", message));
        if (quota < declaredQuotaBytes) {
            findings.add(HostFindings.warning(
                    ETCD,
                    "quota",
                    "etcd's quota of %s is below pg_etcd_quota (%s), so agents warn and compact too late"
                            .formatted(HostFindings.size(quota), HostFindings.size(declaredQuotaBytes)),
                    "set pg_etcd_quota: " + quota));
        }
        return findings;
    }

    private Finding compaction(Answering member) {
        var remedy = "set ETCD_AUTO_COMPACTION_RETENTION=1h on every member, and restart them one at a time";
        if (retentions.stream().anyMatch(retention -> retention.matches("0+[a-z]*"))) {
            return HostFindings.warning(ETCD, "compaction", "automatic compaction is off on a member", remedy);
        }
        if (!retentions.isEmpty()) {
            return HostFindings.ok(ETCD, "compaction", "automatic, retention " + retentions.getFirst());
        }
        if (member.compactedRevision() > 0) {
            return HostFindings.ok(
                    ETCD,
                    "compaction",
                    "compacted up to revision %d of %d".formatted(member.compactedRevision(), member.revision()));
        }
        return member.revision() < YOUNG_REVISIONS
                ? HostFindings.ok(ETCD, "compaction", "not needed yet at revision " + member.revision())
                : HostFindings.warning(
                        ETCD,
                        "compaction",
                        "none of %d revisions has been compacted".formatted(member.revision()),
                        remedy);
    }
}
