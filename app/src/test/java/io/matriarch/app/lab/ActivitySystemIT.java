package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.matriarch.orchestrator.activity.ActivityBody;
import io.matriarch.orchestrator.wire.WireJson;
import io.matriarch.protocol.activity.LockNode;
import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.SessionOrigin;
import io.matriarch.protocol.activity.VacuumBlocker;
import io.matriarch.simulator.lab.LabNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code matriarch activity} on real servers, with the proxies of Debian 12 and of Debian 13. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
public final class ActivitySystemIT {

    private static final String VARS = """
            pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB, max_connections: 100, max_prepared_transactions: 2, autovacuum: "off" }""";
    private static final String USERS = """
            pg_users: [ { name: app, password: app-secret, pool_mode: session }, { name: web, password: app-secret }, \
            { name: admin, password: app-secret, superuser: true } ], \
            pg_databases: [ { name: shop, owner: app }, { name: small, owner: web, pool_size: 1, pool_reserve: 0 } ]""";

    private final AdoptionLab lab = new AdoptionLab(new LabNetwork("mxac", "10.97.91"), AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);
    private final List<Client> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /** Shows the test the port from which the driver has connected. */
    public static final class Sockets extends SocketFactory {
        private static volatile Socket last;

        @Override
        public Socket createSocket() {
            last = new Socket();
            return last;
        }

        @Override
        public Socket createSocket(String host, int port) {
            throw new AssertionError("the driver connects by itself");
        }

        @Override
        public Socket createSocket(String host, int port, InetAddress from, int fromPort) {
            return createSocket(host, port);
        }

        @Override
        public Socket createSocket(InetAddress host, int port) {
            return createSocket("", port);
        }

        @Override
        public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort) {
            return createSocket("", port);
        }
    }

    private record Client(String name, Connection connection, String address) {
        Client run(String sql) throws SQLException {
            try (var statement = connection.createStatement()) {
                statement.execute(sql);
            }
            return this;
        }
    }

    @AfterEach
    void removeLab() {
        lab.printLogs("agent.log");
        lab.close();
        threads.shutdownNow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowDatabaseIsDiagnosedAndCured(boolean newProxies) throws Exception {
        if (newProxies) {
            lab.useNewPgbouncer();
            lab.useOfDebian13("/usr/sbin/haproxy");
        }
        lab.build("", site.hosts());
        site.apply(site.group("", "pg_role: replica", VARS)
                .replace("pg_users: [ { name: app, password: app-secret } ]", USERS));
        lab.await(
                "the service ports",
                () -> site.hosts().stream()
                        .allMatch(host -> Stream.of(5433, 5434, 5436, 5438).allMatch(port -> answers(host, port))));

        assertAll(Stream.<Executable>of(
                        this::everyPortOfEveryHostShowsItsClient,
                        this::aLockQueueIsShownAndEnded,
                        this::aQueueOfAPoolIsShown,
                        this::tablesAndStatementsAreShownWhateverUsersDo,
                        this::anAbandonedStatementHasNoClient,
                        this::aLockThatBlocksLoginsIsShown,
                        this::itWorksWhenAllConnectionsAreUsedUp,
                        this::aClientIsFollowedThroughAFormerPrimaryAndAFormerWorker,
                        this::itWorksWithoutAnAgentAndBesideALostHost)
                .map(stage -> () -> {
                    disconnect();
                    stage.execute();
                }));
        assertThat(site.run("events", site.name(), "--output", "json"))
                .doesNotContain("update cards", "failover-started");
    }

    private void everyPortOfEveryHostShowsItsClient() throws Exception {
        for (var host : site.hosts()) {
            for (var port : List.of(5432, 5433, 5434, 5436, 5438, 6432, 6433)) {
                connect("app", "shop", host, port).run("select 1");
                connect("web", "shop", host, port).run("begin; select 1");
            }
        }
        // The client of a shared connection is known only for a transaction that is older than the reading.
        site.run("activity", site.name());
        var activity = read();

        assertThat(activity.members()).allMatch(member -> member.problems().isEmpty());
        assertThat(activity.members().getFirst().server().orElseThrow().sessions())
                .filteredOn(session -> session.application().equals(Optional.of("matriarch")))
                .isNotEmpty()
                .allMatch(Session::internal);
        assertThat(site.run("logs", site.name(), "--source", "pgbouncer")).doesNotContain("access from unix socket");
        assertThat(clients)
                .allSatisfy(client -> assertThat(
                                sessionOf(client, activity).origin().client())
                        .as(client.name())
                        .contains(client.address()));
    }

    private void aLockQueueIsShownAndEnded() throws Exception {
        var owner = connect("app", "shop", 1, 5432)
                .run("create table cards as select generate_series(1, 1000) id; grant all on cards to web");
        var holder = connect("web", "shop", 2, 5433).run("begin; update cards set id = 4111 where id = 1");
        owner.run("delete from cards where id > 300 and id < 1000");
        owner.connection().close(); // This publishes its statistics.
        var forRow = start(connect("app", "shop", 3, 5433), "update cards set id = 0 where id = 1", 1);
        var migration = connect("app", "shop", 3, 5436);
        var altering = start(migration, "alter table cards add note text", 2);
        var reader = connect("web", "shop", 1, 5433);
        var reading = start(reader, "select count(*) from cards", 3);

        var text = site.run("activity", site.name());
        var activity = read();
        var primary = activity.members().getFirst();
        var cause = sessionOf(holder, activity).pid();

        assertThat(text)
                .contains(
                        holder.address() + " via pg-shop-2:5433",
                        "a row of public.cards",
                        "AccessExclusiveLock on public.cards",
                        "4111");
        assertThat(primary.lockTree().getFirst()).isEqualTo(new LockNode(cause, 0, 3));
        assertThat(primary.lockTree())
                .contains(new LockNode(sessionOf(reader, activity).pid(), 2, 0));
        assertThat(primary.server().orElseThrow().vacuumBlockers())
                .extracting(VacuumBlocker::name)
                .contains(Integer.toString(cause));
        assertThat(site.run("activity", site.name(), "--tables")).containsPattern("public.cards +699 ");

        site.run(
                "activity",
                site.name(),
                "--cancel",
                Integer.toString(sessionOf(migration, activity).pid()));
        assertThatThrownBy(() -> altering.get(10, TimeUnit.SECONDS)).hasMessageContaining("due to user request");
        reading.get(10, TimeUnit.SECONDS);
        migration.run("select 1");
        site.run("activity", site.name(), "--terminate", Integer.toString(cause), "--dry-run");
        assertThat(forRow).isNotDone();
        site.run("activity", site.name(), "--terminate", Integer.toString(cause), "--reason", "blocks the till");
        forRow.get(10, TimeUnit.SECONDS);
        assertThat(site.run("events", site.name()))
                .contains("terminate session %d (web in shop, from %s)".formatted(cause, holder.address()));
        var sender = site.sql("select min(pid) from pg_stat_replication");
        assertThat(lab.matriarch("activity", site.name(), "--terminate", sender).output())
                .contains("belongs to PostgreSQL");
    }

    private void aQueueOfAPoolIsShown() throws Exception {
        var second = connect("web", "small", 2, 5433);
        connect("web", "small", 1, 5433).run("begin; select 1");
        var _ = threads.submit(() -> second.run("select 1"));

        lab.await(
                "the queue",
                () -> read().members().getFirst().pools().stream()
                        .anyMatch(pool -> pool.database().equals("small")
                                && pool.waiting() == 1
                                && pool.longestWait().isPositive()));
    }

    private void tablesAndStatementsAreShownWhateverUsersDo() throws Exception {
        site.sql("create database latin template template0 encoding 'LATIN1' locale 'C'");
        var latin = connect("admin", "latin", 1, 5432)
                .run("create table größe as select 1 i; delete from größe")
                .run("begin; select 'größe \033[2J'");
        connect("admin", "shop", 1, 5432)
                .run("select pg_sleep(0.5), count(*) from cards")
                .run("begin; lock cards; prepare transaction 'left'");
        var _ = start(connect("app", "shop", 1, 5432), "select from cards", 1);
        connect("admin", "small", 1, 5432).run("begin; lock pg_class");

        assertThat(sessionOf(latin, read()).statement().orElseThrow()).contains("größe \033[2J");
        assertThat(site.run("activity", site.name())).contains("prepared transaction left", "größe ?[2J");
        assertThat(site.run("activity", site.name(), "--statements", "--tables"))
                .contains("pg_sleep($1)", "public.cards", "database small: a transaction locks");
        assertThat(site.sql("select count(*) from pg_locks where not granted")).isEqualTo("1");
        // Unlike LOCK, this leaves the catalogs below the views alone.
        connect("admin", "postgres", 1, 5432)
                .run("begin; alter view pg_stat_activity rename to a; alter view pg_locks rename to b");
        assertThat(site.run("activity", site.name())).contains("waits for AccessShareLock on public.cards");
        connect("admin", "shop", 1, 5432).run("rollback prepared 'left'");
    }

    private void anAbandonedStatementHasNoClient() throws Exception {
        lab.await(
                "the locks to go",
                () -> site.sql("select count(*) from pg_lock_status() where not granted")
                        .equals("0"));
        connect("app", "shop", 1, 5432).run("begin; lock cards");
        var impatient = connect("app", "shop", 2, 5433);
        var _ = start(impatient, "select from cards -- password 'hunter2'", 1);
        impatient.connection().abort(Runnable::run);

        lab.await(
                "the pooler to hang up",
                () -> sessionOf(impatient, read()).origin().via().isEmpty());
        var session = sessionOf(impatient, read());
        assertThat(session.origin().client()).isEmpty();
        assertThat(session.statement().orElseThrow()).contains("password ***");
    }

    private void aLockThatBlocksLoginsIsShown() throws Exception {
        var holder = connect("admin", "postgres", 1, 5432).run("begin; lock pg_class");

        lab.await(
                "the way through template1",
                () -> read().members().getFirst().server().isPresent());
        assertThat(sessionOf(holder, read()).state()).contains("idle in transaction");
        holder.run("rollback");
    }

    private void itWorksWhenAllConnectionsAreUsedUp() throws Exception {
        var first = connect("app", "shop", 2, 5433).run("begin; select 1");
        assertThatThrownBy(() -> {
                    for (var i = 0; i < 200; i++) {
                        connect("admin", "shop", 1, 5432);
                    }
                })
                .hasMessageContaining("too many clients");

        var activity = read();

        assertThat(sessionOf(first, activity).origin().client()).contains(first.address());
        assertThat(site.run("activity", site.name(), "--tables", "--statements"))
                .contains("public.cards");
        site.run(
                "activity",
                site.name(),
                "--terminate",
                Integer.toString(sessionOf(first, activity).pid()));
        assertThatThrownBy(() -> first.run("select 1")).isInstanceOf(SQLException.class);
    }

    private void aClientIsFollowedThroughAFormerPrimaryAndAFormerWorker() throws Exception {
        var client = connect("web", "shop", 3, 5433).run("select 1");
        site.awaitStandbys();
        site.run("switchover", site.name(), "--candidate", "pg-shop-2");
        var log = site.home(3).resolve("haproxy/haproxy.log");
        var before = AdoptionLab.read(log).length();
        lab.shell(3, "kill -USR2 $(cut -d' ' -f1 %s)".formatted(site.home(3).resolve("haproxy/process")));
        lab.await("the reload", () -> AdoptionLab.read(log).substring(before).contains("Loading success"));
        client.run("begin; select 1");
        site.run("activity", site.name(), "--all");

        assertThat(sessionOf(client, read()).origin())
                .isEqualTo(new SessionOrigin(
                        Optional.of(client.address()),
                        List.of("haproxy pg-shop-3:5433", "pgbouncer pg-shop-1:6433", "pgbouncer pg-shop-2:6433"),
                        true));
    }

    private void itWorksWithoutAnAgentAndBesideALostHost() throws Exception {
        site.awaitStandbys();
        var client = connect("app", "shop", 3, 5432);
        // A new orchestrator has no connection that it has kept.
        lab.orchestrator().kill();
        lab.shell(3, "rm " + site.home(3).resolve("agent/query.sock"));
        lab.crash(1);
        lab.orchestrator().start();

        lab.await(
                "the other members",
                () -> read().members().stream()
                                .filter(member -> member.server().isPresent())
                                .count()
                        == 2);
        assertThat(sessionOf(client, read()).origin().client()).contains(client.address());
        assertThat(site.run("activity", site.name())).contains("pg-shop-1: its host is unreachable");
    }

    private boolean answers(int host, int port) {
        try {
            connect("app", "shop", host, port).run("select 1");
            return true;
        } catch (SQLException notYet) {
            return false;
        } finally {
            disconnect();
        }
    }

    private Client connect(String role, String database, int host, int port) throws SQLException {
        var name = "%s-%d-%d-%d".formatted(role, host, port, System.nanoTime());
        var connection = DriverManager.getConnection(
                "jdbc:postgresql://%s:%d/%s?preferQueryMode=simple&loginTimeout=10&ApplicationName=%s&socketFactory=%s"
                        .formatted(lab.address(host), port, database, name, Sockets.class.getName()),
                role,
                "app-secret");
        var socket = Sockets.last;
        clients.add(
                new Client(name, connection, socket.getLocalAddress().getHostAddress() + ":" + socket.getLocalPort()));
        return clients.getLast();
    }

    private void disconnect() {
        for (var client : clients) {
            try {
                client.connection().abort(Runnable::run);
            } catch (SQLException failed) {
                throw new AssertionError(failed);
            }
        }
        clients.clear();
    }

    /** Returns once that many sessions wait for a lock. */
    private Future<Client> start(Client client, String sql, int waiting) throws InterruptedException {
        var running = threads.submit(() -> client.run(sql));
        lab.await(
                "the wait of " + sql,
                () -> site.sql("select count(*) from pg_locks where not granted")
                        .equals(Integer.toString(waiting)));
        return running;
    }

    private ActivityBody read() {
        try {
            return WireJson.lenient()
                    .readValue(lab.get("/v1/clusters/%s/activity".formatted(site.name())), ActivityBody.class);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static Session sessionOf(Client client, ActivityBody activity) {
        return activity.members().stream()
                .flatMap(member -> member.server().stream())
                .flatMap(server -> server.sessions().stream())
                .filter(session -> session.application().equals(Optional.of(client.name())))
                .min(Comparator.comparing(session -> session.state().equals(Optional.of("idle"))))
                .orElseThrow(() -> new AssertionError("no session of " + client.name()));
    }
}
