package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.core.host.EtcdHosts;
import io.matriarch.core.host.FleetHost;
import io.matriarch.etcd.client.EtcdConnection;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.host.EtcdVoters;
import io.matriarch.orchestrator.survey.Parallel;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.state.ClusterState;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Asks each etcd for its members, and each member for its metrics. Where etcd lists none, the declared endpoints stand for them. A member on
 * the host of an instance is reported under that instance's address, whichever address it listens on.
 */
public final class ProbedVoters implements EtcdVoters {

    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(3);
    private static final Pattern ID = Pattern.compile("(?m)^etcd_server_id\\{server_id=\"([0-9a-f]{1,16})\"");

    /** @param names the hosts in its client URL and its peer URL */
    private record Listed(String url, List<String> names) {}

    /** @param metrics empty if it does not answer */
    private record Probed(String url, String host, List<String> names, String metrics) {
        boolean leads() {
            return EtcdProbe.metric(metrics, "etcd_server_is_leader") == 1;
        }
    }

    private final Function<ClusterState, EtcdConnection> connections;
    private final InstanceAddresses addresses;
    private final InstantSource clock;
    private final Pause sleeper;

    /** The instance's address under which a member was last reported, by the member's URL. */
    private final Map<String, String> hosts = new ConcurrentHashMap<>();

    public ProbedVoters(
            Function<ClusterState, EtcdConnection> connections,
            InstanceAddresses addresses,
            InstantSource clock,
            Pause sleeper) {
        this.connections = connections;
        this.addresses = addresses;
        this.clock = clock;
        this.sleeper = sleeper;
    }

    @Override
    public List<EtcdHosts> of(List<ClusterState> clusters) {
        var users = clusters.stream()
                .collect(Collectors.groupingBy(
                        connections, LinkedHashMap::new, Collectors.mapping(ClusterState::name, Collectors.toList())));
        var etcds =
                Parallel.map(List.copyOf(users.entrySet()), etcd -> Map.entry(probe(etcd.getKey()), etcd.getValue()));
        var names = new TreeMap<String, List<String>>();
        etcds.forEach(etcd -> etcd.getKey().forEach(one -> names.put(one.url(), one.names())));
        var instances = addresses.of(names, FleetHost.of(clusters));
        hosts.putAll(instances);
        hosts.keySet().retainAll(instances.keySet());
        return etcds.stream()
                .map(etcd -> new EtcdHosts(
                        etcd.getKey().stream()
                                .map(one -> new EtcdHosts.Voter(
                                        instances.getOrDefault(one.url(), one.host()),
                                        EtcdProbe.metric(one.metrics(), "etcd_server_has_leader") == 1,
                                        one.leads()))
                                .toList(),
                        etcd.getValue()))
                .toList();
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
                .filter(one -> hosts.getOrDefault(one.url(), one.host()).equals(to))
                .flatMap(one -> ID.matcher(one.metrics()).results())
                .findFirst()
                .orElseThrow(() -> new IOException(to + " does not answer"));
        try (var admin = new EtcdProbe(etcd.access()).admin(leader.url())) {
            admin.moveLeader(Long.toUnsignedString(Long.parseUnsignedLong(id.group(1), 16)));
        }
    }

    private List<Probed> probe(EtcdConnection etcd) {
        var probe = new EtcdProbe(etcd.access(), LIST_TIMEOUT);
        return Parallel.map(list(etcd, probe), listed -> {
            var url = listed.url();
            var host = EtcdSurvey.host(url);
            try {
                host = new NodeAddress(InetAddress.getByName(host).getHostAddress()).value();
                return new Probed(
                        url,
                        host,
                        listed.names(),
                        probe.member(url).get("/metrics").body());
            } catch (IOException unreachable) {
                return new Probed(url, host, listed.names(), "");
            }
        });
    }

    private List<Listed> list(EtcdConnection etcd, EtcdProbe probe) {
        try {
            return new EtcdAdministration(etcd.endpoints(), probe, clock, sleeper)
                    .list().stream()
                            .filter(member -> !member.learner())
                            .map(member -> {
                                var url = etcd.endpoints().stream()
                                        .filter(one -> EtcdSurvey.host(one).equals(member.host()))
                                        .findFirst()
                                        .or(member::clientUrl)
                                        .orElse(member.peerUrl());
                                var names = Stream.of(
                                                url,
                                                member.peerUrl(),
                                                member.clientUrl().orElse(url))
                                        .map(EtcdSurvey::host)
                                        .toList();
                                return new Listed(url, names);
                            })
                            .toList();
        } catch (IOException refusedOrDown) {
            return etcd.endpoints().stream()
                    .map(url -> new Listed(url, List.of(EtcdSurvey.host(url))))
                    .toList();
        }
    }
}
