package io.matriarch.host.internal.etcd;

import io.matriarch.cluster.internal.host.EtcdHosts;
import io.matriarch.fleet.internal.host.EtcdVoters;
import io.matriarch.host.internal.survey.Parallel;
import io.matriarch.lease.internal.EtcdConnection;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.runtime.Sleeper;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Asks each etcd for its members, and each member for its metrics. Where etcd lists none, the declared endpoints stand for them. */
public record ProbedVoters(Function<ClusterState, EtcdConnection> connections, InstantSource clock, Sleeper sleeper)
        implements EtcdVoters {

    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(3);
    private static final Pattern ID = Pattern.compile("(?m)^etcd_server_id\\{server_id=\"([0-9a-f]{1,16})\"");

    /** @param metrics empty if it does not answer */
    private record Probed(String url, String host, String metrics) {
        boolean leads() {
            return EtcdProbe.metric(metrics, "etcd_server_is_leader") == 1;
        }
    }

    @Override
    public List<EtcdHosts> of(List<ClusterState> clusters) {
        var users = clusters.stream()
                .collect(Collectors.groupingBy(
                        connections, LinkedHashMap::new, Collectors.mapping(ClusterState::name, Collectors.toList())));
        return Parallel.map(
                List.copyOf(users.entrySet()),
                etcd -> new EtcdHosts(
                        probe(etcd.getKey()).stream()
                                .map(one -> new EtcdHosts.Voter(
                                        one.host(),
                                        EtcdProbe.metric(one.metrics(), "etcd_server_has_leader") == 1,
                                        one.leads()))
                                .toList(),
                        etcd.getValue()));
    }

    @Override
    public void moveLeadership(ClusterState cluster, String to) throws IOException {
        var etcd = connections.apply(cluster);
        var members = probe(etcd);
        var leader = members.stream()
                .filter(Probed::leads)
                .findFirst()
                .orElseThrow(() -> new IOException("it has no leader"));
        var id = members.stream()
                .filter(one -> one.host().equals(to))
                .flatMap(one -> ID.matcher(one.metrics()).results())
                .findFirst()
                .orElseThrow(() -> new IOException(to + " does not answer"));
        try (var admin = new EtcdProbe(etcd.access()).admin(leader.url())) {
            admin.moveLeader(Long.toUnsignedString(Long.parseUnsignedLong(id.group(1), 16)));
        }
    }

    private List<Probed> probe(EtcdConnection etcd) {
        var probe = new EtcdProbe(etcd.access(), LIST_TIMEOUT);
        return Parallel.map(urls(etcd, probe), url -> {
            var host = EtcdSurvey.host(url);
            try {
                host = new NodeAddress(InetAddress.getByName(host).getHostAddress()).value();
                return new Probed(url, host, probe.member(url).get("/metrics").body());
            } catch (IOException unreachable) {
                return new Probed(url, host, "");
            }
        });
    }

    private List<String> urls(EtcdConnection etcd, EtcdProbe probe) {
        try {
            return new EtcdAdministration(etcd.endpoints(), probe, clock, sleeper)
                    .list().stream()
                            .filter(member -> !member.learner())
                            .map(member -> etcd.endpoints().stream()
                                    .filter(url -> EtcdSurvey.host(url).equals(member.host()))
                                    .findFirst()
                                    .or(member::clientUrl)
                                    .orElse(member.peerUrl()))
                            .toList();
        } catch (IOException refusedOrDown) {
            return etcd.endpoints();
        }
    }
}
