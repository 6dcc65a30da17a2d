package io.matriarch.agent.pgbouncer;

import static io.matriarch.core.testing.Eventually.asserting;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.rest.FakeInquiry;
import io.matriarch.agent.rest.RestServer;
import io.matriarch.agent.rules.NoHttps;
import io.matriarch.agent.runtime.Conditions;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sidecar.PrimaryChange;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.supervisor.SidecarSupervisor;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.protocol.etcd.LeaseTimings;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.PoolerSpec.PooledUser;
import io.matriarch.protocol.sidecar.SidecarSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two real servers with their PgBouncers and REST ports. A client on each host writes while the first hands over to the second. */
@Timeout(180)
final class SuccessorPoolerIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int PORT = 6943;
    private static final RoleName APP = new RoleName("app");
    private static final Waiting WAITING = new Waiting(Ticker.system(), Pause.real());

    private final LocalServers herd = LocalServers.streaming(2);
    private final Host old = new Host(herd.member(1));
    private final Host successor = new Host(herd.member(2));
    private final List<CompletableFuture<String>> writes = new ArrayList<>();

    private static final class Host {
        private final LocalServers.Animal member;
        private final SidecarSupervisor keeper;
        private final RestServer rest;

        Host(LocalServers.Animal member) {
            this.member = member;
            keeper = new SidecarSupervisor(
                    TestSidecars.home(member.home().directory()), LocalServers.account(), WAITING, new Conditions());
            try {
                rest = RestServer.start(
                                new InetSocketAddress(
                                        InetAddress.ofLiteral(address()),
                                        member.settings().cluster().restPort()),
                                NoHttps.configured(),
                                Optional::empty,
                                new FakeInquiry(),
                                Ticker.system())
                        .confirming(keeper::takesClientsIn);
            } catch (IOException taken) {
                throw new UncheckedIOException(taken);
            }
        }

        InstanceId id() {
            return member.settings().instance();
        }

        String address() {
            return member.settings().address().value();
        }

        Path pooler() {
            return member.home().directory().resolve(Pgbouncer.OF_LEADER);
        }

        void learnsOfPrimary(Host primary) {
            keeper.consider(new SidecarFacts(
                    config(), Optional.of(primary.id()), false, Optional.empty(), false, Optional.empty()));
        }

        void learnsOfSuccessor(int epoch, Host next, boolean serverMayWrite) {
            var change = new PrimaryChange(new Epoch(epoch), Optional.of(next.id()), true, serverMayWrite);
            keeper.consider(new SidecarFacts(
                    config(), Optional.empty(), true, Optional.empty(), false, Optional.empty(), Optional.of(change)));
            keeper.settle(LIMIT);
        }

        List<SortedMap<String, String>> show(String what) {
            try {
                return new PoolerConsole(pooler().resolve(Pgbouncer.socket(PORT)), WAITING)
                        .ask("SHOW " + what, row -> "postgres".equals(row.get("database")));
            } catch (IOException down) {
                throw new AssertionError(down);
            }
        }

        void awaitWaitingClients() {
            asserting(LIMIT, () -> assertThat(show("POOLS")).anyMatch(pool -> !"0".equals(pool.get("cl_waiting"))));
        }

        boolean leadsTo(Host other) {
            return other.address().equals(show("DATABASES").getFirst().get("host"));
        }

        Connection connect() throws SQLException {
            return DriverManager.getConnection(
                    "jdbc:postgresql://%1$s:%2$d/postgres?localSocketAddress=%1$s&sslmode=disable&preferQueryMode=simple&socketTimeout=60"
                            .formatted(address(), PORT),
                    "app",
                    "app");
        }

        AgentConfig config() {
            var settings = member.settings();
            var pooler = new PoolerSpec(
                    PORT - 1,
                    PoolMode.TRANSACTION,
                    List.of(),
                    List.of(new PooledUser(APP, Optional.empty(), Optional.empty())));
            return new AgentConfig(
                    id(),
                    settings.address(),
                    member.home().directory().resolve("..").normalize().toString(),
                    Optional.empty(),
                    List.of(),
                    new LeaseTimings(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(1)),
                    settings.cluster().withPeriphery(SidecarSettings.NONE.withPooler(Optional.of(pooler))),
                    settings.members(),
                    new Secret("s"),
                    new Secret("s"),
                    new TreeMap<>(Map.of(APP, new Secret("app"))));
        }

        void killPooler() {
            Processes.in(pooler())
                    .forEach(process -> ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly));
        }

        /** Its agent and its pooler end. */
        void lose() {
            keeper.close();
            rest.confirming(_ -> Optional.empty());
            killPooler();
        }

        void close() {
            keeper.close();
            var last = new SidecarSupervisor(
                    TestSidecars.home(member.home().directory()), LocalServers.account(), WAITING, new Conditions());
            last.consider(
                    new SidecarFacts(config(), Optional.empty(), false, Optional.empty(), true, Optional.empty()));
            last.close();
            rest.close();
        }
    }

    /** Leaves both poolers paused, each with a write that waits. */
    @BeforeEach
    void beginTheSwitchover() throws SQLException {
        old.member.execute("create user app password 'app'", "create table t (n int)", "grant insert on t to app");
        for (var host : List.of(old, successor)) {
            host.learnsOfPrimary(old);
            asserting(LIMIT, () -> assertThat(writeThrough(host)).isEqualTo("committed"));
        }
        var clients = List.of(old.connect(), successor.connect());
        old.learnsOfSuccessor(2, successor, true);
        clients.forEach(
                client -> writes.add(CompletableFuture.supplyAsync(() -> write(client), Thread::startVirtualThread)));
        asserting(LIMIT, () -> assertThat(old.show("POOLS")).anyMatch(pool -> "2".equals(pool.get("cl_waiting"))));
    }

    @AfterEach
    void stop() {
        old.close();
        successor.close();
        herd.close();
    }

    @Test
    void clientsWaitAtTheSuccessorAndCommitBeforeTheOldPrimaryLearnsOfThePromotion() {
        successor.learnsOfSuccessor(2, successor, false);
        assertThat(old.leadsTo(successor)).isFalse();
        stopOldPrimary();
        successor.awaitWaitingClients();
        assertThat(writes).noneMatch(CompletableFuture::isDone);

        promoteSuccessor();

        assertBothWritesAreOn(successor);
    }

    @Test
    void theOldPrimaryPassesThemOnAlthoughItCanCreateNoFile() throws IOException {
        for (var file : List.of(Pgbouncer.CONFIGURATION, "process")) {
            Files.createDirectories(old.pooler().resolve("next").resolve(file).resolve("in the way"));
        }
        successor.learnsOfSuccessor(2, successor, false);
        stopOldPrimary();
        promoteSuccessor();

        assertBothWritesAreOn(successor);
    }

    @Test
    void anAbortReleasesThemOnTheOldPrimary() {
        successor.learnsOfSuccessor(2, successor, false);
        stopOldPrimary();
        successor.awaitWaitingClients();

        successor.learnsOfSuccessor(3, old, false);
        assertThat(successor.leadsTo(old)).isFalse();
        old.learnsOfSuccessor(3, old, false);
        asserting(LIMIT, () -> assertThat(successor.leadsTo(old)).isTrue());
        assertThat(old.leadsTo(successor)).isFalse();
        LocalServers.assertDone(old.member.server().startPrimary());
        LocalServers.awaitState(old.member, ServerState.RUNNING);
        old.learnsOfPrimary(old);

        assertBothWritesAreOn(old);
    }

    @Test
    void theLossOfTheSuccessorReleasesThemOnTheOldPrimary() {
        successor.learnsOfSuccessor(2, successor, false);
        stopOldPrimary();
        successor.awaitWaitingClients();

        successor.lose();
        old.learnsOfSuccessor(3, old, false);
        LocalServers.assertDone(old.member.server().startPrimary());
        LocalServers.awaitState(old.member, ServerState.RUNNING);
        old.learnsOfPrimary(old);

        assertAllAreAnsweredAndWritesGoTo(old);
    }

    @Test
    void theLossOfTheOldPrimaryReleasesThoseOfTheSuccessor() {
        successor.learnsOfSuccessor(2, successor, false);
        var held = CompletableFuture.supplyAsync(() -> writeThrough(successor), Thread::startVirtualThread);
        successor.awaitWaitingClients();

        old.lose();
        LocalServers.assertDone(old.member.server().kill());
        promoteSuccessor();

        assertThat(held.join()).isEqualTo("committed");
        assertAllAreAnsweredAndWritesGoTo(successor);
    }

    @Test
    void aSuccessorThatMissesTheAbortLeadsThemBack() {
        successor.learnsOfSuccessor(2, successor, false);
        var held = CompletableFuture.supplyAsync(() -> writeThrough(successor), Thread::startVirtualThread);
        successor.awaitWaitingClients();

        old.learnsOfPrimary(old);

        assertThat(held.join()).isEqualTo("committed");
        assertThat(writes).map(CompletableFuture::join).containsOnly("committed");
        assertThat(successor.keeper.takesClientsIn(new Epoch(2))).contains(false);
    }

    @Test
    void aPrimaryThatHasNeverStoppedTakesThemBackAtOnce() {
        successor.learnsOfSuccessor(2, successor, false);
        old.learnsOfPrimary(old);

        successor.learnsOfSuccessor(3, old, false);

        asserting(LIMIT, () -> assertThat(successor.leadsTo(old)).isTrue());
        assertBothWritesAreOn(old);
    }

    @Test
    void theyStayWhereTheyAreUntilTheSuccessorHoldsThem() {
        stopOldPrimary();
        assertThat(successor.keeper.takesClientsIn(new Epoch(2))).contains(false);
        LocalServers.assertDone(successor.member.server().promote(LIMIT));
        assertThat(old.leadsTo(successor)).isFalse();

        successor.learnsOfSuccessor(2, successor, true);
        successor.learnsOfPrimary(successor);

        assertBothWritesAreOn(successor);
    }

    @Test
    void withAnOlderAgentTheyFollowOnceTheSuccessorIsPrimary() {
        successor.rest.confirming(_ -> Optional.empty());
        stopOldPrimary();
        promoteSuccessor();
        successor.keeper.settle(LIMIT);
        assertThat(old.leadsTo(successor)).isFalse();

        old.learnsOfPrimary(successor);

        assertBothWritesAreOn(successor);
    }

    @Test
    void aPoolerThatDiesWhileItHoldsClientsStartsOnlyForAPrimary() {
        successor.learnsOfSuccessor(2, successor, false);
        successor.killPooler();
        asserting(
                LIMIT,
                () -> assertThat(successor.keeper.takesClientsIn(new Epoch(2))).isEmpty());

        assertThat(WAITING.until(
                        WAITING.deadline(Duration.ofSeconds(3)),
                        Duration.ofMillis(100),
                        () -> !Processes.in(successor.pooler()).isEmpty()))
                .isFalse();
        stopOldPrimary();
        promoteSuccessor();
        asserting(LIMIT, () -> assertThat(writeThrough(successor)).isEqualTo("committed"));
    }

    private void stopOldPrimary() {
        LocalServers.assertDone(old.member.server().stop(LIMIT));
        old.learnsOfSuccessor(2, successor, false);
    }

    private void promoteSuccessor() {
        LocalServers.assertDone(successor.member.server().promote(LIMIT));
        successor.learnsOfPrimary(successor);
    }

    private void assertAllAreAnsweredAndWritesGoTo(Host primary) {
        assertThat(writes)
                .allSatisfy(write ->
                        assertThat(write).succeedsWithin(LIMIT).asString().doesNotContain("read-only"));
        asserting(LIMIT, () -> assertThat(writeThrough(primary)).isEqualTo("committed"));
    }

    private void assertBothWritesAreOn(Host primary) {
        assertThat(writes).map(CompletableFuture::join).containsExactly("committed", "committed");
        assertThat(primary.member.query("select count(*) from t")).isEqualTo("4");
    }

    private static String writeThrough(Host host) {
        try {
            return write(host.connect());
        } catch (SQLException refused) {
            return refused.toString();
        }
    }

    private static String write(Connection client) {
        try (client;
                var statement = client.createStatement()) {
            statement.execute("insert into t values (1)");
            return "committed";
        } catch (SQLException failure) {
            return failure.toString();
        }
    }
}
