package io.matriarch.app.system;

import static io.matriarch.app.system.TlsLab.FILES;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.tls.CertificateAuthority;
import io.matriarch.orchestrator.tls.Pem;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS is turned on and off, renewed and moved to another CA while clients write. Needs root. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class TlsSystemIT {

    private static final int POOLED_PRIMARY = 5433;
    private static final int DIRECT_PRIMARY = 5436;
    private static final int LEADER_POOLER = 6433;
    private static final List<Integer> SERVING = List.of(5432, 6432, LEADER_POOLER);
    private static final String SESSIONS = "pgbouncer_poolmode: session";

    private final RealTime time = RealTime.real();
    private final Path directory;

    TlsSystemIT(@TempDir Path directory) {
        this.directory = directory;
    }

    private interface Scenario {
        void in(TlsLab tls) throws Exception;
    }

    @Test
    void aQuorumClusterChangesBackAndOverWithAStandbyDown() throws Exception {
        try (var lab = Lab.build(new LabNetwork("mxtq", "10.97.40"), settings(0), 3, time, _ -> {})) {
            run(lab, tls -> changeUnderWrites(tls, false, true));
        }
    }

    @Test
    void anAsyncClusterOfTheFirstReleaseStaysAsItIsThenChangesOverAndBack() throws Exception {
        var released = TlsLab.run(List.of("../scripts/released-build", "a4210895"));
        assertThat(released.status()).as(released.output()).isZero();
        var jar = Path.of(released.output().lines().toList().getLast());
        try (var lab = Lab.build(jar, new LabNetwork("mxtl", "10.97.41"), settings(1 << 20), 3, time, _ -> {})) {
            run(lab, tls -> {
                ColdUpgrade.stop(lab, lab.hosts());
                lab.orchestrator().start();
                tls.await("the upgrade", lab::isHealthy);
                tls.await("the new agents to report their clients", () -> !tls.lacksClients());
                assertThat(tls.apply())
                        .as("the apply that takes the changed defaults")
                        .doesNotContain("pg_tls");
                assertThat(tls.apply()).contains("no changes");
                assertThat(tls.primary().ask("show ssl")).contains("off");
                changeUnderWrites(tls, true, false);
            });
        }
    }

    private void changeUnderWrites(TlsLab tls, boolean... steps) throws Exception {
        var lab = tls.lab();
        var standby = tls.standbys().getFirst();
        var down = tls.standbys().getLast();
        var up = List.of(tls.primary(), standby);
        var started = tls.startTimes(up);
        var epoch = lab.api().cluster().epoch();

        try (var direct = writers(standby, DIRECT_PRIMARY);
                var pooled = writers(standby, POOLED_PRIMARY);
                var twoPoolers = writers(standby, LEADER_POOLER)) {
            tls.awaitWrites(direct, pooled, twoPoolers);
            for (var on : steps) {
                crash(tls, down);
                tls.begin("pg_tls: " + on);
                tls.awaitReplication(List.of(standby), on ? "verify-full" : "prefer");
                tls.awaitWrites(direct, pooled, twoPoolers);

                down.boot();
                tls.awaitReplication(tls.standbys(), on ? "verify-full" : "disable");
                assertThat(tls.primary()
                                .ask("select count(*) from pg_stat_replication join pg_stat_ssl using (pid) where ssl"))
                        .contains(on ? "2" : "0");
                if (on) {
                    tls.assertVerifiedThroughEveryPort(lab.hosts(), export(tls));
                } else {
                    tls.await("ssl is off", () -> tls.primary().ask("show ssl").equals(Optional.of("off")));
                }
                tls.awaitWrites(direct, pooled, twoPoolers);
            }
            switchHttpsOnAndOff(tls, direct, pooled);
        }
        assertThat(tls.startTimes(up)).isEqualTo(started);
        assertThat(lab.api().cluster().epoch()).isEqualTo(epoch);
    }

    private void switchHttpsOnAndOff(TlsLab tls, ServiceClients... clients) throws Exception {
        var hosts = tls.lab().hosts();
        tls.begin("patroni_ssl_enabled: true");
        tls.await(
                "checks over HTTPS",
                () -> hosts.stream()
                        .allMatch(host ->
                                hosts.stream().allMatch(other -> haproxy(host).contains("verifyhost " + other))));
        var root = export(tls);
        assertThat(tls.curl("https", tls.primary(), "/cluster", root).output())
                .contains("https://%s:8008/patroni".formatted(hosts.getLast().address()))
                .doesNotContain("http://");
        assertThat(tls.curl("http", tls.primary(), "/primary", root).output()).contains("400");
        time.sleep(Duration.ofSeconds(4));
        tls.awaitWrites(clients);

        tls.primary().freezeAgent(true);
        time.sleep(Duration.ofMillis(2_500));
        tls.primary().freezeAgent(false);
        tls.awaitWrites(clients);

        tls.begin("patroni_ssl_enabled: false");
        tls.await(
                "checks over HTTP",
                () -> hosts.stream().noneMatch(host -> haproxy(host).contains("check-ssl")));
        assertThat(tls.curl("http", tls.primary(), "/primary", root).status()).isZero();
        time.sleep(Duration.ofSeconds(3));
        tls.awaitWrites(clients);
    }

    @Test
    void aNewClusterRenewsItsCertificatesAndFollowsAnotherCa() throws Exception {
        try (var lab = Lab.build(new LabNetwork("mxtr", "10.97.42"), settings(0), 3, time, _ -> {})) {
            run(lab, this::renewAndChangeTheCa);
        }
    }

    private void renewAndChangeTheCa(TlsLab tls) throws Exception {
        var lab = tls.lab();
        tls.awaitReplication(tls.standbys(), "verify-full");
        var builtIn = export(tls);
        tls.apply(SESSIONS, "patroni_ssl_enabled: true");
        tls.assertVerifiedThroughEveryPort(lab.hosts(), builtIn);
        var started = tls.startTimes(lab.hosts());
        var own = CertificateAuthority.create("own", Instant.now(), new SecureRandom());
        var root = Files.writeString(directory.resolve("own.crt"), own.chainPem());
        var key = Files.writeString(directory.resolve("own.key"), own.keyPem().value());

        try (var pooled = writers(lab.hosts().getLast(), POOLED_PRIMARY);
                var twoPoolers = writers(lab.hosts().getLast(), LEADER_POOLER)) {
            tls.awaitWrites(pooled, twoPoolers);
            tls.restartOrchestrator(
                    "matriarch.tls { ca-certificate-file = \"%s\", ca-key-file = \"%s\", validity = 100s }"
                            .formatted(root, key));
            tls.await(
                    "certificates of the user's CA",
                    () -> served(tls).stream().allMatch(one -> own.hasIssued(Pem.of(List.of(one)))));
            var first = served(tls);
            tls.await("a renewal", () -> served(tls).stream().noneMatch(first::contains));
            tls.assertVerifiedThroughEveryPort(lab.hosts(), root);
            tls.await(
                    "the metric",
                    () -> tls.curl("https", tls.primary(), "/metrics", root)
                            .output()
                            .lines()
                            .anyMatch(line -> line.startsWith("matriarch_instance_certificate_not_after_seconds")
                                    && line.endsWith("service=\"pgbouncer\"} "
                                            + tls.served(tls.primary(), 6432)
                                                    .getNotAfter()
                                                    .toInstant()
                                                    .getEpochSecond())));
            tls.awaitWrites(pooled, twoPoolers);
        }
        assertThat(tls.startTimes(lab.hosts())).isEqualTo(started);
        assertThat(tls.matriarch("events", "pg-live", "--output", "json")).doesNotContain("PRIVATE KEY");
        assertThat(FILES.node(tls.primary().instance()).resolve("agent/agent.log"))
                .content()
                .doesNotContain("PRIVATE KEY");
    }

    @Test
    void replicationSurvivesALostJournalAFailoverByAgentsAndANewInstance() throws Exception {
        try (var lab = Lab.build(new LabNetwork("mxtj", "10.97.43"), settings(0), 3, time, _ -> {})) {
            run(lab, this::loseTheJournalAndFailOver);
        }
    }

    private void loseTheJournalAndFailOver(TlsLab tls) throws Exception {
        var lab = tls.lab();
        var lost = export(tls);
        try (var pooled = writers(lab.hosts().getLast(), POOLED_PRIMARY)) {
            tls.awaitWrites(pooled);
            lab.orchestrator().kill();
            Files.delete(FILES.orchestrator().resolve("journal.mv.db"));
            lab.orchestrator().start();
            tls.apply();
            tls.await("the adoption", lab::isHealthy);
            tls.awaitWrites(pooled);
        }
        tls.assertVerifiedThroughEveryPort(lab.hosts(), lost);

        var failed = tls.primary();
        var others = tls.standbys();
        lab.orchestrator().kill();
        failed.crash();
        var survivor = others.getFirst();
        tls.await(
                "a failover by agents",
                () -> tls.psql(survivor.address(), survivor, POOLED_PRIMARY, lost, ServiceClients.WRITE)
                                .status()
                        == 0);
        failed.boot();
        lab.startAgent(failed);
        tls.awaitReplication(tls.standbys(), "verify-full");
        tls.assertVerifiedThroughEveryPort(lab.hosts(), lost);

        lab.orchestrator().start();
        tls.await("the orchestrator", lab::isHealthy);
        tls.matriarch("remove", "pg-live", failed.toString(), "--delete-data", "--yes");
        var present = export(tls);
        tls.assertVerifiedThroughEveryPort(others, present);
        assertThat(tls.psql(failed.address(), survivor, 5432, present, "select 1")
                        .output())
                .contains("does not match host name");
        tls.apply();
        tls.awaitReplication(tls.standbys(), "verify-full");
        tls.assertVerifiedThroughEveryPort(lab.hosts(), present);
    }

    private static void run(Lab lab, Scenario scenario) throws Exception {
        var tls = new TlsLab(lab);
        try {
            tls.await("the database", () -> createsTable(tls));
            scenario.in(tls);
        } catch (AssertionError | Exception failure) {
            System.err.println("the logs are kept in " + lab.keepLogs());
            throw failure;
        }
    }

    private static boolean createsTable(TlsLab tls) {
        try (var connection = ServiceClients.connect(url(tls.lab().hosts().getLast(), POOLED_PRIMARY), "live");
                var statement = connection.createStatement()) {
            statement.execute("create table if not exists seen (at timestamptz default now())");
            return true;
        } catch (SQLException notYet) {
            return false;
        }
    }

    private Path export(TlsLab tls) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "ca", ".crt"), tls.matriarch("ca", "export"));
    }

    private static void crash(TlsLab tls, LabHost host) throws InterruptedException {
        tls.await("a healthy cluster", tls.lab()::isHealthy);
        host.crash();
        tls.await("the loss of " + host, () -> !tls.lab().isHealthy());
    }

    private static List<X509Certificate> served(TlsLab tls) {
        return tls.lab().hosts().stream()
                .flatMap(host -> SERVING.stream().map(port -> tls.served(host, port)))
                .toList();
    }

    private static String haproxy(LabHost host) {
        return TlsLab.run(List.of(
                        "cat",
                        FILES.node(host.instance())
                                .resolve("haproxy/haproxy.cfg")
                                .toString()))
                .output();
    }

    private static ServiceClients writers(LabHost host, int port) {
        return new ServiceClients(url(host, port), ServiceClients.WRITE, 1);
    }

    private static String url(LabHost host, int port) {
        return "jdbc:postgresql://%s:%d/live".formatted(host.address(), port);
    }

    private static ClusterSettings settings(long rpoBytes) {
        var defaults = ClusterSettings.defaults();
        return defaults.withRtoAndRpo(defaults.rto(), rpoBytes);
    }
}
