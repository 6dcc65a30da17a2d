package io.matriarch.orchestrator.settings;

import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import java.util.Optional;
import java.util.TreeMap;

/** Finds port conflicts on a cluster's hosts. Of two programs with the same port, the second would never start. */
final class PortConflicts {

    private final TypedReader reader;
    private final HostVariables host;
    private final TreeMap<Integer, Owner> owners = new TreeMap<>();

    /**
     * The program that listens on a port.
     *
     * @param key the inventory key that sets the port
     */
    private record Owner(String name, String key) {

        static Owner of(String key) {
            return new Owner(key, key);
        }
    }

    private PortConflicts(TypedReader reader, HostVariables host) {
        this.reader = reader;
        this.host = host;
    }

    /** Reports every port that two programs use. {@link ServiceReader} reports conflicts between two services. */
    static void refuseShared(TypedReader reader, HostVariables host, int postgres, int rest, SidecarSettings sidecars) {
        var ports = new PortConflicts(reader, host);
        ports.add(postgres, Owner.of("pg_port"));
        ports.add(rest, Owner.of("patroni_port"));
        sidecars.pooler().ifPresent(pooler -> ports.add(pooler, sidecars));
        sidecars.metrics().flatMap(MetricsSpec::postgresPort).ifPresent(port -> {
            ports.add(port, Owner.of("pg_exporter_port"));
            ports.add(
                    MetricsSpec.innerPort(port),
                    new Owner("the exporter's inner port (10000 from pg_exporter_port)", "pg_exporter_port"));
        });
        ports.add(sidecars.logsPort(), Owner.of("promtail_port"));
        sidecars.backups()
                .flatMap(backups -> backups.options().standbyPort())
                .ifPresent(port -> ports.add(port, Owner.of("pgbackrest_server_port")));
        sidecars.balancer().ifPresent(balancer -> {
            ports.add(balancer.statsPort(), Owner.of("haproxy_exporter_port"));
            sidecars.services().stream()
                    .filter(service -> service.address().isEmpty())
                    .forEach(service ->
                            ports.compare(service.port(), new Owner("the service " + service.suffix(), "pg_services")));
        });
    }

    private void add(PoolerSpec pooler, SidecarSettings sidecars) {
        add(pooler.port(), Owner.of("pgbouncer_port"));
        add(pooler.leaderPort(), new Owner("PgBouncer's second port (pgbouncer_port + 1)", "pgbouncer_port"));
        sidecars.metrics()
                .flatMap(MetricsSpec::poolerPort)
                .ifPresent(port -> add(port, Owner.of("pgbouncer_exporter_port")));
    }

    private void add(int port, Owner owner) {
        compare(port, owner);
        owners.putIfAbsent(port, owner);
    }

    private void compare(int port, Owner owner) {
        Optional.ofNullable(owners.get(port))
                .ifPresent(other -> reader.findings()
                        .error(
                                host.get(owner.key())
                                        .or(() -> host.get(other.key()))
                                        .orElse(host.where()),
                                "port conflict: %s and %s both use port %d"
                                        .formatted(other.name(), owner.name(), port)));
    }
}
