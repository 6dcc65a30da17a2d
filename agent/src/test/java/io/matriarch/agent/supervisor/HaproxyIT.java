package io.matriarch.agent.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.matriarch.agent.haproxy.HaproxySocket;
import io.matriarch.agent.haproxy.HaproxyVersion;
import io.matriarch.agent.pgbouncer.TestSidecars;
import io.matriarch.agent.sidecar.FormerPrimaryProbe;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.ProgramRunner;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class HaproxyIT {

    private static final String ADDRESS = "127.7.6.32";
    private static final InetSocketAddress SERVICE = new InetSocketAddress(ADDRESS, 16_541);
    private static final InetSocketAddress SERVER = new InetSocketAddress(ADDRESS, 16_542);
    private static final int STATS_PORT = 16_543;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void closesAClientThatIsStillBeingConnectedWhenItsSessionIsShutDown(@TempDir Path directory) throws Exception {
        var facts = facts(directory);
        var agent = HttpServer.create(
                new InetSocketAddress(ADDRESS, facts.config().settings().restPort()), 0);
        agent.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        agent.start();
        var haproxy = new SidecarProcess(
                "haproxy",
                directory,
                OsAccount.ofThisProcess(),
                new Waiting(Ticker.system(), Pause.real()),
                new FormerPrimaryProbe(Ticker.system()));
        try (var host = new LosableHost(SERVER, SERVER);
                var client = new Socket()) {
            host.lose();
            var sidecar = TestSidecars.haproxy(facts).orElseThrow();
            assertThat(haproxy.prepare(sidecar)).isEmpty();
            haproxy.start(sidecar);
            Eventually.within(
                    TIMEOUT, () -> statistics().lines().anyMatch(line -> line.matches(".*,pg-lost-1,.*,UP,.*")));
            client.connect(SERVICE);
            client.getOutputStream().write(new byte[8]);
            client.setSoTimeout((int) TIMEOUT.toMillis());
            Eventually.within(TIMEOUT, () -> statistics().contains(",pg-lost-1,0,0,1,"));

            HaproxySocket.ask(
                    directory.resolve("haproxy/admin.sock"), "shutdown sessions server pg-lost-default/pg-lost-1");

            assertThat(client.getInputStream().read()).isEqualTo(-1);
        } finally {
            agent.stop(0);
            haproxy.stop();
        }
    }

    @Test
    void tellsTheAgentWhatItNeedsToHoldAnAnswer(@TempDir Path directory) throws Exception {
        var facts = facts(directory);
        var status = new AtomicInteger(200);
        var checks = new ConcurrentSkipListSet<String>();
        var agent = HttpServer.create(
                new InetSocketAddress(ADDRESS, facts.config().settings().restPort()), 0);
        var oldWorkers = new AtomicReference<String>();
        agent.createContext("/", exchange -> {
            var headers = exchange.getRequestHeaders();
            if (headers.getFirst("X-Haproxy-Server-State").contains(" scur=0/0;")) {
                oldWorkers.set(headers.getFirst("X-Old-Workers"));
            }
            checks.add(
                    headers.getFirst("X-Haproxy-Server-State").split(";", -1)[0] + ", " + headers.getFirst("Prefer"));
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        agent.start();
        var haproxy = new SidecarProcess(
                "haproxy",
                directory,
                OsAccount.ofThisProcess(),
                new Waiting(Ticker.system(), Pause.real()),
                new FormerPrimaryProbe(Ticker.system()));
        try {
            var sidecar = TestSidecars.haproxy(facts).orElseThrow();
            assertThat(haproxy.prepare(sidecar)).isEmpty();
            haproxy.start(sidecar);
            Eventually.within(TIMEOUT, () -> checks.contains("UP, wait=3"));
            assertThat(oldWorkers).hasValue("maybe");
            assertThat(haproxy.announceNoFormerWorkers(sidecar)).isTrue();
            Eventually.within(TIMEOUT, () -> "none".equals(oldWorkers.get()));
            assertThat(haproxy.reload(sidecar)).isEmpty();
            Eventually.within(TIMEOUT, () -> "maybe".equals(oldWorkers.get()));
            checks.clear();

            status.set(503);

            Eventually.within(TIMEOUT, () -> checks.contains("DOWN, wait=3"));
        } finally {
            agent.stop(0);
            haproxy.stop();
        }
    }

    @Test
    void thePooledPrimaryNeverCountsAsIdle(@TempDir Path directory) {
        var pooler = new PoolerSpec(
                SERVER.getPort(), PoolMode.TRANSACTION, List.of(), List.of(), Optional.empty(), Optional.empty());

        assertThat(TestSidecars.haproxy(facts(directory, Optional.of(pooler)))
                        .orElseThrow()
                        .files()
                        .get("haproxy.cfg"))
                .contains("hdr Prefer wait=3")
                .doesNotContain("X-Old-Workers");
    }

    @Test
    void leavesTheFilterOutBeforeVersion26(@TempDir Path directory) {
        assertThat(HaproxyVersion.parse("HAProxy version 2.4.24-0ubuntu0.22.04.1")
                        .map(HaproxyVersion::takesFilter))
                .contains(false);
        assertThat(HaproxyVersion.installed(new ProgramRunner(OsAccount.ofThisProcess(), directory))
                        .map(HaproxyVersion::takesFilter))
                .contains(true);
        assertThat(TestSidecars.haproxy(facts(directory), false)
                        .orElseThrow()
                        .files()
                        .get("haproxy.cfg"))
                .doesNotContain("filter");
    }

    private static String statistics() {
        try (var page = URI.create("http://%s:%d/;csv".formatted(ADDRESS, STATS_PORT))
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notYet) {
            return "";
        }
    }

    private static SidecarFacts facts(Path directory) {
        return facts(directory, Optional.empty());
    }

    private static SidecarFacts facts(Path directory, Optional<PoolerSpec> pooler) {
        var self = new Member(InstanceId.parse("pg-lost-1"), new NodeAddress(ADDRESS));
        var service = new ServiceSpec(
                "default",
                Optional.empty(),
                SERVICE.getPort(),
                SERVER.getPort(),
                "/primary",
                ServiceSpec.ALL,
                Optional.empty(),
                10,
                "roundrobin",
                Optional.empty());
        var config = new AgentConfig(
                self.instance(),
                self.address(),
                directory.toString(),
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                ClusterSettings.defaults()
                        .withPeriphery(new SidecarSettings(List.of(service), Optional.of(new BalancerSpec(STATS_PORT)))
                                .withPooler(pooler)),
                List.of(self),
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>());
        return new SidecarFacts(config, Optional.of(self.instance()), false, Optional.empty(), false, Optional.empty());
    }
}
