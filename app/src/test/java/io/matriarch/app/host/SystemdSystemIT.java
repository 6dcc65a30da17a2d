package io.matriarch.app.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestHosts;
import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.runtime.FreePort;
import io.matriarch.orchestrator.ssh.AgentUnit;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.simulator.installation.OrchestratorApi;
import io.matriarch.simulator.installation.OrchestratorProcess;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Agents under a real systemd, on Debian hosts without Java; etcd and the orchestrator run on this machine. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestMethodOrder(OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SystemdSystemIT {

    private static final String SUBNET = "10.213.2";
    private static final String BASE = "/var/lib/matriarch";
    private static final ClusterName CLUSTER = new ClusterName("pg-boot");
    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final List<Process> processes = new ArrayList<>();
    private Path directory;
    private TestHosts hosts;
    private Process orchestrator;
    private OrchestratorApi api;

    @BeforeAll
    void build(@TempDir Path temporary) throws Exception {
        directory = temporary;
        hosts = TestHosts.boot("systemd", SUBNET, 11, ALL.size());
        for (var host : ALL) {
            hosts.run(host, """
                            mkdir -p /etc/postgresql-common/createcluster.d
                            echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf
                            apt-get update -q
                            DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends postgresql
                            install -d -o postgres -g postgres %s
                            ! command -v java
                            """.formatted(BASE)).orThrow();
        }
        // The third host gets its unit later.
        installUnit(1);
        installUnit(2);
        var etcd = "http://%s.1:2379".formatted(SUBNET);
        start(
                "etcd",
                "--data-dir=etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + freePort());
        var http = freePort();
        Files.writeString(directory.resolve("matriarch.conf"), """
                matriarch {
                  http.listen = "127.0.0.1:%d"
                  http.require-token = false
                  cluster.listen = "127.0.0.1:%d"
                  etcd.endpoints = ["%s"]
                  ssh { identity-file = "%s", known-hosts = "%s" }
                }
                """.formatted(
                        http, freePort(), etcd, hosts.adminKey(), hosts.knownHosts()));
        api = new OrchestratorApi(URI.create("http://127.0.0.1:" + http), CLUSTER, "");
        startOrchestrator();
        api.apply("inventory.yml", """
                all:
                  children:
                    pg-boot:
                      hosts:
                        %1$s.11: { pg_seq: 1, pg_role: primary }
                        %1$s.12: { pg_seq: 2, pg_role: replica }
                        %1$s.13: { pg_seq: 3, pg_role: replica }
                      vars:
                        pg_cluster: pg-boot
                        ansible_user: admin
                        pg_rpo: 0
                        pg_parameters: { shared_buffers: 32MB }
                        pgbackrest_enabled: false
                        pgbouncer_enabled: false
                        pg_exporter_enabled: false
                        haproxy_enabled: false
                """.formatted(SUBNET));
        awaitHealthy();
        sql(1, "create table t (n int)").orThrow();
    }

    @AfterAll
    void stop() throws InterruptedException {
        for (var process : processes) {
            process.destroyForcibly().waitFor();
        }
        hosts.close();
    }

    @Test
    @Order(1)
    void runsAgentsOutsideTheSshSessionWhereThereIsAUnit() {
        assertThat(cgroupOfAgent(1)).contains(unit(1).name());
        assertThat(cgroupOfAgent(2)).contains(unit(2).name());
        assertThat(cgroupOfAgent(3)).doesNotContain(unit(3).name());
    }

    @Test
    @Order(1)
    void favorsTheAgentAndTheWatchdogButNotPostgres() {
        // The SSH relay is a JVM too, outside the unit.
        var priorities = "for p in $(pgrep %s); do if grep -q matriarch-agent /proc/$p/cgroup; then"
                + " echo $(ps -o ni= $p) $(cat /proc/$p/oom_score_adj); fi; done | sort -u";
        // A container may lack the capability.
        var score = hosts.run(1, "choom -n -1000 true").exitCode() == 0 ? -1000 : 0;

        assertThat(hosts.run(1, priorities.formatted("-x 'java|watchdog'"))
                        .orThrow()
                        .strip())
                .isEqualTo("-15 " + score);
        assertThat(hosts.run(1, priorities.formatted("-x postgres")).orThrow().strip())
                .isEqualTo("0 0");
    }

    @Test
    @Order(2)
    void movesARunningAgentIntoAUnitThatIsAddedLater() throws IOException {
        var started = startTimes();
        installUnit(3);

        hosts.run(3, "systemctl start " + unit(3).name()).orThrow();

        assertThat(cgroupOfAgent(3)).contains(unit(3).name());
        awaitHealthy();
        assertThat(startTimes()).isEqualTo(started);
    }

    @Test
    @Order(3)
    void restartingTheUnitLeavesPostgresRunning() {
        var started = startTimes();
        for (var host : List.of(1, 2)) {
            var agent = agent(host);
            hosts.run(host, "systemctl restart " + unit(host).name()).orThrow();
            assertThat(agent(host)).isNotEqualTo(agent);
            assertThat(parentOfAgent(host)).isEqualTo(mainProcess(host));
            awaitHealthy();
        }
        sql(1, "insert into t values (1)").orThrow();
        assertThat(startTimes()).isEqualTo(started);
    }

    @ParameterizedTest
    @ValueSource(strings = {"KILL", "TERM"})
    @Order(4)
    void restartsAKilledAgentWithNoOrchestrator(String signal) throws InterruptedException {
        orchestrator.destroyForcibly().waitFor();
        var started = startTimes();
        var agent = agent(2);

        hosts.run(2, "kill -%s %s".formatted(signal, agent)).orThrow();

        Eventually.asserting(LIMIT, () -> {
            assertThat(agent(2)).isNotEqualTo(agent);
            assertThat(parentOfAgent(2)).isEqualTo(mainProcess(2));
        });
        assertThat(startTimes()).isEqualTo(started);
    }

    @Test
    @Order(4)
    void stoppingTheUnitStopsTheAgentAlone() throws InterruptedException {
        orchestrator.destroyForcibly().waitFor();
        var started = startTimes();
        var agent = agent(3);

        hosts.run(3, "systemctl stop " + unit(3).name()).orThrow();

        hosts.run(3, "test ! -e /proc/%s/cwd".formatted(agent)).orThrow();
        assertThat(startTimes()).isEqualTo(started);
        hosts.run(3, "systemctl start " + unit(3).name()).orThrow();
    }

    @Test
    @Order(4)
    void aRebootMakesAFastShutdownWhileTheUnitIsInactive() throws InterruptedException {
        orchestrator.destroyForcibly().waitFor();
        // Not on the third host, whose server was started in an SSH session before it had a unit.
        var requests = "grep -rhs --include='*.log' 'received fast shutdown' %s | wc -l".formatted(home(2));
        var before = Integer.parseInt(hosts.run(2, requests).orThrow().strip());
        hosts.run(2, "systemctl stop " + unit(2).name()).orThrow();

        hosts.reboot(2);

        Eventually.within(LIMIT, () -> sql(2, "select 1").exitCode() == 0);
        assertThat(Integer.parseInt(hosts.run(2, requests).orThrow().strip())).isGreaterThan(before);
    }

    @Test
    @Order(5)
    void bringsTheClusterBackAfterAPowerLossWithNoOrchestrator() {
        sql(1, "insert into t values (5)").orThrow();

        ALL.forEach(hosts::crash);
        ALL.forEach(hosts::start);

        Eventually.asserting(
                LIMIT,
                () -> assertThat(sql(1, "select count(*) from pg_stat_replication where state = 'streaming'")
                                .output()
                                .strip())
                        .isEqualTo("2"));
        sql(1, "insert into t values (5)").orThrow();
        assertThat(sql(1, "select count(*) from t where n = 5").orThrow().strip())
                .isEqualTo("2");
    }

    @Test
    @Order(6)
    void aRebootShutsThePrimaryDownCleanlyAndItRejoins() throws IOException {
        startOrchestrator();
        awaitHealthy();
        var primary = primary();
        var shutdowns =
                "grep -rhs --include='*.log' 'database system is shut down' %s | wc -l".formatted(home(primary));
        var before = Integer.parseInt(hosts.run(primary, shutdowns).orThrow().strip());

        hosts.reboot(primary);

        Eventually.within(LIMIT, () -> sql(primary, "select 1").exitCode() == 0);
        awaitHealthy();
        assertThat(Integer.parseInt(hosts.run(primary, shutdowns).orThrow().strip()))
                .isGreaterThan(before);
        assertThat(sql(primary(), "select count(*) from t").orThrow().strip()).isEqualTo("3");
    }

    @Test
    @Order(7)
    void doesNotStartTheAgentOfARemovedCluster() throws Exception {
        var removal = new ProcessBuilder(java("remove", CLUSTER.value()))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("remove.log").toFile());
        removal.environment().put("MATRIARCH_URL", api.base().toString());
        assertThat(removal.start().waitFor())
                .as(Files.readString(directory.resolve("remove.log")))
                .isZero();
        Eventually.asserting(LIMIT, () -> assertThat(mainProcess(2)).isEqualTo("0"));

        hosts.reboot(2);

        assertThat(hosts.run(2, "systemctl start %1$s; systemctl is-active %1$s".formatted(unit(2).name()))
                        .output()
                        .strip())
                .isEqualTo("inactive");
    }

    private void installUnit(int host) throws IOException {
        for (var file : unit(host).files()) {
            hosts.copy(Files.writeString(directory.resolve("file"), file.text()), host, file.path());
            hosts.run(host, "chmod %s %s".formatted(file.mode(), file.path())).orThrow();
        }
        assertThat(hosts.run(host, "systemd-analyze verify " + unit(host).name())
                        .orThrow())
                .isEmpty();
        hosts.run(
                        host,
                        "visudo -cq; systemctl daemon-reload; systemctl enable "
                                + unit(host).name())
                .orThrow();
    }

    private void startOrchestrator() throws IOException {
        orchestrator = start(java("server", "--config", "matriarch.conf"));
        Eventually.within(LIMIT, api::isReady);
    }

    private static String[] java(String... arguments) {
        var command = new ArrayList<>(List.of(
                OrchestratorProcess.javaHome().resolve("bin/java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-Xmx512m",
                "-jar",
                Path.of("target/matriarch.jar").toAbsolutePath().toString()));
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }

    private Process start(String... command) throws IOException {
        var log = Path.of("target", "systemd-%s.log".formatted(processes.size()));
        processes.add(new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
        return processes.getLast();
    }

    private void awaitHealthy() {
        Eventually.asserting(LIMIT, () -> {
            var cluster = api.cluster();
            assertThat(cluster.rows()).hasSize(ALL.size()).allMatch(row -> row.isHealthy());
            assertThat(cluster.operations()).isEmpty();
            assertThat(cluster.suspectedSince()).isEqualTo(Optional.empty());
        });
    }

    private int primary() {
        var name = api.cluster().leader().orElseThrow();
        return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
    }

    private List<String> startTimes() {
        return ALL.stream()
                .map(host -> sql(host, "select pg_postmaster_start_time()").orThrow())
                .toList();
    }

    private TestHosts.Result sql(int host, String statement) {
        return hosts.run(
                host,
                "cd /; runuser -u postgres -- timeout 60 psql -h %s/sockets -XAtqc \"%s\""
                        .formatted(home(host), statement));
    }

    private String agent(int host) {
        return hosts.run(host, "cat %s/agent/agent.pid".formatted(home(host)))
                .output()
                .strip();
    }

    private String parentOfAgent(int host) {
        return hosts.run(host, "cut -d' ' -f4 /proc/%s/stat".formatted(agent(host)))
                .output()
                .strip();
    }

    private String mainProcess(int host) {
        return hosts.run(
                        host,
                        "systemctl show --property=MainPID --value "
                                + unit(host).name())
                .orThrow()
                .strip();
    }

    private String cgroupOfAgent(int host) {
        return hosts.run(host, "cat /proc/%s/cgroup".formatted(agent(host))).orThrow();
    }

    private static AgentUnit unit(int host) {
        return new AgentUnit("postgres", BASE, CLUSTER.instance(host));
    }

    private static String home(int host) {
        return BASE + "/" + CLUSTER.instance(host);
    }

    private static int freePort() {
        return FreePort.on(List.of("127.0.0.1")).orElseThrow();
    }
}
