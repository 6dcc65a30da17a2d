package io.matriarch.app.lab;

import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two clusters that share an etcd on their hosts, under the real drivers. */
@Timeout(value = 40, unit = TimeUnit.MINUTES)
final class HostMaintenanceSystemIT {

    private static final String BOOT = "cat /proc/sys/kernel/random/boot_id";

    private final AdoptionLab drivers = new AdoptionLab(new LabNetwork("mxhm", "10.97.74"), AdoptionLab.BIN);
    private final SystemdFleet fleet;
    private final List<DriverClient> clients = new ArrayList<>();
    private final SoftAssertions results = new SoftAssertions();

    HostMaintenanceSystemIT(@TempDir Path directory) throws IOException {
        fleet = new SystemdFleet(74, 6, 13, directory);
    }

    @AfterEach
    void removeHosts() {
        clients.forEach(client -> client.stop().run());
        fleet.close();
        drivers.close();
    }

    @Test
    void hostsAreDrainedPatchedAndRebootedWithoutAFailover() throws Exception {
        DriverClient.install(drivers);
        fleet.build(List.of(1, 2, 4), fleet.group("pg-a", 1, 0) + fleet.group("pg-b", 4, 1 << 20));
        for (var first : List.of(1, 4)) {
            fleet.sql(first, "postgres", "create table writes (client text); grant all on writes to app;");
            var addresses =
                    IntStream.range(first, first + 3).mapToObj(fleet::address).toList();
            DriverClient.DRIVERS.forEach(driver -> clients.add(DriverClient.start(drivers, driver, addresses, 5433)));
            clients.add(DriverClient.start(drivers, "libpq", addresses, 5434));
            clients.add(DriverClient.start(drivers, "libpq", addresses.reversed(), 5434));
        }
        awaitEveryClient();

        drainsGiveNoError();
        maintenanceOutlivesTheOrchestrator();

        for (var first : List.of(1, 4)) {
            for (var client : clients.stream()
                    .filter(one -> one.name().endsWith("5433-" + fleet.address(first)))
                    .toList()) {
                var commits = client.commits();
                SystemdFleet.await(() -> commits
                        <= Long.parseLong(fleet.sql(
                                first,
                                "postgres",
                                "select count(*) from writes where client = '%s';".formatted(client.name()))));
            }
        }
        results.assertAll();
    }

    private void drainsGiveNoError() {
        fleet.run("host drain " + fleet.address(1)).orThrow();
        results.assertThat(fleet.run("host list").output()).containsPattern("pg-a-1\\W+replica\\W+member\\W+drained");
        results.assertThat(fleet.hosts.run(1, "pgrep -x postgres").output()).isEmpty();
        results.assertThat(fleet.run("host drain pg-a-3").output()).contains("commits of pg-a would wait");
        results.assertThat(fleet.run("host drain pg-b-4").output()).contains("etcd would lose its majority");
        fleet.run("host drain pg-b-5").orThrow();
        awaitEveryClient();
        fleet.run("host undrain pg-a-1").orThrow();
        fleet.run("host undrain pg-b-5").orThrow();
        clients.forEach(
                client -> results.assertThat(errors(client)).as(client.name()).isEmpty());
    }

    private void maintenanceOutlivesTheOrchestrator() throws IOException {
        var install =
                "printf '#!/bin/sh\\necho once >>/root/ran; sleep 8\\n' | install /dev/stdin /etc/matriarch-maintain; ";
        var boots = IntStream.rangeClosed(1, 6)
                .mapToObj(host -> fleet.hosts.run(host, install + BOOT).orThrow())
                .toList();
        var maintenance = CompletableFuture.supplyAsync(
                () -> fleet.run("host maintain --upgrade-packages --reboot"), Thread::startVirtualThread);
        SystemdFleet.await(() ->
                maintenance.isDone() || fleet.hosts.run(1, "test -e /root/ran").exitCode() == 0);
        fleet.restartOrchestrator();
        maintenance.join().orThrow();
        awaitEveryClient();

        for (var host = 1; host <= 6; host++) {
            results.assertThat(fleet.hosts.run(host, BOOT).orThrow()).isNotIn(boots);
            results.assertThat(fleet.hosts.run(host, "cat /root/ran").output()).isEqualTo("once\n");
        }
        results.assertThat(fleet.get("/v1/clusters/pg-a/events?limit=1000"))
                .contains("switchover-completed")
                .doesNotContain("failover-started");
        results.assertThat(fleet.get("/v1/clusters/pg-b/events?limit=1000"))
                .containsOnlyOnce("switchover-completed")
                .doesNotContain("failover-started");
        clients.forEach(client -> {
            System.out.println(client.name() + ": " + errors(client));
            results.assertThat(errors(client))
                    .as("%s loses at most its session in each reboot", client.name())
                    .hasSizeLessThanOrEqualTo(3);
        });
    }

    private static List<String> errors(DriverClient client) {
        return client.lines().stream()
                .dropWhile(line -> !line.startsWith("ok"))
                .filter(line -> line.startsWith("error"))
                .toList();
    }

    private void awaitEveryClient() {
        for (var client : clients) {
            var before = client.commits();
            SystemdFleet.await(() -> client.commits() > before);
        }
    }
}
