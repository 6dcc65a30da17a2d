package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.lab.Namespaces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** In quorum mode, real drivers notice nothing while every agent, the orchestrator and etcd are away. */
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class WithoutMatriarchSystemIT {

    private static final Duration ABSENCE = Duration.ofSeconds(Long.getLong("absence.seconds", 300));

    /** Longer than a decider waits for a silent agent. */
    private static final Duration AFTERWARDS = Duration.ofSeconds(30);

    /** The longest transaction sleeps for 1.5 s. */
    private static final long SLOWEST_MILLIS = 8_000;

    private static final String AGENT = ".*java.* agent( .*)?";

    private final LabNetwork net = new LabNetwork("mxwm", "10.97.78");
    private final AdoptionLab lab = new AdoptionLab(net, AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);
    private final List<DriverClient> clients = new ArrayList<>();

    @AfterEach
    void removeLab() {
        clients.forEach(client -> client.stop().run());
        lab.printLogs("agent");
        lab.close();
    }

    @Test
    void noClientNoticesAndNothingIsRestarted() throws Exception {
        build();
        var servers = servers();

        var stopped = Stream.of(Namespaces.processes(net.orchestrator()), agents(), etcd())
                .flatMap(List::stream)
                .toList();
        signal("STOP", stopped);
        watchClients(ABSENCE);
        signal("CONT", stopped);
        watchClients(AFTERWARDS);
        site.awaitStandbys();
        assertThat(servers()).isEqualTo(servers);

        lab.orchestrator().kill();
        signal("KILL", agents());
        signal("STOP", etcd());
        watchClients(ABSENCE);
        assertThat(processes(AGENT)).isEmpty();
        signal("CONT", etcd());
        lab.orchestrator().start();
        site.awaitStandbys();
        watchClients(AFTERWARDS);
        assertThat(servers()).isEqualTo(servers);
        assertThat(site.primaries()).containsExactly(1);
    }

    private void build() throws Exception {
        lab.useNewPgbouncer();
        DriverClient.install(lab);
        lab.build("", site.hosts());
        site.apply(site.group(
                "",
                "pg_role: replica",
                "pg_rpo: 0, pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB }"));
        assertThat(site.sql("create table writes (client text); grant all on writes to app"))
                .isEmpty();
        site.awaitStandbys();
        for (var port : List.of(5432, 5433, 5434, 5436)) {
            var turn = 0;
            for (var driver : Stream.concat(DriverClient.DRIVERS.stream(), Stream.of(DriverClient.RECONNECTING))
                    .toList()) {
                var host = port == 5432 ? 1 : turn++ % 3 + 1;
                clients.add(DriverClient.start(lab, driver, List.of(lab.address(host)), port));
            }
        }
        watchClients(Duration.ZERO);
    }

    private void watchClients(Duration time) throws InterruptedException {
        RealTime.real().sleep(time);
        var before = clients.stream().map(client -> client.lines().size()).toList();
        for (var i = 0; i < clients.size(); i++) {
            var client = clients.get(i);
            var wanted = before.get(i) + 3;
            lab.await(client.name(), () -> client.lines().size() >= wanted);
            assertThat(client.lines())
                    .filteredOn(
                            line -> !line.startsWith("ok") || Long.parseLong(line.split(" ", 3)[1]) > SLOWEST_MILLIS)
                    .as(client.name())
                    .isEmpty();
        }
    }

    /** The sidecars, and each server's checkpointer, which also a crash recovery replaces. */
    private List<String> servers() {
        var sidecars = processes(".*(haproxy\\.cfg|pgbouncer\\.ini).*");
        assertThat(sidecars).hasSizeGreaterThanOrEqualTo(12);
        return Stream.concat(
                        sidecars.stream().map(String::valueOf),
                        site.hosts().stream()
                                .map(host -> site.sql(
                                        host, "select pid from pg_stat_activity where backend_type = 'checkpointer'")))
                .toList();
    }

    private List<Long> agents() {
        var agents = processes(AGENT);
        assertThat(agents).hasSize(3);
        return agents;
    }

    private List<Long> etcd() {
        return Namespaces.processes(net.etcd(1));
    }

    private List<Long> processes(String commandLine) {
        return site.hosts().stream()
                .flatMap(host -> Namespaces.processes(net.node(host)).stream())
                .filter(pid -> ProcessHandle.of(pid)
                        .flatMap(process -> process.info().commandLine())
                        .orElse("")
                        .matches(commandLine))
                .sorted()
                .toList();
    }

    private static void signal(String name, List<Long> processes) {
        Programs.output(
                Stream.concat(Stream.of("kill", "-" + name), processes.stream().map(String::valueOf))
                        .toList());
    }
}
