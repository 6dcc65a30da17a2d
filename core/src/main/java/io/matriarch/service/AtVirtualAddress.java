package io.matriarch.service;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.PoolerSpec;
import io.matriarch.protocol.spec.ServiceSpec;
import io.matriarch.protocol.spec.VirtualAddressSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ports of PostgreSQL and of its pooler at the virtual address, where clients expect them as on any node. The servers listen on their
 * own addresses, and cannot begin to on another without a restart; so these are services like the declared ones. One that listens everywhere
 * answers there by itself.
 */
public final class AtVirtualAddress {

    private AtVirtualAddress() {}

    /** None without such an address. */
    public static List<ServiceSpec> of(ClusterSettings settings) {
        var around = settings.around();
        return around.virtualAddress().stream()
                .flatMap(address -> Stream.concat(
                                Stream.of(settings.port()).filter(_ -> !isListenedTo(address, settings)),
                                around.pooler().map(PoolerSpec::port).stream())
                        .filter(port -> around.services().stream().noneMatch(service -> service.port() == port))
                        .map(port -> service(address, port)))
                .toList();
    }

    private static boolean isListenedTo(VirtualAddressSpec address, ClusterSettings settings) {
        return settings.around()
                .listen()
                .filter(declared -> declared.isEverywhere(address.address()))
                .isPresent();
    }

    private static ServiceSpec service(VirtualAddressSpec address, int port) {
        return new ServiceSpec(
                "vip_" + port,
                Optional.of(address.address().value()),
                port,
                port,
                "/primary",
                ServiceSpec.ALL,
                Optional.empty(),
                ServiceSpec.USUAL_CONNECTIONS,
                "roundrobin",
                Optional.empty());
    }
}
