package io.matriarch.orchestrator.inventory;

import static io.matriarch.orchestrator.inventory.Inventories.accepted;
import static io.matriarch.orchestrator.inventory.Inventories.assertError;
import static io.matriarch.orchestrator.inventory.Inventories.assertErrors;
import static io.matriarch.orchestrator.inventory.Inventories.assertNotices;
import static io.matriarch.orchestrator.inventory.Inventories.cluster;
import static io.matriarch.orchestrator.inventory.Inventories.orders;
import static io.matriarch.orchestrator.inventory.Inventories.ordersWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.core.service.VirtualIpServices;
import io.matriarch.orchestrator.variable.InventoryNotice.Kind;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.DatabaseName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.RoleName;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.postgres.AccessRule;
import io.matriarch.protocol.postgres.DefaultPrivilege;
import io.matriarch.protocol.postgres.PendingDrop;
import io.matriarch.protocol.postgres.RoleSpec;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.sidecar.DnsSpec;
import io.matriarch.protocol.sidecar.DnsSpec.Target;
import io.matriarch.protocol.sidecar.LogsSpec;
import io.matriarch.protocol.sidecar.MetricsSpec;
import io.matriarch.protocol.sidecar.PoolerSpec;
import io.matriarch.protocol.sidecar.ServiceSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ParameterChange;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InventorySettingsTest {

    @Test
    void theFailoverDelayHasToFitIntoTheRto() {
        assertThat(FailoverDelay.of(orders("pg_failover_delay: 20").spec().settings()))
                .hasSeconds(20);
        assertThat(FailoverDelay.of(
                        orders("pg_failover_delay: 1min", "pg_rto: wide").spec().settings()))
                .hasSeconds(60);
        assertThat(Inventories.refused(ordersWith("pg_failover_delay: 11s", "pg_rto: 15")))
                .singleElement()
                .asString()
                .contains(".yml", "11s", "must be at most 10 s, which is pg_rto (15 s) less 5 s for a promotion");
    }

    @Test
    void takesTheDefaultsForWhatIsNotDeclared() {
        var settings = orders().spec().settings();
        assertThat(settings)
                .isEqualTo(ClusterSettings.defaults()
                        .withRtoAndRpo(ClusterSettings.DEFAULT_RTO, 0)
                        .withNamed(new TreeMap<>(Map.of(
                                "pg_sync_strict",
                                "false",
                                "pg_failover_delay",
                                "3s",
                                "pg_log_temp_files",
                                "true",
                                "pg_consumers_wait",
                                "true",
                                "pg_subscription_sync",
                                "true",
                                "pg_disk_full_read_only",
                                "true",
                                "pgbouncer_limit_pools",
                                "true",
                                "pgbouncer_queue_sessions",
                                "false",
                                "haproxy_follow_rules",
                                "true",
                                "pg_replica_max_lag",
                                "30s")))
                        .withPeriphery(settings.sidecars())
                        .withInterior(settings.databaseSettings()));
    }

    @Test
    void readsEveryKeyThatIsActedOn() {
        var settings = orders(
                        "pg_rto: 20",
                        "pg_rpo: 0",
                        "pg_namespace: /herd",
                        "pg_port: 6000",
                        "patroni_port: 8009",
                        "pg_version: 18",
                        "pg_checksum: 'false'",
                        "pg_safeguard: yes",
                        "pg_encoding: LATIN1",
                        "pg_locale: en_US.UTF-8",
                        "pg_max_conn: 200",
                        "pg_libs: 'pg_stat_statements,auto_explain'",
                        "pg_parameters: { autovacuum: off, work_mem: 64MB, random_page_cost: 1.1, a.b: x }")
                .spec()
                .settings();

        assertThat(settings.rto()).hasSeconds(20);
        assertThat(settings.rpoBytes()).isZero();
        assertThat(settings.namespace()).isEqualTo("/herd/");
        assertThat(settings.port()).isEqualTo(6000);
        assertThat(settings.restPort()).isEqualTo(8009);
        assertThat(settings.majorVersion()).contains(18);
        assertThat(settings.checksums()).isFalse();
        assertThat(settings.isGuarded()).isTrue();
        assertThat(settings.encoding()).isEqualTo("LATIN1");
        assertThat(settings.locale()).isEqualTo("en_US.UTF-8");
        assertThat(settings.parameters())
                .isEqualTo(Map.of(
                        "autovacuum", "off",
                        "work_mem", "64MB",
                        "random_page_cost", "1.1",
                        "a.b", "x",
                        "max_connections", "200",
                        "shared_preload_libraries", "pg_stat_statements, auto_explain"));
    }

    @ParameterizedTest
    @CsvSource({"fast,20", "norm,30", "safe,60", "wide,120"})
    void knowsTheWordsForTheRto(String word, long seconds) {
        assertThat(orders("pg_rto: " + word).spec().settings().rto()).hasSeconds(seconds);
    }

    @Test
    void losesNothingUnderTheTemplateForCriticalData() {
        assertThat(orders("pg_conf: crit.yml").spec().settings().rpoBytes()).isZero();

        var inventory = accepted(ordersWith("pg_conf: crit.yml", "pg_rpo: 1000"));
        assertNotices(inventory, Kind.ADJUSTED)
                .contains("pg_conf crit.yml implies quorum mode, so pg_rpo is treated as 0");
    }

    @Test
    void tunesServersForWhatIsDeclaredAndForTransactionsOtherwise() {
        assertThat(orders().spec().settings().databaseSettings().tuning()).contains(TuningSpec.DEFAULT);
        assertThat(orders("pg_conf: olap", "pg_shared_buffer_ratio: .4")
                        .spec()
                        .settings()
                        .databaseSettings()
                        .tuning())
                .contains(new TuningSpec(TuningSpec.Kind.OLAP, 0.4));
        assertNotices(accepted(ordersWith("pg_conf: own.yml")), Kind.ADJUSTED)
                .contains("unknown template own.yml; using oltp.yml");
    }

    @Test
    void givesEachClusterTheFourServicesOfTheDocuments() {
        var services = orders().spec().settings().sidecars().services();
        assertThat(services.stream().map(service -> service.suffix() + " " + service.port() + " " + service.check()))
                .containsExactly(
                        "primary 5433 /primary",
                        "replica 5434 /read-only",
                        "default 5436 /primary",
                        "offline 5438 /replica");
    }

    @Test
    void hasExportersUnlessTheyAreNotWanted() {
        assertThat(orders().spec().settings().sidecars().metrics())
                .contains(new MetricsSpec(Optional.of(9630), Optional.of(9631), Optional.empty()));
        assertThat(orders("pg_exporter_port: 9187", "pgbouncer_exporter_enabled: false")
                        .spec()
                        .settings()
                        .sidecars()
                        .metrics())
                .contains(new MetricsSpec(Optional.of(9187), Optional.empty(), Optional.empty()));
    }

    @Test
    void beginsWithTheDataOfAnotherClusterWhereItIsSaid() {
        assertThat(originWith("pg_pitr: { cluster: pg-meta, time: '2026-01-02 03:04:05+01', set: latest }"))
                .contains(new PitrSource(
                                new ClusterName("pg-meta"),
                                RestoreSpec.to(new RecoveryTarget.Moment(Instant.parse("2026-01-02T02:04:05Z"))),
                                Optional.empty(),
                                Optional.empty())
                        .withWorkers(false));
        assertThat(originWith("pg_pitr: { xid: 4711, exclusive: true, timeline: 3 }"))
                .contains(new PitrSource(
                                new ClusterName("orders"),
                                new RestoreSpec(
                                        new RecoveryTarget.Transaction(4711),
                                        Optional.empty(),
                                        Optional.of(new Timeline(3)),
                                        true),
                                Optional.empty(),
                                Optional.empty())
                        .withWorkers(false));
        assertThat(originWith("pg_pitr: { archive: false }").map(PitrSource::archives))
                .contains(false);
        assertThat(originWith("pg_pitr: {}").map(PitrSource::runsWorkers)).contains(false);
        assertThat(originWith("pg_pitr: { workers: true }"))
                .contains(new PitrSource(
                        new ClusterName("orders"),
                        RestoreSpec.to(new RecoveryTarget.EndOfWal()),
                        Optional.empty(),
                        Optional.empty()));
    }

    private static Optional<PitrSource> originWith(String line) {
        return orders("pgbackrest_method: local", line)
                .spec()
                .settings()
                .databaseSettings()
                .origin();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_pitr: yesterday",
                "pg_pitr: { time: yesterday }",
                "pg_pitr: { tiem: '2026-01-02 03:04:05+00' }",
                "pg_pitr: { repo: { type: posix } }",
                "pg_pitr: { time: '2026-01-02 03:04:05' }",
                "pg_pitr: { xid: 4711, name: there }",
                "pg_pitr: { name: there, exclusive: true }",
                "pg_pitr: { type: time }",
                "pg_pitr: { timeline: last }",
                "pg_pitr: { set: the-best }",
                "pg_pitr: { cluster: 'no name' }"
            })
    void refusesAnOriginThatCannotBeFound(String line) {
        assertThat(Inventories.refused(ordersWith("pgbackrest_method: local", line)))
                .hasSize(1);
    }

    @Test
    void sendsLogsWhereItIsTold() {
        assertThat(orders().spec().settings().sidecars().logs()).isEmpty();
        for (var path : List.of("", "/", "/loki/api/v1/push")) {
            assertThat(orders("loki_endpoint: http://10.10.10.10:3100" + path)
                            .spec()
                            .settings()
                            .sidecars()
                            .logs())
                    .contains(new LogsSpec("http://10.10.10.10:3100", 9080));
        }
    }

    @Test
    void hasTheNamesThatItIsGiven() {
        assertThat(orders().spec().settings().sidecars().dns()).isEmpty();
        assertThat(dnsWith("pg_dns_target: auto", "pg_dns_suffix: ''")).isEmpty();
        assertThat(dnsWith("pg_dns_target: primary", "pg_dns_suffix: db.example.org"))
                .contains(new DnsSpec(".db.example.org", Target.LEADER, Optional.empty()));
        assertThat(dnsWith("pg_dns_target: none")).contains(new DnsSpec("", Target.NOWHERE, Optional.empty()));
        assertThat(dnsWith("pg_dns_target: 10.10.10.2"))
                .contains(new DnsSpec("", Target.FIXED, Optional.of(new NodeAddress("10.10.10.2"))));
        assertThat(dnsWith("pg_dns_target: vip", "pg_vip_enabled: true", "pg_vip_address: 10.10.10.2/24"))
                .isEmpty();
    }

    @Test
    void serversListenWhereItSaysAndAlwaysWhereTheOthersReachThem() {
        var own = new NodeAddress("10.1.0.1");
        assertThat(listening(own)).isEqualTo("10.1.0.1");
        assertThat(listening(own, "pg_listen: 0.0.0.0")).isEqualTo("0.0.0.0");
        assertThat(listening(own, "pg_listen: '*'")).isEqualTo("*");
        assertThat(listening(own, "pg_listen: '${ip},${vip},${lo}'")).isEqualTo("10.1.0.1, 127.0.0.1");
        assertThat(listening(own, "pg_listen: '${lo}, 10.1.0.2, ${ip}, 10.2.1.1'"))
                .isEqualTo("10.1.0.1, 127.0.0.1, 10.2.1.1");
        assertThat(listening(
                        own, "pg_listen: '${ip}, 10.1.0.99'", "pg_vip_enabled: true", "pg_vip_address: 10.1.0.99/24"))
                .isEqualTo("10.1.0.1");

        assertThat(ParameterChange.of(
                                orders().spec().settings(),
                                orders("pg_listen: 0.0.0.0").spec().settings())
                        .readAtStart())
                .containsExactly("listen_addresses");

        assertError(
                ordersWith("pg_listen: 127.0.0.1"),
                "pg_listen",
                "10.1.0.1",
                "which the other instances connect to; add ${ip}");
        assertError(ordersWith("pg_listen: localhost"), "pg_listen must be a comma-separated list of addresses");
        assertError(ordersWith("pg_listen: '${ip},'"), "pg_listen must be a comma-separated list of addresses");
    }

    private static String listening(NodeAddress own, String... lines) {
        return orders(lines)
                .spec()
                .settings()
                .sidecars()
                .listenAddresses(own, List.of(own, new NodeAddress("10.1.0.2")));
    }

    /** Two cannot have the same port of an address. */
    @Test
    void theBalancerLeavesTheServersPortToAServerThatListensEverywhere() {
        var virtual = new String[] {"pg_vip_enabled: true", "pg_vip_address: 10.1.0.99/24", "pg_listen: '${ip}'"};
        assertThat(VirtualIpServices.of(orders(virtual).spec().settings()))
                .extracting(ServiceSpec::port)
                .containsExactly(5432, 6432);
        virtual[2] = "pg_listen: 0.0.0.0";
        assertThat(VirtualIpServices.of(orders(virtual).spec().settings()))
                .extracting(ServiceSpec::port)
                .containsExactly(6432);
    }

    private static Optional<DnsSpec> dnsWith(String... lines) {
        return orders(lines).spec().settings().sidecars().dns();
    }

    @Test
    void addsServicesOfItsOwnAndReplacesThoseOfTheSameName() {
        var services = orders("""
            pg_services: [ { name: standby, port: 5435, dest: postgres, check: /sync, selector: "[]",
              backup: "[? pg_role == `primary`]", maxconn: 30 }, { name: default, port: 5439, check: /primary } ]\
            """).spec().settings().sidecars();
        assertThat(services.services()).hasSize(5);
        assertThat(services.service("default").orElseThrow().port()).isEqualTo(5439);
        assertThat(services.service("standby").orElseThrow().backup()).contains("[? pg_role == `primary`]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_services: [ { name: 'two words', port: 5435 } ]",
                "pg_services: [ { name: standby } ]",
                "pg_services: [ { name: standby, port: 5433 } ]",
                "pg_services: [ { name: standby, port: 5435, check: 'no path' } ]",
                "pg_services: [ { name: standby, port: 5435, dest: elsewhere } ]",
                "pg_services: [ { name: standby, port: 5435, selector: '[? pg_role ==' } ]",
                "pg_services: [ { name: standby, port: 5435, options: \"a\\nb\" } ]",
                "pg_default_service_dest: elsewhere",
                "haproxy_exporter_port: many",
                "pg_exporter_port: 0",
                "pgbouncer_exporter_enabled: perhaps",
                "loki_endpoint: http://me:secret@10.10.10.10:3100",
                "pg_dns_suffix: a domain",
                "pg_dns_target: vip",
                "pg_dns_target: elsewhere!"
            })
    void refusesWhatCannotBeAroundPostgres(String line) {
        assertThat(Inventories.refused(ordersWith(line))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "pg_port: 5433, pg_port and the service primary both use port 5433",
        "pg_port: 8008, pg_port and patroni_port both use port 8008",
        "pg_port: 6433, 'pg_port and PgBouncer''s second port (pgbouncer_port + 1) both use port 6433'",
        "pgbouncer_port: 9101, pgbouncer_port and haproxy_exporter_port both use port 9101",
        "pg_exporter_port: 9631, pgbouncer_exporter_port and pg_exporter_port both use port 9631",
        "'pg_services: [{ name: own, port: 5432 }]', pg_port and the service own both use port 5432",
        "'pg_services: [{ name: own, port: 6432 }]', pgbouncer_port and the service own both use port 6432",
        "'pg_services: [{ name: own, port: 9101 }]', haproxy_exporter_port and the service own both use port 9101",
    })
    void refusesAPortWithTwoOwners(String line, String expected) {
        assertError(ordersWith(line), expected);
        assertThat(orders("haproxy_enabled: false", "pg_port: 5433")
                        .spec()
                        .settings()
                        .port())
                .isEqualTo(5433);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_rto: 8",
                "pg_rto: 3601",
                "pg_rto: soon",
                "pg_failover_delay: 21",
                "pg_failover_delay: -1",
                "pg_failover_delay: 1500ms",
                "pg_failover_delay: 99999999999999999999",
                "pg_rpo: -1",
                "pg_rpo: 1XB",
                "pg_conf: [oltp.yml]",
                "pg_shared_buffer_ratio: 25",
                "pg_shared_buffer_ratio: 0.9",
                "pg_shared_buffer_ratio: a quarter",
                "pg_namespace: herd",
                "pg_namespace: /a//b",
                "pg_port: 0",
                "pg_port: 65536",
                "pg_port: '5432x'",
                "patroni_port: 5432",
                "pg_version: 9",
                "pg_version: fifteen",
                "pg_checksum: maybe",
                "pg_encoding: 'UTF8;'",
                "pg_locale: \"C'\"",
                "pg_max_conn: 1",
                "pg_max_conn: many",
                "pg_libs: 'a b'",
                "pg_parameters: [work_mem]",
                "pg_parameters: { work_mem: [1] }",
                "pg_parameters: { work_mem: null }",
                "pg_parameters: { 'work mem': 1 }",
                "pg_parameters: { work_mem: \"1MB\\nfsync = off\" }",
                "pg_parameters: { Port: 1 }",
                "pg_parameters: { recovery_target_lsn: 0/1 }",
                "pg_users: { name: alice }",
                "pg_users: [alice]",
                "pg_users: [{ password: x }]",
                "pg_users: [{ name: pg_alice }]",
                "pg_users: [{ name: public }]",
                "pg_users: [{ name: none }]",
                "pg_users: [{ name: postgres }]",
                "pg_users: [{ name: replicator, password: x }]",
                "pg_users: [{ name: alice }, { name: alice }]",
                "pg_users: [{ name: alice, password: '' }]",
                "pg_users: [{ name: alice, password: 0123 }]",
                "pg_users: [{ name: dbuser_monitor, password: md5d41d8cd98f00b204e9800998ecf8427e }]",
                "pg_users: [{ name: alice, login: 2 }]",
                "pg_users: [{ name: alice, connlimit: -2 }]",
                "pg_users: [{ name: alice, roles: [nobody] }]",
                "pg_users: [{ name: alice, roles: [alice] }]",
                "pg_users: [{ name: alice, roles: [{ name: dbrole_admin, state: perhaps }] }]",
                "pg_users: [{ name: alice, roles: dbrole_admin }]",
                "pg_users: [{ name: alice, state: gone }]",
                "pg_users: [{ name: alice, expire_in: 0 }]",
                "pg_users: [{ name: alice, expire_at: soon }]",
                "pg_users: [{ name: dbrole_admin, state: absent }]",
                "pg_databases: [{ name: postgres, state: absent }]",
                "pg_default_privileges: [GRANT EXECUTE ON TABLES TO dbrole_readonly]",
                "pg_default_privileges: [GRANT SELECT ON TABLES TO nobody]",
                "pg_default_privileges: [DROP DATABASE postgres]",
                "pg_databases: [{ owner: postgres }]",
                "pg_databases: [{ name: shop, owner: nobody }]",
                "pg_databases: [{ name: shop }, { name: shop }]",
                "pg_databases: [{ name: template1 }]",
                "pg_databases: [{ name: shop, extensions: [{ schema: x }] }]",
                "pg_databases: [{ name: shop, schemas: [{ name: x, state: gone }] }]",
                "pg_databases: [{ name: shop, encoding: \"UTF8'\" }]",
                "pg_hba_rules: [{ user: a }]",
                "pg_hba_rules: [{ addr: everywhere }]",
                "pg_hba_rules: [{ addr: 10.0.0.0/33 }]",
                "pg_hba_rules: [{ addr: admin }]",
                "pg_hba_rules: [{ addr: intra, auth: peer }]",
                "pg_hba_rules: [{ addr: local, auth: cert }]",
                "pg_hba_rules: [{ addr: intra, auth: ldap }]",
                "pg_hba_rules: [{ addr: intra, user: 'a b' }]",
                "pg_hba_rules: [{ addr: intra, role: leader }]",
                "pg_hba_rules: [{ addr: intra, adress: intra }]",
                "pg_hba_rules: [{ rules: [host all all] }]",
                "pg_hba_rules: [{ rules: [host all all 10.0.0.0/8 nothing] }]",
                "pg_hba_rules: [{ rules: [host all all 10.0.0.0 trust] }]",
                "pg_hba_rules: [{ rules: [local all all scram-sha-256 clientcert=verify-ca] }]",
                "pg_hba_rules: [{ rules: ['host all @file 10.0.0.0/8 trust'] }]",
                "pg_hba_rules: [{ rules: ['host all all 10.0.0.0/8 trust\\\\'] }]",
                "pg_weight: 256",
                "pg_upstream: primary",
                "pg_offline_query: maybe",
                "pgbouncer_port: 70000",
                "pg_services: all",
            })
    void refusesTheWrongTypeOrRange(String line) {
        assertErrors(ordersWith(line))
                .singleElement()
                .asString()
                .startsWith("herd.yml:10: all.children.orders.vars." + line.substring(0, line.indexOf(':')));
    }

    @Test
    void readsUsersAndKeepsTheirPasswordsApart() {
        var cluster = orders(
                "pg_users:",
                "- { name: app, password: Sesame.1, roles: [dbrole_readwrite, pg_monitor, { name: team }], connlimit:"
                        + " 5 }",
                "- { name: team, login: false, createdb: yes, comment: the team }",
                "- { name: gone, password: x, state: absent }");

        var app = new RoleName("app");
        assertThat(cluster.passwords()).isEqualTo(Map.of(app, new Secret("Sesame.1")));
        assertThat(cluster.spec().settings().roles())
                .extracting(RoleSpec::name)
                .containsExactly(app, new RoleName("team"));
        assertThat(cluster.spec().settings().role(app)).hasValueSatisfying(role -> {
            assertThat(role.passwordRevision()).isEqualTo(1);
            assertThat(role.connectionLimit()).isEqualTo(5);
            assertThat(role.memberOf())
                    .containsExactly(
                            new RoleName("dbrole_readwrite"), new RoleName("pg_monitor"), new RoleName("team"));
        });
        assertThat(cluster.spec().settings().role(new RoleName("team"))).hasValueSatisfying(role -> {
            assertThat(role.passwordRevision()).isZero();
            assertThat(role.login()).isFalse();
            assertThat(role.createDatabase()).isTrue();
            assertThat(role.comment()).contains("the team");
        });
    }

    @Test
    void membersStreamAsADeclaredRoleThatNobodyElseHas() {
        var name = "pg_replication_username: repl";
        var inside = orders(name, "pg_hba_rules: [{ user: '${repl}', db: all, addr: 10.7.0.0/16, auth: pwd }]")
                .spec()
                .settings()
                .databaseSettings();
        assertThat(inside.replicationRole()).isEqualTo(new RoleName("repl"));
        assertThat(inside.access().orElseThrow().rules())
                .flatExtracting(AccessRule::lines)
                .extracting(AccessRule.Line::users)
                .containsExactly("repl");
        assertThat(orders(name, "pg_default_roles: [{ name: repl }]")
                        .spec()
                        .settings()
                        .roles())
                .isEmpty();
        assertError(
                ordersWith(name, "pg_users: [{ name: repl }]"), "the roles postgres and repl are managed by Matriarch");
        assertError(ordersWith("pg_replication_username: postgres"), "the replication role's name must contain only");
        assertError(ordersWith("pg_replication_username: two words"), "the replication role's name must contain only");
    }

    @Test
    void saysThatTheSuperuserIsCalledPostgres() {
        assertThat(accepted(ordersWith("pg_dbsu: postgres")).notices()).isEmpty();
        assertThat(accepted(ordersWith("pg_dbsu: dba")).notices())
                .singleElement()
                .asString()
                .contains("the superuser is always postgres");
    }

    /** Most Pigsty inventories declare no more than this. */
    @Test
    void makesTheAdministratorAndTheMonitorWhosePasswordsAreDeclared() {
        var administrator = new RoleName("dbuser_dba");
        var monitor = new RoleName("watcher");
        var cluster = orders(
                "pg_admin_password: DBUser.DBA", "pg_monitor_username: watcher", "pg_monitor_password: DBUser.Monitor");

        assertThat(cluster.passwords())
                .isEqualTo(Map.of(administrator, new Secret("DBUser.DBA"), monitor, new Secret("DBUser.Monitor")));
        var settings = cluster.spec().settings();
        assertThat(settings.role(administrator))
                .hasValueSatisfying(role -> assertThat(role.superuser()).isTrue());
        assertThat(settings.role(monitor))
                .hasValueSatisfying(role -> assertThat(role.memberOf()).containsExactly(new RoleName("pg_monitor")));
        assertThat(settings.sidecars().pooler().orElseThrow().users())
                .extracting(PoolerSpec.PooledUser::name)
                .containsExactly(administrator, monitor);
    }

    @Test
    void givesADeclaredAdministratorThePasswordThatStandsElsewhere() {
        var cluster = orders(
                "pg_admin_password: DBUser.DBA",
                "pg_default_roles: [{ name: dbuser_dba, superuser: true, connlimit: 7 }]");

        var administrator = new RoleName("dbuser_dba");
        assertThat(cluster.passwords()).isEqualTo(Map.of(administrator, new Secret("DBUser.DBA")));
        assertThat(cluster.spec().settings().roles())
                .singleElement()
                .satisfies(role -> assertThat(role.connectionLimit()).isEqualTo(7));
    }

    @Test
    void readsDatabases() {
        var database = orders(
                        "pg_users: [{ name: app }]",
                        "pg_databases:",
                        "- { name: shop, owner: app, template: template0, encoding: UTF8, locale: C, connlimit: 9,",
                        "    revokeconn: true, schemas: [a, { name: b, owner: app }], extensions: [{ name: vector },"
                                + " hstore] }")
                .spec()
                .settings()
                .databases()
                .getFirst();

        assertThat(database.name().value()).isEqualTo("shop");
        assertThat(database.owner()).contains(new RoleName("app"));
        assertThat(database.template()).contains("template0");
        assertThat(database.encoding()).contains("UTF8");
        assertThat(database.locale()).contains("C");
        assertThat(database.connectionLimit()).isEqualTo(9);
        assertThat(database.revokeConnect()).isTrue();
        assertThat(database.schemas()).containsExactly("a", "b");
        assertThat(database.extensions()).containsExactly("vector", "hstore");
        assertThat(database.comment()).isEmpty();
    }

    @Test
    void readsWhatFewDeclare() {
        var settings = orders(
                        "pg_default_roles:",
                        "- { name: dbrole_readonly, login: false }",
                        "- { name: postgres, superuser: true }",
                        "pg_default_privileges: [grant all on sequences to dbrole_readonly]",
                        "pg_default_schemas: [monitor]",
                        "pg_default_extensions: [{ name: pg_stat_statements, schema: monitor }]",
                        "pg_users:",
                        "- { name: a, expire_at: 2030-12-31, parameters: { work_mem: 8MB } }",
                        "- { name: b, state: absent }",
                        "pg_databases:",
                        "- { name: shop, revokeconn: false, schemas: [s], extensions: [{ name: hstore, schema: s },"
                                + " ltree] }",
                        "- { name: old, state: absent }")
                .spec()
                .settings();

        assertThat(settings.roles()).extracting(role -> role.name().value()).containsExactly("dbrole_readonly", "a");
        var details = settings.role(new RoleName("a")).orElseThrow().detailsOrNone();
        assertThat(details.validUntil()).contains(Instant.parse("2030-12-31T00:00:00Z"));
        assertThat(details.parameters()).isEqualTo(Map.of("work_mem", "8MB"));
        assertThat(settings.databaseSettings().privileges())
                .containsExactly(new DefaultPrivilege(
                        List.of("USAGE", "SELECT", "UPDATE"),
                        DefaultPrivilege.Objects.SEQUENCES,
                        new RoleName("dbrole_readonly")));
        assertThat(settings.databaseSettings().farewells())
                .containsExactly(
                        PendingDrop.of(PendingDrop.Kind.DATABASE, "old"), PendingDrop.of(PendingDrop.Kind.ROLE, "b"));
        var shop = settings.databases().getFirst();
        assertThat(shop.schemas()).containsExactly("monitor", "s");
        assertThat(shop.extensions()).containsExactly("pg_stat_statements", "hstore", "ltree");
        assertThat(shop.detailsOrNone().extensionSchemas())
                .isEqualTo(Map.of("pg_stat_statements", "monitor", "hstore", "s"));
        assertThat(shop.detailsOrNone().connect()).contains(true);
        assertThat(settings.databases())
                .extracting(database -> database.name().value())
                .containsExactly("shop", "template1", "postgres");
    }

    @Test
    void letsBuiltInRolesOwnDatabases() {
        assertThat(orders("pg_databases: [{ name: a, owner: postgres }, { name: b, owner: dbrole_admin }, { name: c }]")
                        .spec()
                        .settings()
                        .databases())
                .extracting(database -> database.owner().map(RoleName::value))
                .containsExactly(Optional.of("postgres"), Optional.of("dbrole_admin"), Optional.empty());
    }

    @Test
    void keepsAndReportsWhatNobodyActsOn() {
        var inventory = accepted(ordersWith(
                "patroni_mode: pause",
                "node_tune: oltp",
                "pg_rtoo: 20",
                "pg_users: [{ name: a, search_path: x, pasword: x }]"));

        assertNotices(inventory, Kind.NOT_ACTED_ON_YET)
                .containsExactly(
                        "patroni_mode is ignored: failover stays automatic; run `matriarch pause` to suspend it",
                        "pg_users[].search_path is not supported in this version and is ignored");
        assertNotices(inventory, Kind.OF_ANOTHER_MODULE)
                .containsExactly("node_tune belongs to another module and is ignored");
        assertNotices(inventory, Kind.UNKNOWN)
                .containsExactly(
                        "pg_rtoo is unknown and ignored; did you mean pg_rto?",
                        "pg_users[].pasword is unknown and ignored; did you mean password?");
        assertThat(inventory
                        .clusters()
                        .firstEntry()
                        .getValue()
                        .variables()
                        .firstEntry()
                        .getValue())
                .containsKeys("patroni_mode", "node_tune", "pg_rtoo");
    }

    @Test
    void refusesInstancesThatContradictOneAnother() {
        assertError(
                ordersWith().replace("pg_seq: 2,", "pg_seq: 2, pg_port: 6000,"),
                "10.1.0.2.pg_port: '6000'",
                "pg_port must be the same on all instances of a cluster; the primary of orders, 10.1.0.1, has a different value");
    }

    @Test
    void thePoolerAsksForPasswordsWhereThatIsDeclaredAndAsWhom() {
        var lines = new String[] {
            "pg_users: [{ name: app, password: x }, { name: batch, password: x, pgbouncer: false }]",
            "pg_databases: [{ name: shop, pool_auth_user: app }, { name: till }]"
        };
        assertThat(orders(lines).spec().settings().poolerAuthUsers()).isEmpty();
        assertThat(orders(lines[0], lines[1], "pgbouncer_auth_query: true")
                        .spec()
                        .settings()
                        .poolerAuthUsers())
                .isEqualTo(Map.of(
                        new DatabaseName("shop"), new RoleName("app"),
                        new DatabaseName("till"), new RoleName("dbuser_monitor")));
        assertError(
                ordersWith(lines[0], lines[1].replace("app", "batch")),
                "pool_auth_user: 'batch'",
                "pool_auth_user must be a role in pg_users with a plain-text password and access to PgBouncer");
    }

    @Test
    void saysWhichOfTwoGroupsIsPreferred() {
        var inventory = accepted("""
            all:
              children:
                orders: { hosts: { 10.1.0.1: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: orders, pg_rto: 20 } }
                tuned: { hosts: { 10.1.0.1: }, vars: { pg_rto: 40 } }
            """);

        assertThat(inventory
                        .clusters()
                        .firstEntry()
                        .getValue()
                        .spec()
                        .settings()
                        .rto())
                .hasSeconds(40);
        assertNotices(inventory, Kind.ADJUSTED)
                .containsExactly("pg_rto is also set at all.children.orders.vars.pg_rto; this value takes precedence");
    }

    @Test
    void neverShowsAPassword() {
        var secret = "Sesame.Open-7";
        var bad = ordersWith(
                "pg_users: [{ name: a, password: [" + secret + "] }, { name: b, password: { x: " + secret + " } }]");
        var broken = ordersWith("pg_users: [{ name: a, password: " + secret + "}}]");
        var good = ordersWith("pg_users: [{ name: a, password: " + secret + " }]", "pg_admin_password: " + secret);

        assertThat(InventoryParser.parse(Inventories.FILE, bad, Map.of()).toString())
                .contains("***")
                .doesNotContain(secret);
        assertThat(InventoryParser.parse(Inventories.FILE, broken, Map.of()).toString())
                .doesNotContain(secret);
        assertThat(InventoryParser.parse(Inventories.FILE, good, Map.of()).toString())
                .doesNotContain(secret);
    }

    @Test
    void saysWhichParametersItDecidesItselfAndLeavesThemOut() {
        var inventory =
                accepted(ordersWith("pg_parameters: { wal_level: replica, Full_Page_Writes: off, work_mem: 8MB }"));

        assertThat(cluster(inventory, "orders").spec().settings().parameters()).containsOnlyKeys("work_mem");
        assertThat(inventory.notices())
                .filteredOn(notice -> notice.sentence().contains("managed by Matriarch; the declared value is ignored"))
                .hasSize(2);
    }
}
