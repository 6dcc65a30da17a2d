package io.matriarch.app.demo;

import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.LocalHost;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where everything listens.
 *
 * @param postgres on each node
 * @param rest the agents', on each node
 * @param ssh on each node
 * @param http the orchestrator's, on 127.0.0.1
 * @param etcdClient on 127.0.0.1
 * @param etcdPeer on 127.0.0.1
 * @param akka between orchestrators, on 127.0.0.1
 * @param sidecars of the sidecars, on each node
 */
record Ports(int postgres, int rest, int ssh, int http, int etcdClient, int etcdPeer, int akka, SidecarPorts sidecars) {

    static final int POSTGRES = 5432;
    static final int REST = 8008;
    static final int SSH = 2222;
    static final int HTTP = 7400;
    static final int ETCD = 2379;

    private static final int ANY = 0;
    private static final String LOCAL = "127.0.0.1";

    /** The default ports if they are free and {@code mayTakeUsual}, otherwise others. */
    static Ports free(List<LocalHost> nodes, boolean mayUseDefaults) {
        var addresses = nodes.stream().map(LocalHost::address).toList();
        var local = List.of(LOCAL);
        var taken = new ArrayList<>(mayUseDefaults ? List.<Integer>of() : List.of(POSTGRES, REST, SSH, HTTP, ETCD));
        return new Ports(
                take(POSTGRES, addresses, taken),
                take(REST, addresses, taken),
                take(SSH, addresses, taken),
                take(HTTP, local, taken),
                take(ETCD, local, taken),
                take(ANY, local, taken),
                take(ANY, local, taken),
                SidecarPorts.free(addresses, mayUseDefaults));
    }

    /** A note for each port that is not the default. */
    List<String> surprises() {
        return Stream.of(
                        surprise("PostgreSQL", POSTGRES, postgres),
                        surprise("the agents' REST endpoints", REST, rest),
                        surprise("sshd", SSH, ssh),
                        surprise("the orchestrator", HTTP, http),
                        surprise("etcd", ETCD, etcdClient),
                        sidecars.offset() == 0
                                ? List.<String>of()
                                : List.of(
                                        "some default ports are in use: the ports of services, poolers and exporters are raised by %d"
                                                .formatted(sidecars.offset())))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> surprise(String what, int usual, int chosen) {
        return usual == chosen
                ? List.of()
                : List.of("default port %d is in use: using another for %s, port %d".formatted(usual, what, chosen));
    }

    /**
     * Returns {@code wanted} if it is free on every address and not in {@code taken}, otherwise another port. Adds it
     * to {@code taken}.
     */
    static int take(int wanted, List<String> addresses, List<Integer> taken) {
        var port = wanted;
        while (port == ANY || taken.contains(port) || !FreePort.isFree(port, addresses)) {
            port = FreePort.on(addresses)
                    .orElseThrow(() -> new InstallationFailure("no port is free on all of " + addresses));
        }
        taken.add(port);
        return port;
    }
}
