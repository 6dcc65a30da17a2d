package io.matriarch.core.service;

import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.sidecar.VirtualIpSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes the ports of PostgreSQL and PgBouncer available at the virtual IP, where clients expect them. The servers
 * listen on their own addresses, and need a restart to add another, so these ports are HAProxy services like the
 * declared ones. A server that listens on all addresses needs none.
 */
public final class VirtualIpServices {

    private VirtualIpServices() {}

    /** Empty without a virtual IP. */
    public static List<ServiceSpec> of(ClusterSettings settings) {
        var around = settings.sidecars();
        return around.virtualAddress().stream()
                .flatMap(address -> Stream.concat(
                                Stream.of(settings.port()).filter(_ -> !isListenedTo(address, settings)),
                                around.pooler().map(PoolerSpec::port).stream())
                        .filter(port -> around.services().stream().noneMatch(service -> service.port() == port))
                        .map(port -> service(address, port, allow(settings, port))))
                .toList();
    }

    private static boolean isListenedTo(VirtualIpSpec address, ClusterSettings settings) {
        return settings.sidecars()
                .listen()
                .filter(declared -> declared.isEverywhere(address.address()))
                .isPresent();
    }

    /** Such a port is no more open than the declared services that lead to the same port of the primary. */
    private static Optional<List<String>> allow(ClusterSettings settings, int port) {
        var same = settings.sidecars().services().stream()
                .filter(service -> service.destinationPort() == port)
                .filter(service -> ServiceMembers.PRIMARY_CHECKS.contains(service.check()))
                .map(ServiceSpec::allow)
                .toList();
        return same.isEmpty() || same.contains(Optional.<List<String>>empty())
                ? Optional.empty()
                : Optional.of(same.stream()
                        .flatMap(Optional::stream)
                        .flatMap(List::stream)
                        .distinct()
                        .toList());
    }

    private static ServiceSpec service(VirtualIpSpec address, int port, Optional<List<String>> allow) {
        return new ServiceSpec(
                "vip_" + port,
                Optional.of(address.address().value()),
                port,
                port,
                "/primary",
                ServiceSpec.ALL,
                Optional.empty(),
                ServiceSpec.DEFAULT_MAX_CONNECTIONS,
                "roundrobin",
                Optional.empty(),
                allow);
    }
}
