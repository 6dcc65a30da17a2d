package io.matriarch.agent.haproxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.matriarch.agent.haproxy.RoutingRules.Server;
import io.matriarch.agent.pgbouncer.TestSidecars;
import io.matriarch.agent.sidecar.FormerPrimaryProbe;
import io.matriarch.agent.sidecar.PrimaryChange;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.supervisor.LosableHost;
import io.matriarch.agent.supervisor.SidecarProcess;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.sidecar.BalancerSpec;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real HAProxy in front of two members, whose servers answer with their number. The test runs the rounds and moves their clock. */
@Timeout(120)
class RoutingIT {

    private static final int POOLED = 16_551;
    private static final int READ_ONLY = 16_552;
    private static final int DIRECT = 16_553;
    private static final int SERVER = 16_554;
    private static final int POOLER = 16_555;
    private static final int CLOSED = -1;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicIntegerArray statuses = new AtomicIntegerArray(new int[] {200, 404});
    private final List<HttpServer> agents = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final FormerPrimaryProbe probe = new FormerPrimaryProbe(Ticker.system());
    private final Path directory;
    private final SidecarProcess haproxy;
    private final LosableHost firstServer;
    private Routing routing;
    private volatile String namedPrimary = "pg-route-1";

    RoutingIT(@TempDir Path directory) throws IOException {
        this.directory = directory;
        haproxy = new SidecarProcess(
                "haproxy", directory, OsAccount.ofThisProcess(), new Waiting(Ticker.system(), Pause.real()), probe);
        routing = new Routing(directory.resolve("haproxy"), nanos::get, probe);
        firstServer = new LosableHost(address(1, SERVER), address(1, POOLER));
    }

    @BeforeEach
    void start() throws IOException {
        for (var member : List.of(1, 2)) {
            agents.add(startAgent(member));
            listen(member, POOLER);
            listen(member, POOLER + 1);
        }
        listen(2, SERVER);
        var sidecar = TestSidecars.haproxy(facts(1)).orElseThrow();
        assertThat(haproxy.prepare(sidecar)).isEmpty();
        haproxy.start(sidecar);
        await(1, Server::passes);
        await(2, server -> !server.status().startsWith("UP"));
        consider(facts(1));
    }

    @AfterEach
    void stop() throws Exception {
        haproxy.stop();
        agents.forEach(agent -> agent.stop(0));
        firstServer.close();
        for (var resource : resources) {
            resource.close();
        }
    }

    @Test
    void aSilentAgentEndsNoSessionUntilItsServerIsFailedOver() throws Exception {
        var before = connect();
        assertThat(answers(before)).containsOnly(1);
        assertThat(haproxy.reload(TestSidecars.haproxy(facts(1)).orElseThrow())).isEmpty();
        var rest = agents.getFirst().getAddress();
        agents.getFirst().stop(0);
        try (var fullListenQueue = new LosableHost(rest, agents.getLast().getAddress())) {
            fullListenQueue.lose();
            await(1, server -> server.fails() && server.check().equals("L4TOUT"));
            pass(30);
            var meanwhile = connect();
            assertThat(answers(before)).containsOnly(1);
            assertThat(answers(meanwhile)).containsOnly(1);
            assertThat(probe.canFinishTransactions(address(1, POOLER + 1))).isFalse();

            consider(facts(2));

            assertThat(answers(before)).containsOnly(CLOSED);
            assertThat(answers(meanwhile)).containsOnly(CLOSED);
            assertThat(answers(connect())).containsOnly(2);
        }
    }

    @Test
    void sessionsToALostHostEndBeforeItsChecksFail() throws Exception {
        var sessions = connect();
        assertThat(answers(sessions)).containsOnly(1);
        var known = facts(1);
        routing.lose(known.leader().orElseThrow());
        routing.round();
        assertThat(answers(sessions)).as("while it is still the primary").containsOnly(1);

        var change = new PrimaryChange(new Epoch(2), Optional.empty(), false, false);
        routing.lose(known.leader().orElseThrow());
        consider(new SidecarFacts(
                known.config(), known.leader(), true, Optional.empty(), false, Optional.empty(), Optional.of(change)));

        assertThat(answers(sessions)).containsOnly(CLOSED);
    }

    @Test
    void aRefusedCheckEndsSessionsOnlyAfterTheGracePeriod() throws Exception {
        var sessions = connect();
        statuses.set(0, 503);
        await(1, Server::fails);
        routing.round();
        // The time for which this agent was stopped does not count.
        nanos.addAndGet(Duration.ofMinutes(5).toNanos());
        pass(18);
        assertThat(answers(sessions)).containsOnly(1);
        assertThat(answers(connect())).containsOnly(1);

        pass(3);

        assertThat(answers(sessions)).containsOnly(CLOSED);
        assertThat(answers(connect())).containsOnly(CLOSED);
    }

    @Test
    void aSessionFromBeforeAReloadEndsWhenItsServerStaysUnreachable() throws Exception {
        var sessions = connect();
        assertThat(answers(sessions)).containsOnly(1);
        assertThat(haproxy.reload(TestSidecars.haproxy(facts(1)).orElseThrow())).isEmpty();
        agents.getFirst().stop(0);
        firstServer.lose();
        await(1, server -> server.fails() && server.mayBeUnreachable());

        pass(21);

        assertThat(answers(sessions)).containsExactly(1, 1, CLOSED);
    }

    @Test
    void pooledSessionsSurviveASwitchoverAndACrashOfAnAgentThatKnowsOfIt() throws Exception {
        var sessions = connect();
        assertThat(answers(sessions)).containsOnly(1);
        statuses.set(0, 404);
        statuses.set(1, 200);
        namedPrimary = "pg-route-2";
        consider(facts(2));
        assertThat(answers(sessions)).containsExactly(1, 1, CLOSED);
        pass(9);

        agents.getFirst().stop(0);
        await(1, Server::hasSilentAgent);
        pass(30);
        assertThat(answers(sessions)).containsExactly(1, 1, CLOSED);

        agents.set(0, startAgent(1));
        await(1, server -> server.check().startsWith("L7"));
        pass(30);

        assertThat(answers(sessions)).containsExactly(1, 1, CLOSED);
    }

    @Test
    void pooledSessionsEndIfTheAgentCrashesBeforeItKnowsTheNewPrimary() throws Exception {
        var sessions = connect();
        assertThat(answers(sessions)).containsOnly(1);
        statuses.set(0, 404);
        statuses.set(1, 200);
        consider(facts(2));
        pass(9);

        agents.getFirst().stop(0);
        await(1, Server::hasSilentAgent);
        routing.round();

        assertThat(answers(sessions)).containsOnly(CLOSED);
    }

    @Test
    void sessionsToAFrozenPrimaryEndWhenItIsReplaced() throws Exception {
        var sessions = connect();
        assertThat(answers(sessions)).containsOnly(1);
        statuses.set(0, 503);
        statuses.set(1, 200);
        consider(facts(2));
        await(1, Server::fails);
        routing.round();

        assertThat(answers(sessions)).containsExactly(CLOSED, 1, CLOSED);
    }

    @Test
    void aNewAgentEndsSessionsOnlyIfThePrimaryWasReplacedMeanwhile() throws Exception {
        var sessions = connect();
        assertThat(answers(sessions)).containsOnly(1);
        agents.getFirst().stop(0);
        await(1, Server::hasSilentAgent);
        routing = new Routing(directory.resolve("haproxy"), nanos::get, probe);
        consider(
                new SidecarFacts(facts(1).config(), Optional.empty(), true, Optional.empty(), false, Optional.empty()));
        consider(facts(1));
        assertThat(answers(sessions)).containsOnly(1);

        routing = new Routing(directory.resolve("haproxy"), nanos::get, probe);
        consider(facts(2));

        assertThat(answers(sessions)).containsOnly(CLOSED);
    }

    @Test
    void theChecksAloneShowAFailover() throws Exception {
        var sessions = connect();
        assertThat(answers(sessions)).containsOnly(1);
        agents.getFirst().stop(0);
        statuses.set(1, 200);
        await(1, Server::fails);
        await(2, Server::passes);

        routing.round();

        assertThat(answers(sessions)).containsExactly(CLOSED, 1, CLOSED);
    }

    @Test
    void theFallbackNeedsNoAgentAndIsOffWhileThePrimaryIsInDoubt() throws Exception {
        agents.forEach(agent -> agent.stop(0));
        await(1, Server::fails);
        assertThat(answers(connect())).containsOnly(1);

        var usual = facts(1);
        var settings = usual.config().settings();
        var standby = settings.withInterior(
                settings.databaseSettings().from(new UpstreamSpec(new NodeAddress("127.7.8.9"), 5432)));
        for (var doubt : List.of(
                new SidecarFacts(usual.config(), usual.leader(), true, Optional.empty(), false, Optional.empty()),
                new SidecarFacts(
                        usual.config().withHandsOff(),
                        usual.leader(),
                        false,
                        Optional.empty(),
                        false,
                        Optional.empty()),
                facts(1, standby))) {
            consider(doubt);
            assertThat(answers(connect())).containsOnly(CLOSED);
        }
    }

    private HttpServer startAgent(int member) throws IOException {
        var agent = HttpServer.create(address(member, ClusterSettings.defaults().restPort()), 0);
        agent.createContext("/", exchange -> {
            exchange.sendResponseHeaders(statuses.get(member - 1), namedPrimary.length());
            exchange.getResponseBody().write(namedPrimary.getBytes(StandardCharsets.US_ASCII));
            exchange.close();
        });
        agent.start();
        return agent;
    }

    private void consider(SidecarFacts facts) throws IOException {
        routing.consider(facts);
        routing.round();
    }

    /** The pause is for the handshakes. */
    private void pass(int seconds) throws IOException, InterruptedException {
        routing.round();
        for (var passed = 0; passed < seconds; passed += 3) {
            Pause.real().pause(Duration.ofMillis(100));
            nanos.addAndGet(Duration.ofSeconds(3).toNanos());
            routing.round();
        }
    }

    private void await(int member, Predicate<Server> state) {
        Eventually.within(TIMEOUT, () -> {
            try {
                var statistics = HaproxySocket.ask(directory.resolve("haproxy/admin.sock"), "show stat");
                return RoutingRules.parse(facts(1), statistics).stream()
                                .filter(server -> server.member().seq() == member)
                                .filter(state)
                                .count()
                        == 3;
            } catch (IOException starting) {
                return false;
            }
        });
    }

    private List<Socket> connect() throws IOException {
        var sessions = new ArrayList<Socket>();
        for (var port : List.of(POOLED, READ_ONLY, DIRECT)) {
            var session = new Socket(address(1, port).getAddress(), port);
            session.setSoTimeout((int) TIMEOUT.toMillis());
            sessions.add(session);
            resources.add(session);
        }
        return sessions;
    }

    private static List<Integer> answers(List<Socket> sessions) throws IOException {
        var answers = new ArrayList<Integer>();
        for (var session : sessions) {
            try {
                session.getOutputStream().write(new byte[8]);
                answers.add(session.getInputStream().read());
            } catch (SocketException reset) {
                answers.add(CLOSED);
            }
        }
        return answers;
    }

    private void listen(int member, int port) throws IOException {
        var server = new ServerSocket(port, 50, address(member, port).getAddress());
        var acceptor = Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    var session = server.accept();
                    Thread.startVirtualThread(() -> serve(session, member));
                }
            } catch (IOException _) {
                // The test has ended.
            }
        });
        resources.add(server);
        resources.add(acceptor::join);
    }

    private static void serve(Socket session, int member) {
        try (session) {
            while (session.getInputStream().readNBytes(8).length == 8) {
                session.getOutputStream().write(member);
            }
        } catch (IOException _) {
            // HAProxy has ended the session.
        }
    }

    private static InetSocketAddress address(int member, int port) {
        return new InetSocketAddress("127.7.8." + member, port);
    }

    private static ServiceSpec service(int port, int destination, String check) {
        return new ServiceSpec(
                "port" + port,
                Optional.empty(),
                port,
                destination,
                check,
                ServiceSpec.ALL,
                Optional.empty(),
                100,
                "roundrobin",
                Optional.of("inter 200ms rise 1 fall 2 on-marked-down shutdown-sessions"));
    }

    private SidecarFacts facts(int primary) {
        var services = List.of(
                service(POOLED, POOLER, "/primary"),
                service(READ_ONLY, POOLER, "/read-only"),
                service(DIRECT, SERVER, "/primary"));
        var pooler = new PoolerSpec(POOLER, PoolMode.TRANSACTION, List.of(), List.of());
        return facts(
                primary,
                ClusterSettings.defaults()
                        .withPeriphery(new SidecarSettings(services, Optional.of(new BalancerSpec(16_550)))
                                .withPooler(Optional.of(pooler))));
    }

    private SidecarFacts facts(int primary, ClusterSettings settings) {
        var members = IntStream.of(1, 2)
                .mapToObj(seq -> new Member(InstanceId.parse("pg-route-" + seq), new NodeAddress("127.7.8." + seq)))
                .toList();
        var config = new AgentConfig(
                members.getFirst().instance(),
                members.getFirst().address(),
                directory.toString(),
                Optional.empty(),
                List.of(),
                new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                settings,
                members,
                new Secret("s"),
                new Secret("s"),
                new TreeMap<>());
        return new SidecarFacts(
                config,
                Optional.of(members.get(primary - 1).instance()),
                false,
                Optional.empty(),
                false,
                Optional.empty());
    }
}
