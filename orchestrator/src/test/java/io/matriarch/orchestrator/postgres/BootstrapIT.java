package io.matriarch.orchestrator.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.agent.parameter.Machine;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.orchestrator.inventory.Inventories;
import io.matriarch.orchestrator.testing.Roles;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.AccessSpec;
import io.matriarch.protocol.postgres.DatabaseSpec;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.sidecar.ListenSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DatabaseSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BootstrapIT {

    private static final RoleName OWNER = new RoleName("app \"owner\"");
    private static final Secret PASSWORD = new Secret("p4ss'w\\ord");

    @Test
    void aNewClusterHasTheVersionThatIsThereAndSaysSo() {
        var settings = Inventories.orders("pg_version: 99").spec().settings();
        try (var herd = LocalServers.of(1, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);

            var version =
                    Integer.parseInt(herd.member(1).query("SELECT current_setting('server_version_num')")) / 10_000;
            assertThat(herd.member(1).report().parameters().orElseThrow().substitute())
                    .contains(version);
        }
    }

    @Test
    void aNewClusterHasTheDeclaredRolesAndDatabases() throws SQLException {
        var passwords = new TreeMap<RoleName, Secret>();
        passwords.put(OWNER, PASSWORD);
        var role = new RoleSpec(
                OWNER,
                1,
                true,
                false,
                true,
                false,
                true,
                false,
                false,
                7,
                List.of(new RoleName("dbrole_admin")),
                Optional.of("it's \\ mine"));
        var database = new DatabaseSpec(
                new DatabaseName("my app"),
                Optional.of(OWNER),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                20,
                true,
                List.of("Inner"),
                List.of("plpgsql"),
                Optional.of("the app's"),
                Optional.empty());
        var settings =
                LocalServers.declared(ClusterSettings.defaults(), 0, List.of(role), List.of(database), new TreeMap<>());
        try (var herd = LocalServers.of(1, "", settings, passwords)) {
            herd.bootstrap(1);
            LocalServers.assertDone(herd.member(1).server().converge());

            try (var connection = herd.member(1).connect("my app", OWNER.value(), PASSWORD.value());
                    var statement = connection.createStatement()) {
                statement.execute("CREATE TABLE \"Inner\".t (a int)");
                statement.execute("INSERT INTO \"Inner\".t VALUES (1)");
            }
            assertThat(herd.member(1).query("SELECT pg_has_role('" + OWNER + "', 'dbrole_readonly', 'member')"))
                    .isEqualTo("t");
        }
    }

    @Test
    void aServerWhosePortIsTakenSaysSo() throws IOException {
        try (var herd = LocalServers.of(1)) {
            var server = herd.member(1);
            LocalServers.assertDone(server.server().initialize(_ -> {}));
            var port = server.settings().cluster().port();
            try (var _ = new ServerSocket(
                    port, 1, InetAddress.ofLiteral(server.settings().address().value()))) {
                assertThat(server.server().startPrimary())
                        .isInstanceOfSatisfying(
                                Outcome.Failed.class,
                                failed -> assertThat(failed.why())
                                        .contains("Address already in use", Integer.toString(port)));
            }
            LocalServers.assertDone(server.server().startPrimary());
        }
    }

    @Test
    void whenNoClientFindsAPlaceItSaysSoAndCommitsGoOn() throws SQLException {
        var few = new TreeMap<String, String>();
        few.put("max_connections", "10");
        var settings = LocalServers.declared(ClusterSettings.defaults(), 0, List.of(), List.of(), few);
        try (var herd = LocalServers.of(1, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);
            var server = herd.member(1);
            assertThat(server.report().supplies().connections().orElseThrow()).isPositive();
            assertThat(server.report().supplies().walDisk().orElseThrow().freeBytes())
                    .isPositive();
            var password = server.settings().replicationPassword().value();
            var taken = new ArrayList<Connection>();
            assertThatThrownBy(() -> {
                        while (true) {
                            taken.add(server.connect("postgres", "replicator", password));
                        }
                    })
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            refused -> assertThat(refused.getSQLState()).isEqualTo("53300"));

            assertThat(server.report().isWritable()).isTrue();
            assertThat(server.report().supplies().connections().orElseThrow()).isNotPositive();
            LocalServers.assertDone(server.server().commit());
            for (var connection : taken) {
                connection.close();
            }
        }
    }

    @Test
    void whoeverReadsMayReadWhatOthersMakeAndWhatIsAbsentIsDroppedOnce() throws SQLException {
        var reader = new RoleName("reader");
        var maker = new RoleName("maker");
        var passwords = new TreeMap<RoleName, Secret>();
        List.of(reader, maker).forEach(role -> passwords.put(role, PASSWORD));
        var inventory = """
                pg_users:
                - { name: reader, password: x, roles: [dbrole_readonly], expire_in: 9, parameters: { search_path: 'here,public' } }
                - { name: maker, password: x, roles: [dbrole_admin] }
                - { name: gone, state: absent }
                pg_databases:
                - { name: shop, schemas: [here], extensions: [{ name: hstore, schema: here }], parameters: { work_mem: 9MB } }
                - { name: old, state: absent }
                """;
        var declared = Inventories.orders(inventory).spec().settings().datedAt(Instant.parse("2100-01-01T00:00:00Z"));
        try (var herd = LocalServers.of(1, "", declared, passwords)) {
            var leader = herd.member(1);
            LocalServers.assertDone(leader.server().initialize(_ -> {}));
            LocalServers.assertDone(leader.server().startPrimary());
            LocalServers.awaitState(leader, ServerState.RUNNING);
            leader.execute(
                    "CREATE ROLE gone LOGIN",
                    "CREATE DATABASE old OWNER gone",
                    "CREATE DATABASE kept",
                    "ALTER DATABASE kept OWNER TO gone");
            LocalServers.assertDone(leader.server().converge());
            var drops = leader.drops(declared);
            try (var there = leader.connect("old", "postgres", LocalServers.SUPERUSER_PASSWORD.value())) {
                LocalServers.assertDone(leader.apply(declared, drops));
                assertThat(there.isValid(2))
                        .as("a session in a dropped database")
                        .isFalse();
            }
            assertThat(leader.query(
                            "SELECT string_agg(datname || ' ' || pg_get_userbyid(datdba), ', ' ORDER BY datname)"
                                    + " FROM pg_database WHERE datname IN ('old', 'kept')"))
                    .matches("kept dropped_gone_\\d+");
            assertThat(leader.query("SELECT count(*) FROM pg_roles WHERE rolname = 'gone'"))
                    .isEqualTo("0");

            try (var making = leader.connect("shop", maker.value(), PASSWORD.value());
                    var statement = making.createStatement()) {
                statement.execute("CREATE TABLE here.t AS SELECT 'a=>1'::here.hstore AS a");
                statement.execute("CREATE TABLE public.u (a int)");
            }
            try (var reading = leader.connect("shop", reader.value(), PASSWORD.value());
                    var statement = reading.createStatement()) {
                statement.execute("TABLE t");
                statement.execute("TABLE u");
                assertThatThrownBy(() -> statement.execute("INSERT INTO u VALUES (1)"))
                        .hasMessageContaining("permission denied");
                try (var row = statement.executeQuery("SHOW work_mem")) {
                    row.next();
                    assertThat(row.getString(1)).isEqualTo("9MB");
                }
            }
            assertThat(leader.query("SELECT rolvaliduntil = '2100-01-10Z' FROM pg_roles WHERE rolname = 'reader'"))
                    .isEqualTo("t");

            leader.execute("CREATE DATABASE old");
            var before = versions(leader);
            LocalServers.assertDone(leader.apply(declared, drops));
            assertThat(leader.query("SELECT count(*) FROM pg_database WHERE datname = 'old'"))
                    .as("what was made anew under the name of a dropped one")
                    .isEqualTo("1");
            assertThat(versions(leader))
                    .as("rows of what was as declared already")
                    .isEqualTo(before);
        }
    }

    @Test
    void aDatabaseBeginsWithAllThatItsTemplateHas() throws SQLException {
        var declared = Inventories.orders("""
                        pg_databases:
                        - { name: form, is_template: true, schemas: [here], extensions: [hstore, ltree] }
                        - { name: copy, template: form, revokeconn: true, extensions: [{ name: ltree, state: absent }] }
                        """).spec().settings();
        try (var herd = LocalServers.of(1, "", declared, new TreeMap<>())) {
            herd.bootstrap(1);
            var replicator = herd.member(1).settings().replicationPassword().value();
            try (var connection = herd.member(1).connect("copy", "replicator", replicator);
                    var statement = connection.createStatement();
                    var row = statement.executeQuery("""
                            SELECT string_agg(extname, ' ' ORDER BY extname), to_regnamespace('here') FROM pg_extension
                            """)) {
                row.next();
                assertThat(row.getString(1)).isEqualTo("hstore plpgsql");
                assertThat(row.getString(2)).isEqualTo("here");
            }
        }
    }

    @Test
    void whatEveryDatabaseHasIsAlsoInThoseThatNobodyDeclares() throws SQLException {
        var declared = Inventories.orders("""
                        pg_default_schemas: [monitor]
                        pg_default_extensions: [{ name: pg_stat_statements, schema: monitor }]
                        pg_databases: [{ name: shop, encoding: utf-8, schemas: [{ name: till, owner: dbrole_admin }] }]
                        """).spec().settings();
        try (var herd = LocalServers.of(1, "", declared, new TreeMap<>())) {
            herd.bootstrap(1);
            var leader = herd.member(1);
            var place = "SELECT extnamespace::regnamespace FROM pg_extension WHERE extname = 'pg_stat_statements'";
            assertThat(leader.query(place)).isEqualTo("monitor");
            leader.execute("CREATE DATABASE own");
            for (var name : List.of("own", "shop")) {
                assertThat(queryIn(leader, name, place)).isEqualTo("monitor");
            }
            assertThat(queryIn(leader, "shop", "SELECT nspowner::regrole FROM pg_namespace WHERE nspname = 'till'"))
                    .isEqualTo("dbrole_admin");
        }
    }

    @Test
    void saysThatADatabaseKeepsItsEncoding() {
        var declared = Inventories.orders("pg_databases: [{ name: shop, encoding: LATIN1, locale: C }]")
                .spec()
                .settings();
        try (var herd = LocalServers.of(1)) {
            herd.bootstrap(1);
            var leader = herd.member(1);
            leader.execute("CREATE DATABASE shop");
            LocalServers.assertDone(leader.server()
                    .reconfigure(leader.settings()
                            .withCluster(LocalServers.withPort(
                                    declared, leader.settings().cluster().port()))));
            assertThat(leader.apply(declared, List.of()))
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.why()).contains("database shop: ERROR: its encoding is UTF8"));
        }
    }

    private static String queryIn(LocalServers.Animal leader, String database, String sql) throws SQLException {
        try (var connection = leader.connect(database, "postgres", LocalServers.SUPERUSER_PASSWORD.value());
                var statement = connection.createStatement();
                var row = statement.executeQuery(sql)) {
            row.next();
            return row.getString(1);
        }
    }

    @Test
    void nobodyGetsIntoAClosedDatabaseOnceItIsFilled() {
        var declared = Inventories.orders("pg_databases: [{ name: archive, allowconn: false, extensions: [hstore] }]")
                .spec()
                .settings();
        try (var herd = LocalServers.of(1, "", declared, new TreeMap<>())) {
            herd.bootstrap(1);
            var leader = herd.member(1);
            LocalServers.assertDone(leader.server().converge());
            assertThat(leader.query("SELECT datallowconn FROM pg_database WHERE datname = 'archive'"))
                    .isEqualTo("f");
        }
    }

    private static String versions(LocalServers.Animal leader) throws SQLException {
        try (var connection = leader.connect("shop", "postgres", LocalServers.SUPERUSER_PASSWORD.value());
                var statement = connection.createStatement();
                var row = statement.executeQuery("""
                        SELECT (SELECT string_agg(xmin::text, ',') FROM pg_default_acl),
                               (SELECT string_agg(xmin::text, ',') FROM pg_db_role_setting),
                               (SELECT string_agg(xmin::text, ',') FROM pg_authid WHERE rolname = 'reader')
                        """)) {
            row.next();
            return row.getString(1) + " " + row.getString(2) + " " + row.getString(3);
        }
    }

    @Test
    void whatCannotBeDoneIsNamedAndTheRestIsDone() throws SQLException {
        var passwords = new TreeMap<RoleName, Secret>();
        passwords.put(OWNER, PASSWORD);
        var stranger = new DatabaseSpec(
                new DatabaseName("a"),
                Optional.of(new RoleName("nobody-knows")),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                -1,
                false,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
        var exotic = new DatabaseSpec(
                new DatabaseName("b"),
                Optional.of(OWNER),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                -1,
                false,
                List.of(),
                List.of("no_such_extension"),
                Optional.empty(),
                Optional.empty());
        var settings = LocalServers.declared(
                ClusterSettings.defaults(),
                0,
                List.of(Roles.login(OWNER, 1)),
                List.of(stranger, exotic),
                new TreeMap<>());
        try (var herd = LocalServers.of(1, "", settings, passwords)) {
            LocalServers.assertDone(herd.member(1).server().initialize(_ -> {}));
            LocalServers.assertDone(herd.member(1).server().startPrimary());
            LocalServers.awaitState(herd.member(1), ServerState.RUNNING);

            assertThat(herd.member(1).server().converge())
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.why())
                                    .contains("database a: ", "nobody-knows", "no_such_extension in b: "));
            herd.member(1).connect("b", OWNER.value(), PASSWORD.value()).close();
        }
    }

    @Test
    void aRunningPrimaryReportsWhatItIs() {
        try (var herd = LocalServers.of(1)) {
            assertThat(herd.member(1).report().state()).isEqualTo(ServerState.ABSENT);
            assertThat(herd.member(1).server().inspect()).isEqualTo(new DataDirectory.Absent());
            herd.bootstrap(1);

            var report = herd.member(1).report();
            assertThat(report.isWritable()).isTrue();
            assertThat(report.role()).contains(ServerRole.PRIMARY);
            assertThat(report.timeline().orElseThrow().value()).isEqualTo(1);
            assertThat(report.version().orElseThrow()).isGreaterThanOrEqualTo(140_000);
            assertThat(herd.member(1).server().inspect())
                    .isInstanceOfSatisfying(
                            DataDirectory.Present.class,
                            present -> assertThat(present.system())
                                    .isEqualTo(report.system().orElseThrow()));
            assertThat(herd.member(1).query("SHOW data_checksums")).isEqualTo("on");
        }
    }

    @Test
    void nobodyIsTheSuperuserFromElsewhere() {
        try (var herd = LocalServers.of(2)) {
            herd.bootstrap(1);
            assertThatThrownBy(() -> herd.member(1)
                            .connectFrom("127.0.0.77", "postgres", LocalServers.SUPERUSER_PASSWORD.value()))
                    .hasMessageContaining("pg_hba.conf rejects");
        }
    }

    @Test
    void accessFollowsWhatIsDeclaredAndAWrongRuleKeepsNobodyOut() throws SQLException {
        var passwords = new TreeMap<RoleName, Secret>();
        var app = new RoleName("app");
        passwords.put(app, PASSWORD);
        var declared = Inventories.orders(
                        "pg_users: [{ name: app, password: x }]",
                        "pg_hba_rules:",
                        "- { user: app, addr: 127.0.0.77, auth: ssl, order: 1 }",
                        "- { user: app, addr: 127.0.0.77, auth: deny, order: 2 }",
                        "- { user: app, addr: 127.0.0.78, auth: deny, role: replica }",
                        "- { order: 3, rules: ['host all other samenet pam pamservice=none', 'local all all ident'] }")
                .spec()
                .settings();
        try (var herd = LocalServers.of(1, "", declared, passwords)) {
            herd.bootstrap(1);
            var leader = herd.member(1);
            leader.connectFrom("127.0.0.78", app.value(), PASSWORD.value()).close();
            leader.connectFrom("127.0.0.77", app.value(), PASSWORD.value(), "require")
                    .close();
            assertThatThrownBy(() -> leader.connectFrom("127.0.0.77", app.value(), PASSWORD.value(), "disable"))
                    .hasMessageContaining("pg_hba.conf rejects");

            var wrong = new AccessRule(
                    "",
                    AccessRule.Scope.EVERYWHERE,
                    List.of(new AccessRule.Line("host", "all", "app", Optional.of("127.0.0.78/32"), "nonsense")));
            var inside = new DatabaseSettings(
                    List.of(), List.of(), Optional.of(new AccessSpec(List.of(wrong), true)), Optional.empty());
            var server = leader.server();
            LocalServers.assertDone(server.reconfigure(
                    leader.settings().withCluster(leader.settings().cluster().withInterior(inside))));
            assertThat(server.converge())
                    .isInstanceOfSatisfying(
                            Outcome.Failed.class,
                            failed -> assertThat(failed.why()).contains("nonsense"));
            leader.connectFrom("127.0.0.11", app.value(), PASSWORD.value()).close();
            LocalServers.assertDone(server.stop(LocalServers.LIMIT));
            LocalServers.assertDone(server.reconfigure(leader.settings()));
            LocalServers.assertDone(server.startPrimary());
        }
    }

    @Test
    void aDeclaredParameterCountsUnlessItIsOurs() {
        var parameters = new TreeMap<String, String>();
        parameters.put("work_mem", "7MB");
        parameters.put("log_line_prefix", "it's \\%p ");
        parameters.put("wal_level", "minimal");
        parameters.put("listen_addresses", "*");
        var settings = LocalServers.declared(ClusterSettings.defaults(), 0, List.of(), List.of(), parameters);
        try (var herd = LocalServers.of(1, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);
            assertThat(herd.member(1).query("SHOW work_mem")).isEqualTo("7MB");
            assertThat(herd.member(1).query("SHOW log_line_prefix")).isEqualTo("it's \\%p ");
            assertThat(herd.member(1).query("SHOW wal_level")).isEqualTo("logical");
            assertThat(herd.member(1).query("SHOW listen_addresses")).isEqualTo("127.0.0.11");
        }
    }

    @Test
    void itListensWhereThatIsDeclaredAndWhereItsAgentAndTheOthersReachIt() throws IOException {
        var defaults = ClusterSettings.defaults();
        var settings = defaults.withPeriphery(
                defaults.sidecars().withListen(Optional.of(new ListenSpec(List.of("${lo}", "${vip}", "${ip}")))));
        try (var herd = LocalServers.of(2, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);
            herd.join(2, 1);
            assertThat(herd.member(1).query("SHOW listen_addresses")).isEqualTo("127.0.0.11, 127.0.0.1");
            new Socket(
                            InetAddress.ofLiteral("127.0.0.1"),
                            herd.member(1).settings().cluster().port())
                    .close();
        }
    }

    /** Nothing was there before of which the server could take the value. */
    @Test
    void aLibraryThatIsMissingCostsANewServerNothingElse() {
        var declared = Inventories.orders(
                        "pg_conf: tiny.yml",
                        "pg_shared_buffer_ratio: 0.02",
                        "pg_max_conn: 60",
                        "pg_libs: 'nosuchlib, auto_explain'")
                .spec()
                .settings();
        try (var herd = LocalServers.of(1, "", declared, new TreeMap<>())) {
            herd.bootstrap(1);
            var leader = herd.member(1);
            assertThat(leader.query("SHOW shared_preload_libraries")).isEqualTo("auto_explain");
            assertThat(leader.query("SHOW max_connections")).isEqualTo("60");
            var megabytes = Machine.at(Path.of("/")).memory() / 50 / 1024 / 1024;
            assertThat(leader.query("SELECT setting::bigint * 8 / 1024 FROM pg_settings WHERE name = 'shared_buffers'"))
                    .isEqualTo(Long.toString(Math.max(128, megabytes)));
            assertThat(leader.report().parameters().orElseThrow().sentences())
                    .containsExactly("running without nosuchlib: not installed on the host");
        }
    }

    @Test
    void aLongPathGetsAShortSocketDirectory() {
        var deep = "d".repeat(60) + "/" + "e".repeat(60);
        try (var herd = LocalServers.of(1, deep, ClusterSettings.defaults(), new TreeMap<>())) {
            herd.bootstrap(1);
            assertThat(herd.member(1).query("SHOW unix_socket_directories")).startsWith("/tmp/matriarch-");
        }
    }

    @Test
    void aLocaleThisHostLacksIsReplacedByC() {
        var defaults = ClusterSettings.defaults();
        var settings = new ClusterSettings(
                defaults.rto(),
                defaults.rpoBytes(),
                defaults.namespace(),
                0,
                8008,
                Optional.empty(),
                true,
                "UTF8",
                "xx_YY.utf8",
                new TreeMap<>(),
                List.of(),
                List.of(),
                List.of());
        try (var herd = LocalServers.of(1, "", settings, new TreeMap<>())) {
            herd.bootstrap(1);
            assertThat(herd.member(1).query("SELECT DISTINCT datcollate FROM pg_database"))
                    .isEqualTo("C");
        }
    }

    @Test
    void passwordsAreInNoLogAndNoWorldReadableFile() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            herd.member(1).execute("ALTER SYSTEM SET log_statement = 'all'", "SELECT pg_reload_conf()");
            LocalServers.assertDone(herd.member(1).server().converge());
            for (var seq = 1; seq <= 2; seq++) {
                var member = herd.member(seq);
                // A server that runs makes files and takes them away while they are read.
                LocalServers.assertDone(member.server().kill());
                assertThat(member.log()).doesNotContain("s3cret");
                try (var files = Files.walk(member.home().directory())) {
                    for (var file : files.filter(Files::isRegularFile).toList()) {
                        if (Files.readString(file, java.nio.charset.StandardCharsets.ISO_8859_1)
                                .contains("s3cret")) {
                            var secrets = member.home().secrets();
                            assertThat(file).isIn(secrets.resolve("pgpass"), secrets.resolve("pgpass-programs"));
                            assertThat(Files.getPosixFilePermissions(file)).hasSize(2);
                        }
                    }
                }
            }
        }
    }
}
