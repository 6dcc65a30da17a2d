package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.etcd.runtime.Pause;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.lab.Namespaces;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Machines that have a member's files and are not that member, and members that look like them. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class IdentitySystemIT {

    private static final LabNetwork NET = new LabNetwork("mxidn", "10.97.77");
    private static final int SPARE = 4;

    private final AdoptionLab lab = new AdoptionLab(NET, AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-one", 1);

    @BeforeEach
    void build() throws InterruptedException {
        lab.build("", site.hosts());
        site.apply(site.group(
                "", "pg_role: replica", "pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB }"));
        site.awaitStandbys();
    }

    @AfterEach
    void removeLab() {
        lab.printLogs("agent");
        lab.close();
    }

    @Test
    void aCopyWaitsForTheAddressAndTheMemberStartsWhenItsNetworkComesLate() throws InterruptedException {
        lab.crash(3);
        lab.addHost(SPARE);
        startAgentOf(3, SPARE);
        awaitLog(3, "waiting for it");
        assertThat(programsOn(SPARE)).doesNotContain("postgres", "haproxy", "pgbouncer");
        lab.crash(SPARE);

        address(3, "del", lab.address(3));
        startAgentOf(3, 3);
        lab.await("the second wait", () -> log(3).split("waiting for it", -1).length == 3);
        address(3, "add", lab.address(3));

        lab.await(
                "its stream",
                () -> site.sql(3, "select status from pg_stat_wal_receiver").equals("streaming"));
    }

    @Test
    void aRunningMachineEndsOnlyWhenItHasAnotherAddressInstead() throws InterruptedException {
        address(3, "del", lab.address(3));
        Namespaces.processes(NET.node(3)).stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .filter(process -> process.info().command().orElse("").contains("sshd"))
                .forEach(ProcessHandle::destroyForcibly);
        Pause.real().pause(Duration.ofSeconds(12));
        assertThat(programsOn(3)).contains("postgres");

        address(3, "add", lab.address(SPARE));

        awaitLog(3, "instead");
        lab.await("the end of its programs", () -> isEmpty(3));
    }

    @Test
    void aHostThatWasRemovedMeanwhileStartsNothing() throws InterruptedException {
        lab.crash(3);
        site.run("remove", site.name(), "pg-one-3", "--yes");

        startAgentOf(3, 3);

        awaitLog(3, "the agent does not start: pg-one-3 was removed");
        lab.await("the end of its agent", () -> isEmpty(3));
        lab.boot(3);
        site.apply(site.group(
                "", "pg_role: replica", "pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB }"));
        site.awaitStandbys();
        lab.crash(3);
        startAgentOf(3, 3);
        lab.await(
                "the stream of its next incarnation",
                () -> site.sql(3, "select status from pg_stat_wal_receiver").equals("streaming"));
    }

    @Test
    void aHostThatWasRemovedWhileItWasCutOffEndsItsPrograms() throws InterruptedException {
        lab.cut(3, true);
        site.run("remove", site.name(), "pg-one-3", "--yes");
        assertThat(programsOn(3)).contains("postgres");

        lab.cut(3, false);

        awaitLog(3, "pg-one-3 was removed");
        lab.await("the end of its programs", () -> isEmpty(3));
    }

    /** As the unit does at a boot, before an orchestrator gets there. */
    private void startAgentOf(int member, int host) {
        lab.start(
                "unit-" + host,
                lab.on(host, "sh", site.home(member).resolve("agent/service.sh").toString(), "run"));
    }

    private void address(int host, String verb, String address) {
        Programs.output(List.of("ip", "-n", NET.node(host), "addr", verb, address + "/24", "dev", "eth0"));
    }

    private boolean isEmpty(int host) {
        return Collections.disjoint(programsOn(host), List.of("postgres", "haproxy", "pgbouncer", "java"));
    }

    private List<String> programsOn(int host) {
        return Namespaces.processes(NET.node(host)).stream()
                .map(pid -> AdoptionLab.read(Path.of("/proc/%d/comm".formatted(pid)))
                        .strip())
                .toList();
    }

    private void awaitLog(int member, String text) throws InterruptedException {
        lab.await("\"%s\" in the log".formatted(text), () -> log(member).contains(text));
    }

    private String log(int member) {
        return AdoptionLab.read(site.home(member).resolve("agent/agent.log"));
    }
}
