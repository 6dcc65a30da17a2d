package io.matriarch.agent.haproxy;

import static io.matriarch.core.testing.Eventually.asserting;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.matriarch.agent.pgbouncer.TestSidecars;
import io.matriarch.agent.rest.FakeInquiry;
import io.matriarch.agent.rest.RestServer;
import io.matriarch.agent.rest.Snapshot;
import io.matriarch.agent.rules.NoHttps;
import io.matriarch.agent.sidecar.FormerPrimaryProbe;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.supervisor.SidecarProcess;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real HAProxy checks the REST ports of a primary and two standbys. */
@Timeout(180)
final class ReplicaLagIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Lsn END = Lsn.parse("0/3000500");
    private static final List<Member> MEMBERS = IntStream.rangeClosed(1, 3)
            .mapToObj(seq -> new Member(InstanceId.parse("pg-lag-" + seq), new NodeAddress("127.7.9." + seq)))
            .toList();
    private static final Optional<InstanceId> PRIMARY =
            Optional.of(MEMBERS.getFirst().instance());

    private final Map<Integer, PostgresReport> servers = new ConcurrentHashMap<>();
    private final List<RestServer> agents = new ArrayList<>();
    private final FakeInquiry etcd = new FakeInquiry();
    private final Path directory;
    private final SidecarProcess haproxy;
    private final Routing routing;

    ReplicaLagIT(@TempDir Path directory) {
        this.directory = directory;
        var probe = new FormerPrimaryProbe(Ticker.system());
        haproxy = new SidecarProcess(
                "haproxy", directory, OsAccount.ofThisProcess(), new Waiting(Ticker.system(), Pause.real()), probe);
        routing = new Routing(directory.resolve("haproxy"), Ticker.system(), probe);
    }

    @AfterEach
    void stop() throws IOException {
        haproxy.stop();
        agents.forEach(RestServer::close);
    }

    @Test
    void aLaggingStandbyGetsNewSessionsOnlyWithoutAPrimary() throws IOException {
        servers.putAll(Map.of(1, server(ServerRole.PRIMARY, false), 2, standby(1, true), 3, standby(29, false)));
        start();
        assertReadsGoTo(2, 3);

        servers.put(3, standby(31, false));
        assertReadsGoTo(2);

        servers.put(2, standby(31, false));
        assertReadsGoTo(1);

        servers.put(1, PostgresReport.of(ServerState.STOPPED));
        assertReadsGoTo(2, 3);
    }

    @Test
    void onAHostThatIsCutOffFromThePrimaryTheLeaderKeyShowsThatItLives() throws IOException {
        servers.putAll(Map.of(2, standby(1, true), 3, standby(31, false)));
        start();
        assertReadsGoTo(2, 3);

        etcd.hasLeader = true;

        assertReadsGoTo(2);
    }

    @Test
    void aStandbyThatHasReplayedAllOfAnIdlePrimaryDoesNotLag() throws IOException {
        servers.putAll(Map.of(1, server(ServerRole.PRIMARY, false), 2, standby(600, true), 3, standby(600, false)));
        start();

        assertReadsGoTo(2);
    }

    private void start() throws IOException {
        for (var member : MEMBERS) {
            var config = config(member);
            agents.add(RestServer.start(
                    new InetSocketAddress(
                            InetAddress.ofLiteral(member.address().value()),
                            config.settings().restPort()),
                    NoHttps.configured(),
                    () -> Optional.of(snapshot(config)),
                    etcd,
                    Ticker.system()));
        }
        var facts =
                new SidecarFacts(config(MEMBERS.getFirst()), PRIMARY, false, Optional.empty(), false, Optional.empty());
        var sidecar = TestSidecars.haproxy(facts).orElseThrow();
        assertThat(haproxy.prepare(sidecar)).isEmpty();
        haproxy.start(sidecar);
        routing.consider(facts);
    }

    private void assertReadsGoTo(Integer... seqs) {
        asserting(LIMIT, () -> {
            try {
                routing.round();
            } catch (IOException starting) {
                throw new AssertionError(starting);
            }
            assertThat(routing.targets().orElseThrow().get("replica"))
                    .map(InstanceId::seq)
                    .containsExactly(seqs);
        });
    }

    private static PostgresReport standby(int secondsBehind, boolean streams) {
        return server(ServerRole.STANDBY, streams)
                .withSupplies(new ResourceHeadroom(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(Duration.ofSeconds(secondsBehind))))
                .withReplay(Optional.of(new PostgresReport.Replay(false, Optional.of(END), Optional.empty())));
    }

    private static PostgresReport server(ServerRole role, boolean streams) {
        var upstream = new PostgresReport.Upstream(
                Optional.of(MEMBERS.getFirst().address()), true, Optional.of(Duration.ZERO), Optional.of(END));
        return new PostgresReport(
                ServerState.RUNNING,
                Optional.of(role),
                Optional.empty(),
                Optional.empty(),
                Optional.of(END),
                Optional.of(END),
                Optional.of(upstream).filter(_ -> streams),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    private Snapshot snapshot(AgentConfig config) {
        var server = servers.getOrDefault(config.instance().seq(), PostgresReport.of(ServerState.UNKNOWN));
        var now = Ticker.system().nanos();
        var report = new AgentReport(
                1,
                config.instance(),
                new Epoch(1),
                server,
                Optional.empty(),
                Duration.ZERO,
                Optional.empty(),
                List.of(),
                Optional.empty());
        return new Snapshot(
                report,
                config,
                Optional.of(now + LIMIT.toNanos()),
                false,
                false,
                Optional.empty(),
                PRIMARY,
                now,
                JsonNodeFactory.instance.arrayNode(),
                0);
    }

    private AgentConfig config(Member self) {
        var services = List.of(
                service("primary", 16_571, "/primary", Optional.empty()),
                service("replica", 16_572, "/read-only", Optional.of("[? pg_role == `primary` ]")));
        return new AgentConfig(
                self.instance(),
                self.address(),
                directory.toString(),
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                ClusterSettings.defaults()
                        .withPeriphery(new SidecarSettings(services, Optional.of(new BalancerSpec(16_570))))
                        .withNamed(new TreeMap<>(Map.of("pg_replica_max_lag", "30s"))),
                MEMBERS,
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>());
    }

    private static ServiceSpec service(String suffix, int port, String check, Optional<String> backup) {
        return new ServiceSpec(
                suffix,
                Optional.empty(),
                port,
                16_573,
                check,
                ServiceSpec.ALL,
                backup,
                100,
                "roundrobin",
                Optional.empty());
    }
}
