package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Stock frameworks and plain sessions on port 5433 of a cluster that declares nothing about pooling. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class SessionPoolingSystemIT {
    private static final int MAX_CONNECTIONS = 120;

    /** A job queue that only notifications wake, and an ORM with a schema for each tenant. */
    private static final String APPLICATION = """
            const { run } = require('graphile-worker'), Knex = require('knex'), { Model } = require('objection');
            const connectionString = process.argv[2];
            run({ connectionString, pollInterval: 3600000, taskList: {
              note: (job, helpers) => helpers.query('insert into public.done values ($1)', [job.n]) } });
            class Invoice extends Model { static get tableName() { return 'invoice'; } }
            for (const tenant of ['a', 'b']) {
              const knex = Knex({ client: 'pg', connection: connectionString, searchPath: [tenant] });
              (async () => {
                for (let last = Date.now(); ; await new Promise((go) => setTimeout(go, 10))) {
                  try {
                    await Invoice.query(knex).insert({ tenant });
                    const row = await Invoice.query(knex).orderBy('id', 'desc').first();
                    console.log(row.tenant === tenant ? 'ok' : 'wrong', Date.now() - last);
                    last = Date.now();
                  } catch (error) { console.log('error', error.message); }
                }
              })();
            }""";

    private final AdoptionLab lab = new AdoptionLab(new LabNetwork("mxsp", "10.97.73"), AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);

    @AfterEach
    void removeLab() {
        lab.printLogs("pgbouncer");
        lab.close();
    }

    @Test
    void eachClientHasItsOwnSession() throws Exception {
        lab.build("", site.hosts());
        assertThat(site.apply(inventory())).contains("lc_ctype=C.UTF-8");
        lab.await("port 5433", () -> psql(5433, "select 1").equals("1"));

        reconnectRenewsTransactionPools();
        theDefaultComesWithTheNextApply();
        aUsersOwnModeComesAndGoes();
        frameworksWorkThroughASwitchover();
        aSwitchoverWaitsForOpenTransactions();
        asManyClientsFitAsOnTheServer();
        site.run("replay", site.name(), "--verify");
    }

    private String inventory() {
        return site.group(
                "",
                "pg_role: replica",
                "pgbackrest_enabled: false, pg_databases: [ { name: shop, owner: app }, { name: copy, owner: app },"
                        + " { name: latin, encoding: LATIN1 } ],"
                        + " pg_parameters: { shared_buffers: 32MB, max_connections: %d }".formatted(MAX_CONNECTIONS));
    }

    private void reconnectRenewsTransactionPools() throws SQLException {
        try (var connection = connect(5433)) {
            connection.setAutoCommit(false);
            var backend = ask(connection, "select pg_backend_pid()");

            assertThat(site.run("reconnect", site.name())).contains("pg-shop-1: pools renewed", "pg-shop-3");

            assertThat(ask(connection, "select pg_backend_pid()")).isEqualTo(backend);
            connection.commit();
            assertThat(ask(connection, "select pg_backend_pid()")).isNotEqualTo(backend);
        }
    }

    private void theDefaultComesWithTheNextApply() throws Exception {
        var clients = new ArrayList<Connection>();
        while (clients.size() < MAX_CONNECTIONS) {
            clients.add(connect(5433));
        }
        lab.files()
                .write(
                        lab.files().inventory(),
                        "all:\n  children:\n" + inventory().replace("pgbouncer_poolmode: transaction,", ""));
        var file = lab.files().inventory().toString();
        lab.await(
                "the refusal",
                () -> lab.matriarch("apply", file, "--dry-run").output().contains("declare pgbouncer_poolmode"));
        while (clients.size() > 1) {
            clients.removeLast().close();
        }
        try (var stays = clients.getFirst()) {
            ask(stays, "select set_config('app.tenant', 'left behind', false)");
            lab.await(
                    "the plan", () -> lab.matriarch("apply", file, "--dry-run").exitCode() != 1);

            assertThat(site.run("apply", file)).contains("take the default of pgbouncer_poolmode");

            lab.await(
                    "fresh connections",
                    () -> psql(5433, "select current_setting('app.tenant', true)")
                            .isEmpty());
            ask(stays, "select pg_advisory_lock(1)");
            assertThat(psql(5433, "select pg_try_advisory_lock(1)")).isEqualTo("f");
            site.run("reconnect", site.name());
            assertThat(ask(stays, "select pg_advisory_unlock(1)")).isEqualTo("t");
        }
    }

    /** A transaction is open when the user's mode is taken out again. */
    private void aUsersOwnModeComesAndGoes() throws Exception {
        var plain = inventory().replace("pgbouncer_poolmode: transaction,", "");
        site.apply(plain.replace("password: app-secret", "password: app-secret, pool_mode: transaction"));
        try (var open = connect(5433)) {
            lab.await("transaction pooling", () -> mode().equals("transaction"));
            open.setAutoCommit(false);
            ask(open, "select 1");

            site.apply(plain);

            lab.await("session pooling", () -> mode().equals("session"));
            open.commit();
            lab.await(
                    "the end of the shared backend",
                    () -> psql(5436, "select count(*) from pg_stat_activity where query = 'COMMIT'")
                            .equals("0"));
        }
    }

    private String mode() {
        return lab.shell(
                        1,
                        "%s/psql -h %s -p 6433 -U pgbouncer pgbouncer -XAtc 'show pools' | grep '^shop|app|' | grep -oE 'session|transaction' || true"
                                .formatted(AdoptionLab.BIN, site.home(1).resolve("pgbouncer-leader")))
                .strip();
    }

    private void frameworksWorkThroughASwitchover() throws Exception {
        var root = lab.files().root();
        AdoptionLab.install(
                "npm",
                "install",
                "--no-audit",
                "--ignore-scripts",
                "--prefix",
                root.toString(),
                "pg@8.16.3",
                "knex@3.1.0",
                "objection@3.1.5",
                "graphile-worker@0.16.6");
        migrate(
                1,
                "create table done (n int); create schema a; create schema b;"
                        + " create table a.invoice (id serial, tenant text); create table b.invoice (id serial, tenant text)");
        Files.writeString(root.resolve("application.js"), APPLICATION);
        var application = lab.start(
                "application",
                List.of(
                        "node",
                        root.resolve("application.js").toString(),
                        "postgres://app:app-secret@%s:5433/shop".formatted(lab.address(3))));
        runJobs(0);

        site.awaitStandbys();
        site.run("switchover", site.name(), "--candidate", "pg-shop-2");

        runJobs(5);
        migrate(2, "alter table done add column note text");
        var before = results().size();
        lab.await("the tenants", () -> results().size() > before + 20);
        application.end(Duration.ZERO);
        assertThat(results()).noneMatch(line -> line.startsWith("wrong"));
        assertThat(psql(5433, "select tenant from a.invoice union select tenant || '!' from b.invoice order by 1"))
                .isEqualTo("a\nb!");
        System.out.println("the longest pause of the ORM, in ms: "
                + results().stream()
                        .mapToInt(line -> Integer.parseInt(line.split(" ", 2)[1]))
                        .max());
        lab.shell(
                1,
                "export PGPASSWORD=app-secret PGHOST=%s PGPORT=5433 PGUSER=app; %2$s/pg_dump -Fc shop | %2$s/pg_restore -e -d copy"
                        .formatted(site.address(), AdoptionLab.BIN));
        assertThat(psql(5433, "select count(*) || lower(U&'\\00C9') from done")).isEqualTo("10é");
    }

    private List<String> results() {
        return AdoptionLab.read(lab.files().log("application"))
                .lines()
                .filter(line -> line.matches("(ok|wrong) \\d+"))
                .toList();
    }

    private void migrate(int version, String sql) throws Exception {
        Path directory = Files.createDirectories(lab.files().root().resolve("migrations"));
        Files.writeString(directory.resolve("V%d__step.sql".formatted(version)), sql);
        var flyway = Flyway.configure()
                .dataSource(url(5433), "app", "app-secret")
                .locations("filesystem:" + directory)
                .load();
        assertThat(flyway.migrate().migrationsExecuted).isOne();
        assertThat(flyway.migrate().migrationsExecuted).isZero();
    }

    private void runJobs(int done) throws InterruptedException {
        lab.await(
                "the worker's LISTEN",
                () -> psql(5436, "select count(*) from pg_stat_activity where query like 'LISTEN%'")
                        .equals("1"));
        for (var job = done + 1; job <= done + 5; job++) {
            psql(5436, "select graphile_worker.add_job('note', json_build_object('n', %d))".formatted(job));
            var count = Integer.toString(job);
            lab.await(
                    "job " + job, () -> psql(5436, "select count(*) from done").equals(count));
        }
    }

    /** One session is idle. The other has one transaction after the other, and loses only one that has just begun. */
    private void aSwitchoverWaitsForOpenTransactions() throws Exception {
        site.awaitStandbys();
        try (var idle = connect(5433);
                var busy = connect(5433);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            ask(idle, "select 1");
            ask(busy, "select 1");
            lab.await(
                    "the sessions in the plan",
                    () -> site.run("switchover", site.name(), "--dry-run").contains("2 sessions end on pg-shop-2"));
            var command = threads.submit(() -> site.run("switchover", site.name(), "--candidate", "pg-shop-1"));
            var logins = threads.submit(() -> {
                var answers = new ArrayList<String>();
                while (!command.isDone()) {
                    answers.add(psql(5433, "select 1"));
                }
                return answers;
            });
            busy.setAutoCommit(false);
            assertThatThrownBy(() -> {
                        while (!command.isDone()) {
                            ask(busy, "select pg_sleep(0.3)");
                            survives(busy, "insert into done values (0) returning pg_sleep(2)");
                        }
                    })
                    .isInstanceOf(SQLException.class);

            assertThat(command.get()).doesNotContain("outlasted");
            assertThat(logins.get()).contains("1").noneMatch(answer -> answer.contains("connection to server at"));
            assertThat(idle.isValid(5)).isFalse();
        }
    }

    private static void survives(Connection connection, String sql) {
        try {
            ask(connection, sql);
            connection.commit();
        } catch (SQLException ended) {
            throw new AssertionError("an open transaction was ended", ended);
        }
    }

    private void asManyClientsFitAsOnTheServer() throws Exception {
        site.awaitStandbys();
        var clients = new ArrayList<Connection>();
        try {
            assertThatThrownBy(() -> {
                        while (clients.size() <= MAX_CONNECTIONS) {
                            // The first half come through the pooler of a standby.
                            clients.add(connect(clients.size() < MAX_CONNECTIONS / 2 ? 6433 : 5433));
                            ask(clients.getLast(), "select 1");
                        }
                    })
                    .hasMessageContaining("query_wait_timeout");
            assertThat(clients).hasSizeGreaterThan(MAX_CONNECTIONS - 20);
            lab.await("the way out", () -> site.run("list", site.name()).contains("raise pg_max_conn"));
            assertThat(ask(clients.getFirst(), "select 1")).isEqualTo("1");
        } finally {
            for (var client : clients) {
                client.close();
            }
        }
        lab.await(
                "room on the server",
                () -> psql(5436, "select count(*) < 10 from pg_stat_activity where usename = 'app'")
                        .equals("t"));
    }

    private String url(int port) {
        return "jdbc:postgresql://%s:%d/shop?socketTimeout=20".formatted(lab.address(3), port);
    }

    private Connection connect(int port) throws SQLException {
        return DriverManager.getConnection(url(port) + "&prepareThreshold=0", "app", "app-secret");
    }

    private static String ask(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getString(1);
        }
    }

    /** The answer, or the error. */
    private String psql(int port, String sql) {
        return lab.shell(
                        3,
                        "PGCLIENTENCODING=UTF8 PGPASSWORD=app-secret %s/psql -h %s -p %d -U app shop -XAtq 2>&1 <<'SQL' || true\n%s\nSQL"
                                .formatted(AdoptionLab.BIN, lab.address(3), port, sql))
                .strip();
    }
}
