package io.matriarch.orchestrator.survey;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A host and what is declared to run on it.
 *
 * @param etcd present for a host of the inventory's group {@code etcd}
 */
public record HostSpec(NodeAddress address, SshOptions ssh, List<Instance> instances, Optional<EtcdPorts> etcd) {

    public HostSpec {
        instances = List.copyOf(instances);
    }

    /** The inventory's {@code ansible_user}, {@code ansible_host} and {@code ansible_port}, and its names for the host. */
    public record SshOptions(Optional<String> user, Optional<String> host, Optional<Integer> port, List<String> names) {

        public static final SshOptions NONE =
                new SshOptions(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

        static SshOptions of(ClusterSettings settings, NodeAddress address) {
            return new SshOptions(
                    settings.value(NamedSetting.SSH_USER),
                    settings.value(NamedSetting.SSH_HOST),
                    settings.value(NamedSetting.SSH_PORT),
                    HostNames.of(settings).namesOf(address));
        }
    }

    public record EtcdPorts(int client, int peer) {}

    /** @param settings of its cluster, with the instance's own applied */
    public record Instance(InstanceId id, ClusterSettings settings) {

        /** The ports that it listens on, with the inventory key of each. */
        public SortedMap<Integer, String> ports() {
            var ports = new TreeMap<Integer, String>();
            var sidecars = settings.sidecars();
            ports.put(settings.port(), "pg_port");
            ports.put(settings.restPort(), "patroni_port");
            sidecars.pooler().ifPresent(pooler -> {
                ports.put(pooler.port(), "pgbouncer_port");
                ports.put(pooler.leaderPort(), "pgbouncer_port");
                sidecars.metrics()
                        .flatMap(MetricsSpec::poolerPort)
                        .ifPresent(port -> ports.put(port, "pgbouncer_exporter_port"));
            });
            sidecars.metrics().flatMap(MetricsSpec::postgresPort).ifPresent(port -> {
                ports.put(port, "pg_exporter_port");
                ports.put(MetricsSpec.innerPort(port), "pg_exporter_port");
            });
            ports.put(sidecars.logsPort(), "promtail_port");
            sidecars.backups()
                    .flatMap(backups -> backups.options().standbyPort())
                    .ifPresent(port -> ports.put(port, "pgbackrest_server_port"));
            sidecars.balancer().ifPresent(balancer -> {
                ports.put(balancer.statsPort(), "haproxy_exporter_port");
                sidecars.services().stream()
                        .filter(service -> service.address().isEmpty())
                        .forEach(service -> ports.put(service.port(), "pg_services"));
            });
            return ports;
        }
    }

    public String name() {
        return address.value();
    }

    /** As the server does, it uses the address of an {@code ansible_host} that is already resolved. */
    String sshHost() {
        return ssh.host()
                .filter(host -> ssh.names().stream().noneMatch(host::equalsIgnoreCase))
                .orElse(name());
    }

    public boolean runsPostgres() {
        return !instances.isEmpty();
    }
}
