package io.matriarch.app.demo;

import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.simulator.installation.InstallationFailure;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The sidecars' ports on each node. All are shifted by the same offset.
 *
 * @param offset the offset from the default ports
 */
record SidecarPorts(int offset) {

    private static final int STEP = 1_000;
    private static final int MOST_STEPS = 50;

    /** A service's name, port and default settings. */
    private record Service(String name, int port, String more) {}

    private static final List<Service> SERVICES = List.of(
            new Service("primary", 5433, "check: /primary"),
            new Service(
                    "replica", 5434, "check: /read-only, backup: '[? pg_role == `primary` || pg_role == `offline` ]'"),
            new Service("default", 5436, "dest: postgres, check: /primary"),
            new Service(
                    "offline",
                    5438,
                    "dest: postgres, check: /replica, selector: '[? pg_role == `offline` || pg_offline_query ]',"
                            + " backup: '[? pg_role == `replica` && !pg_offline_query ]'"));

    private static final int POOLER = 6432;
    private static final int BALANCER_STATS = 9101;
    private static final int POSTGRES_METRICS = 9630;
    private static final int POOLER_METRICS = 9631;
    private static final int LOGS_METRICS = 9080;

    /** There are two poolers, on two ports in a row. */
    private static IntStream usual() {
        return IntStream.concat(
                SERVICES.stream().mapToInt(Service::port),
                IntStream.of(POOLER, POOLER + 1, BALANCER_STATS, POSTGRES_METRICS, POOLER_METRICS, LOGS_METRICS));
    }

    /** The default ports if they are free and {@code mayTakeUsual}, otherwise others. */
    static SidecarPorts free(List<String> addresses, boolean mayUseDefaults) {
        return IntStream.range(mayUseDefaults ? 0 : 1, MOST_STEPS)
                .map(step -> step * STEP)
                .filter(offset -> usual().allMatch(port -> FreePort.isFree(port + offset, addresses)))
                .mapToObj(SidecarPorts::new)
                .findFirst()
                .orElseThrow(
                        () -> new InstallationFailure("no ports are free for the services on all of " + addresses));
    }

    /** The inventory lines that declare them; none for the defaults. */
    String variables(String indentation) {
        if (offset == 0) {
            return "";
        }
        var services = SERVICES.stream()
                .map(service -> "  - { name: %s, port: %d, %s }"
                        .formatted(service.name(), service.port() + offset, service.more()));
        var others = Stream.of(
                "pgbouncer_port: " + (POOLER + offset),
                "haproxy_exporter_port: " + (BALANCER_STATS + offset),
                "pg_exporter_port: " + (POSTGRES_METRICS + offset),
                "pgbouncer_exporter_port: " + (POOLER_METRICS + offset),
                "promtail_port: " + (LOGS_METRICS + offset),
                "pg_default_services:");
        return Stream.concat(others, services)
                .map(line -> indentation + line + "\n")
                .collect(Collectors.joining());
    }
}
