package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.logical.PlainServer;
import io.matriarch.agent.logical.Shop;
import io.matriarch.agent.sql.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * {@code matriarch import} from PostgreSQL 12 and 15 into a cluster of 18, under a client with a ledger. {@code -Dimport.sample=FILE} adds
 * a script, such as that of a public sample database, to the source of the first case. Needs root.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // made before all tests
final class ImportSystemIT {

    private static final String PASSWORD = "source-s3cret";
    private static final String ROLES =
            "CREATE ROLE app LOGIN PASSWORD 'app'; CREATE ROLE reader LOGIN PASSWORD 'reader'";

    enum Victim {
        SOURCE,
        ORCHESTRATOR,
        PRIMARY
    }

    private UpgradeLab cluster;
    private PlainServer twelve;
    private PlainServer fifteen;

    @BeforeAll
    void build() throws Exception {
        cluster = new UpgradeLab(18, List.of());
        cluster.lab.keepLogs();
        cluster.environment.put("PGPASSWORD", PASSWORD);
        var address = cluster.lab.net().addressOfClients();
        twelve = new PlainServer(UpgradeBinaries.installed(12).resolve("bin"), address);
        fifteen = new PlainServer(UpgradeBinaries.installed(15).resolve("bin"), address);
        for (var source : List.of(twelve, fifteen)) {
            source.sql(
                    "postgres",
                    ROLES + "; CREATE ROLE mover LOGIN REPLICATION IN ROLE app PASSWORD '%s'".formatted(PASSWORD));
        }
        here("postgres", ROLES);
    }

    @AfterAll
    void close() throws IOException {
        for (var source : new PlainServer[] {twelve, fifteen}) {
            if (source != null) {
                source.close();
            }
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private String here(String database, String sql) throws Exception {
        var run = cluster.client(
                cluster.primary(),
                18,
                "psql",
                "-XAtq",
                "-d",
                database,
                "-c",
                "SET default_transaction_read_only = off",
                "-c",
                sql);
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }

    private Shop shop(PlainServer source, String database) throws Exception {
        var create = "CREATE DATABASE %s OWNER app".formatted(database);
        source.sql("postgres", create);
        here("postgres", create);
        source.sql(database, "CREATE EXTENSION hstore; SET ROLE app; " + Shop.SCHEMA);
        var shop = new Shop(() -> source.connect(database, "app", "app"));
        shop.awaitWrites();
        return shop;
    }

    private UpgradeLab.Run command(String action, String... options) throws Exception {
        return cluster.matriarch(
                Stream.concat(Stream.of("import", action, cluster.lab.cluster().value()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private String succeeds(String action, String... options) throws Exception {
        var run = command(action, options);
        assertThat(run.exitCode()).as(run.output()).isZero();
        return run.output();
    }

    private String fails(String action, String... options) throws Exception {
        var run = command(action, options);
        assertThat(run.exitCode()).as(run.output()).isEqualTo(1);
        return run.output();
    }

    private static String from(PlainServer source, String database) {
        return "--from=postgresql://mover@%s:%d/%s".formatted(source.address, source.port, database);
    }

    /** The step of the only import by the journal; empty without one. */
    private String step() {
        var step = "";
        for (var event : cluster.lab.api().events(1).events()) {

            step = switch (event.path("type").asText()) {
                case "import-started" -> "check";
                case "import-advanced" -> event.path("step").asText().toLowerCase(Locale.ROOT);
                case "import-ended" -> event.path("last").asBoolean() ? "" : step;
                default -> step;
            };
        }
        return step;
    }

    private void awaitStep(String... steps) throws InterruptedException {
        cluster.await("the step " + List.of(steps), () -> List.of(steps).contains(step()));
    }

    private Connection application(String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s/%s".formatted(cluster.primary().address(), database), "app", "app");
    }

    private void assertMoved(PlainServer source, String database, Shop shop) throws Exception {
        shop.close();
        assertThat(here(database, "SELECT id FROM ledger").lines().collect(Collectors.toSet()))
                .containsAll(shop.acknowledged);
        assertThat(here(database, Shop.DIGEST)).isEqualTo(source.sql(database, Shop.DIGEST));
        assertThat(source.sql(
                        database, "SELECT slot_name FROM pg_replication_slots WHERE database = current_database()"))
                .isEmpty();
        try (var app = application(database)) {
            assertThat(Sql.values(app, "INSERT INTO ledger DEFAULT VALUES RETURNING twice"))
                    .containsExactly("2");
        }
    }

    @Test
    @Order(1)
    void importsFrom12And15SideBySide() throws Exception {
        try (var old = shop(twelve, "old");
                var recent = shop(fifteen, "recent")) {
            var sample = System.getProperty("import.sample");
            if (sample != null) {
                fifteen.run(
                        "psql",
                        "-Xq",
                        "-v",
                        "ON_ERROR_STOP=1",
                        "-h",
                        fifteen.address,
                        "-p",
                        Integer.toString(fifteen.port),
                        "-U",
                        "postgres",
                        "-f",
                        sample,
                        "recent");
            }
            twelve.sql("old", "SET ROLE app; CREATE TABLE keyless (n int)");
            assertThat(fails("start", from(twelve, "old"), "--dry-run"))
                    .contains("ALTER TABLE public.keyless REPLICA IDENTITY FULL;", "--accept-locale");
            twelve.sql("old", "ALTER TABLE keyless REPLICA IDENTITY FULL");
            assertThat(succeeds("start", from(twelve, "old"), "--accept-locale", "--dry-run", "--output=json"))
                    .contains("\"status\" : \"dry-run\"");
            assertThat(twelve.sql(
                            "old",
                            "SELECT pubname FROM pg_publication UNION ALL SELECT slot_name FROM pg_replication_slots"))
                    .isEmpty();

            succeeds("start", from(twelve, "old"), "--accept-locale", "--no-wait");
            succeeds("start", from(fifteen, "recent"), "--accept-locale");
            cluster.await("both copies", () -> cluster.hasEvent(1, "import of old: following the source"));
            assertThatThrownBy(() -> application("old")).hasMessageContaining("permission denied");
            assertThat(succeeds("status"))
                    .containsPattern("old .* following .*")
                    .containsPattern("recent .* following .*");
            assertThat(cluster.matriarch("risk", cluster.lab.cluster().value()).output())
                    .contains("retains");
            assertThat(fails("switch")).contains("--database");

            succeeds("verify", "--database=old");
            here("old", "UPDATE ledger SET mood = 'bad' WHERE id = 1");
            assertThat(fails("switch", "--database=old")).contains("public.ledger", "contents differ");
            here("old", "UPDATE ledger SET mood = 'good' WHERE id = 1");
            old.awaitWrites();

            for (var database : List.of("--database=old", "--database=recent")) {
                assertThat(succeeds("switch", database)).contains("switched after a pause");
                assertThat(succeeds("finish", database)).contains("no slot or publication");
            }
            assertMoved(twelve, "old", old);
            assertMoved(fifteen, "recent", recent);
        }
        assertThat(
                        here(
                                "postgres",
                                "SELECT rolname FROM pg_roles WHERE rolname ~ '^matriarch_link' UNION ALL SELECT subname FROM pg_subscription"))
                .isEmpty();
        assertThat(cluster.lab.api().events(1).events().toString()
                        + cluster.succeeds("logs", cluster.lab.cluster().value(), "--since=1h"))
                .doesNotContain(PASSWORD);
    }

    @Test
    @Order(2)
    void aNewPartitionBlocksTheSwitchAndAnAbortLeavesBothSidesAsTheyWere() throws Exception {
        try (var shop = shop(fifteen, "changed")) {
            succeeds("start", from(fifteen, "changed"), "--accept-locale");
            fifteen.sql(
                    "changed",
                    "SET ROLE app; CREATE TABLE part2 PARTITION OF part FOR VALUES IN (2); CREATE TABLE later ()");
            assertThat(fails("switch")).contains("not replicated: public.later, public.part2");
            assertThat(cluster.succeeds("abort", cluster.lab.cluster().value())).contains("the target is empty");
            shop.awaitWrites();
        }
        assertThat(fifteen.sql(
                        "changed",
                        "SELECT pubname FROM pg_publication UNION ALL SELECT slot_name FROM pg_replication_slots"))
                .isEmpty();
        application("changed").close();
    }

    /** A transaction at the source holds each phase open: it keeps the slot from starting, locks a table, or outlasts the fence. */
    @ParameterizedTest
    @EnumSource
    @Order(3)
    void nothingIsLostAndTheSourceIsReopenedWhenItIsKilledInEachPhase(Victim victim) throws Exception {
        var database = "lost_" + victim.name().toLowerCase(Locale.ROOT);
        var from = from(fifteen, database);
        try (var shop = shop(fifteen, database)) {
            try (var _ = holding(database, "reader", "SELECT txid_current()")) {
                succeeds("start", from, "--accept-locale", "--no-wait");
                cluster.await(
                        "the slot",
                        () -> !fifteen.sql(database, "SELECT slot_name FROM pg_replication_slots")
                                .isEmpty());
                kill(victim);
            }
            awaitStep("follow", "");
            if (step().isEmpty()) {
                assertThat(victim).as("only the loss of the source ends a copy").isEqualTo(Victim.SOURCE);
                succeeds("start", from, "--accept-locale");
            }
            kill(victim);

            try (var _ = holding(database, "app", "LOCK TABLE secret")) {
                succeeds("verify", "--no-wait");
                cluster.await(
                        "the comparison",
                        () -> !fifteen.sql(
                                        database,
                                        "SELECT pid FROM pg_locks WHERE relation = 'secret'::regclass AND NOT granted")
                                .isEmpty());
                kill(victim);
            }
            awaitStep("follow");
            copyAgainIfAFailoverHasLostRows(victim, from);

            try (var _ = holding(database, "reader", "SELECT txid_current()")) {
                succeeds("switch", "--ignore-role=reader", "--max-pause=8s", "--no-wait");
                cluster.await(
                        "the closed source",
                        () -> fifteen.sql(
                                        "postgres",
                                        "SELECT has_database_privilege('app', '%s', 'CONNECT')".formatted(database))
                                .equals("f"));
                kill(victim, shop::awaitWrites);
            }
            awaitStep("follow");
            assertThatThrownBy(() -> application(database)).hasMessageContaining("permission denied");
            copyAgainIfAFailoverHasLostRows(victim, from);

            succeeds("switch");
            kill(victim);
            assertThat(succeeds("finish")).containsAnyOf("no slot or publication", "DROP PUBLICATION");
            assertMoved(fifteen, database, shop);
        }
    }

    private void copyAgainIfAFailoverHasLostRows(Victim victim, String from) throws Exception {
        var compared = command("verify");
        if (compared.exitCode() != 0) {
            assertThat(victim).as(compared.output()).isEqualTo(Victim.PRIMARY);
            assertThat(compared.output()).containsAnyOf("the comparison has failed", "the subscription does not run");
            succeeds("abort");
            succeeds("start", from, "--accept-locale");
        }
    }

    private Connection holding(String database, String role, String statement) throws SQLException {
        var connection = fifteen.connect(database, role, role);
        Sql.values(connection, "BEGIN; " + statement);
        return connection;
    }

    private void kill(Victim victim) throws Exception {
        kill(victim, () -> {});
    }

    /** @param meanwhile runs before the orchestrator or the host is back */
    private void kill(Victim victim, Runnable meanwhile) throws Exception {
        switch (victim) {
            case SOURCE -> {
                fifteen.crash();
                fifteen.start();
                meanwhile.run();
            }
            case ORCHESTRATOR -> {
                cluster.lab.orchestrator().kill();
                meanwhile.run();
                cluster.lab.orchestrator().start();
            }
            case PRIMARY -> {
                var primary = cluster.primary();
                primary.crash();
                meanwhile.run();
                cluster.await(
                        "a failover", () -> !List.of("", primary.toString()).contains(cluster.lab.holder()));
                primary.boot();
            }
        }
        cluster.awaitHealth();
    }
}
