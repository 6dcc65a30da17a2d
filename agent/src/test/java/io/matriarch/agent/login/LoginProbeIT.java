package io.matriarch.agent.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.access.AccessWatch;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.sql.UnixSocketFactory;
import io.matriarch.agent.system.OsAccount;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.agent.system.Signal;
import io.matriarch.core.observation.Timings;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.sidecar.PoolMode;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.SidecarSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LoginProbeIT {

    private static final RoleName APP = new RoleName("app");
    private static final Duration RTO = Duration.ofSeconds(9);

    private final LocalServers herd = LocalServers.streaming(1);
    private final LocalServers.Animal member = herd.member(1);
    private final Map<String, String> conditions = new TreeMap<>();
    private final AtomicLong nanos = new AtomicLong();
    private final LoginProbe probe = new LoginProbe(
            member.home(),
            nanos::get,
            new AccessWatch(
                    member.home(), new ServerFiles(OsAccount.ofThisProcess()), nanos::get, (_, _) -> {}, () -> {}),
            (name, text) -> conditions.compute(name, (_, _) -> text.orElse(null)));
    private long started;

    @BeforeEach
    void createUser() {
        member.execute("create user app password 'app'", "create database shop");
    }

    @AfterEach
    void stop() {
        herd.close();
    }

    @Test
    void givesUpAServerThatRefusesOrNeverAnswers() throws Exception {
        var log = member.log();
        assertThat(probeTwice()).isEmpty();
        assertThat(conditions).isEmpty();
        assertThat(member.log()).isEqualTo(log);

        var frozen = postmaster();
        Signal.STOP.send(frozen);
        Eventually.within(
                LocalServers.LIMIT, () -> Processes.alive(frozen).orElseThrow().isStopped());
        assertThat(probeTwice()).contains("new connections fail: the postmaster is frozen");
        restart();
        assertThat(probeTwice()).isEmpty();

        Signal.TERM.send(postmaster());
        Eventually.within(LocalServers.LIMIT, () -> member.log().contains("smart shutdown"));
        assertThat(probeTwice().orElseThrow()).contains("shutting down");
        restart();

        var map = member.home().data().resolve("global/pg_filenode.map");
        var aside = Files.move(map, map.resolveSibling("aside"));
        assertThat(probeTwice()).as("the last restart has not helped").isEmpty();
        assertThat(conditions.values()).singleElement().asString().contains("pg_filenode.map");
        Files.move(aside, map);
        assertThat(probeTwice()).isEmpty();
        Files.delete(map);
        assertThat(probeTwice().orElseThrow()).contains("pg_filenode.map");
    }

    @Test
    void sparesAServerWhoseLoginsFailForOtherReasons() throws Exception {
        try (var session = member.superuser();
                var sql = session.createStatement()) {
            sql.execute("begin; lock pg_authid");
            assertThat(probeTwice()).isEmpty();
            assertThat(conditions.values()).singleElement().asString().contains("no answer");
            try (var waiting = sql.executeQuery("select count(*) from pg_locks where not granted")) {
                waiting.next();
                assertThat(waiting.getInt(1)).isOne();
            }

            sql.execute("rollback");
            assertThat(probeTwice()).isEmpty();
            sql.execute("alter role all set session_preload_libraries = missing");
            assertThat(probeTwice()).isEmpty();
            assertThat(conditions.values()).singleElement().asString().contains("missing");
            sql.execute("alter role all reset all");
        }
        var sessions = new ArrayList<Connection>();
        try {
            while (true) {
                sessions.add(DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1/postgres?sslmode=disable&user=postgres&socketFactory=%s&socketFactoryArg=%s"
                                .formatted(
                                        UnixSocketFactory.class.getName(),
                                        ServerFiles.socket(
                                                member.home().sockets(),
                                                member.settings().cluster().port()))));
            }
        } catch (SQLException full) {
            assertThat(full.getSQLState()).isEqualTo("53300");
            assertThat(probeTwice()).isEmpty();
            assertThat(conditions).isEmpty();
        }
        for (var session : sessions) {
            session.close();
        }
        Eventually.asserting(LocalServers.LIMIT, () -> member.execute("select"));
        var oid = member.query("select oid from pg_database where datname = 'postgres'");
        Files.delete(member.home().data().resolve("base/" + oid + "/pg_filenode.map"));
        assertThat(probeTwice()).as("one damaged database").isEmpty();
    }

    @Test
    void saysWhyAPooledUserCannotLogInAndWhichBackendWasKilled() throws Exception {
        assertReported(
                "alter role app password 'other'", "password authentication failed", "alter role app password 'app'");
        assertReported("alter role app nologin", "NOLOGIN", "alter role app login");
        assertReported("alter role app valid until '2001-01-01'", "expired", "alter role app valid until 'infinity'");
        assertReported(
                "revoke connect on database shop from public",
                "none of the pooled",
                "grant connect on database shop to app");
        assertReported("alter role app set session_preload_libraries = missing", "missing", "alter role app reset all");
        assertReported(
                "alter database shop owner to app; alter database shop connection limit 0",
                "its database shop",
                "alter database shop connection limit -1");
        assertReported("alter role app rename to other", "does not exist", "alter role other rename to app");

        var backend = Long.parseLong(
                member.query("select min(pid) from pg_stat_activity where application_name = 'matriarch'"));
        var cause = new CompletableFuture<Optional<String>>();
        member.server().onExit(() -> cause.complete(member.server().exitCause()));
        ProcessHandle.of(backend).orElseThrow().destroyForcibly();
        assertThat(cause.get().orElseThrow())
                .matches("(server process|client backend) \\(PID %d\\) was terminated by signal 9: Killed"
                        .formatted(backend));
    }

    private void assertReported(String change, String cause, String remedy) {
        member.execute(change);
        assertThat(probeTwice()).isEmpty();
        assertThat(conditions.values()).singleElement().asString().contains("user app cannot log in", cause);
        member.execute(remedy);
        assertThat(probeTwice()).isEmpty();
        assertThat(conditions).isEmpty();
    }

    private Optional<String> probeTwice() {
        var server = new LoginProbe.Server(config(), started, false, true);
        probe.watch(server);
        assertThat(probe.probe(server)).isEmpty();
        nanos.addAndGet(RTO.toNanos());
        return probe.probe(server);
    }

    private long postmaster() throws IOException {
        return Long.parseLong(Files.readAllLines(member.home().data().resolve("postmaster.pid"))
                .getFirst());
    }

    private void restart() {
        LocalServers.assertDone(member.server().kill());
        LocalServers.assertDone(member.server().startPrimary());
        LocalServers.awaitState(member, ServerState.RUNNING);
        started++;
    }

    private AgentConfig config() {
        var own = member.settings();
        var role = new RoleSpec(APP, 1, true, false, false, false, true, false, false, -1, List.of(), Optional.empty());
        var pooler = new PoolerSpec(
                6432,
                PoolMode.TRANSACTION,
                List.of(PoolerSpec.PooledDatabase.of(new DatabaseName("shop"))),
                List.of(new PoolerSpec.PooledUser(APP, Optional.empty(), Optional.empty())));
        var settings = LocalServers.declared(
                        own.cluster(), own.cluster().port(), List.of(role), List.of(), new TreeMap<>())
                .withRtoAndRpo(RTO, 0)
                .withPeriphery(SidecarSettings.NONE.withPooler(Optional.of(pooler)));
        return new AgentConfig(
                own.instance(),
                own.address(),
                "/",
                Optional.empty(),
                List.of(),
                Timings.of(settings).lease(),
                settings,
                own.members(),
                own.postgresPassword(),
                own.replicationPassword(),
                new TreeMap<>(Map.of(APP, new Secret("app"))));
    }
}
