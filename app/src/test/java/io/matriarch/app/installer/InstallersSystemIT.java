package io.matriarch.app.installer;

import static io.matriarch.app.installer.InstallerLab.MEMBERS;
import static io.matriarch.app.installer.InstallerLab.SUBNET;
import static io.matriarch.app.installer.InstallerLab.VIP;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Adopts what Pigsty and Autobase build, fails over and releases, behind their own vip-manager, HAProxy and PgBouncer. Needs root. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class InstallersSystemIT {

    private static final int WRITES = 5000;
    private static final int READS = 5001;
    private static final String STARTED = "select pg_postmaster_start_time()";
    private static final String STREAMING =
            "select count(*) from pg_stat_replication where state = 'streaming' and application_name !~ 'copy'";
    private static final String CATALOG = """
            select a from pg_authid a where rolname <> 'dbuser_monitor' order by rolname;
            select datname, datdba, datconnlimit, datacl from pg_database order by 1;
            select nspname from pg_namespace order by 1;
            select count(*) from pg_default_acl""";

    private final InstallerLab lab = new InstallerLab();

    @BeforeAll
    void installPackages() {
        lab.installPackages();
    }

    @AfterEach
    void saveLogs() throws IOException {
        lab.saveLogs();
    }

    @AfterAll
    void close() {
        lab.close();
    }

    @Test
    void pigsty() throws IOException {
        lab.install("pigsty", false);
        adopt("http");

        assertThat(restWrite(2, "http", "postgres:rest-secret")).isEqualTo("202");
        assertThat(restWrite(2, "http", "postgres:wrong")).isEqualTo("401");
        assertThat(restWrite(4, "http", "postgres:rest-secret"))
                .as("outside the allowlist")
                .isEqualTo("403");
        var inventory = lab.read("cluster.yml");
        Files.writeString(lab.file("wrong.yml"), inventory + "        pg_etcd_password: wrong\n");
        assertThat(lab.matriarch("apply", "wrong.yml").output()).contains("with the declared credentials");
        lab.ask(1, "select pg_create_logical_replication_slot('reader', 'test_decoding', false, false, true)");
        awaitSynchronizedSlot(1);

        var primary = failOver();
        assertThat(lab.run(primary, "cat /pg/log/callbacks"))
                .containsPattern("on_role_change (primary|master) pg-test");
        awaitSynchronizedSlot(primary);
        assertThat(lab.ask(1, "show data_directory"))
                .as("pg1-path of Pigsty's pgBackRest")
                .isEqualTo("/pg/data");
        beginEndlessBackup(primary);
        release("pg-test", primary);
        assertThat(lab.hosts.run(primary, "pgrep -a pgbackrest").output()).doesNotContain(" backup");
        assertThat(lab.ask(primary, "show archive_command")).isEqualTo("/bin/true");
        awaitSynchronizedSlot(primary);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void autobase(boolean synchronous) throws IOException {
        lab.install("autobase", synchronous);
        adopt("https");

        assertThat(restWrite(4, "https", "patroni:rest-secret")).isEqualTo("202");
        assertThat(restWrite(4, "http", "patroni:rest-secret")).isEqualTo("400");
        assertThat(lab.run(2, "curl -s --cacert /etc/tls/ca.crt https://127.0.0.1:8008/cluster"))
                .contains("\"pgnode03\"", "https://");
        assertThat(lab.ask(2, "show primary_conninfo")).contains("sslmode=require");
        assertThat(lab.hosts
                        .run(
                                2,
                                "PGPASSWORD=repl-secret psql 'host=%s.11 user=replicator replication=true sslmode=disable' -c IDENTIFY_SYSTEM"
                                        .formatted(SUBNET))
                        .output())
                .contains("pg_hba.conf rejects");
        assertThat(lab.read("cluster.yml").contains("pg_sync_strict: false")).isEqualTo(synchronous);

        var primary = failOver();
        assertThat(lab.run(primary, "patronictl -c /etc/patroni/patroni.yml list"))
                .containsPattern("pgnode0%d .* Leader".formatted(primary));
        Files.writeString(
                lab.file("pooled.yml"),
                lab.read("cluster.yml").replace("pgbouncer_enabled: false", "pgbouncer_enabled: true")
                        + "        pgbouncer_port: 6532\n");
        lab.matriarch("apply", "pooled.yml").orThrow();
        lab.await(() -> lab.psql(SUBNET + ".1" + primary, 6532, "select current_user")
                .output()
                .equals("app"));
        release("postgres-cluster", primary);
    }

    @Test
    void pigstyStandbyCluster() throws IOException {
        lab.install("pigsty", false);
        awaitServices();
        lab.step(4, "member");
        lab.step(5, "member");
        awaitCopy("under Patroni");
        var started = List.of(lab.ask(4, STARTED), lab.ask(5, STARTED));
        writeInventory("http://%s.15:8008".formatted(SUBNET));

        lab.matriarch("adopt", "cluster.yml", "--timeout=3m").orThrow();
        assertThat(List.of(lab.ask(4, STARTED), lab.ask(5, STARTED))).isEqualTo(started);
        assertThat(lab.matriarch("apply", "cluster.yml", "--dry-run").orThrow()).doesNotContain("change ");
        awaitCopy("adopted");

        lab.hosts.crash(4);
        lab.await(() -> lab.ask(5, "select slot_name from pg_stat_wal_receiver").equals("site_b"));
        lab.hosts.start(4);
        awaitCopy("after a failover");

        lab.matriarch("release", "pg-copy", "--to-patroni", "--timeout=3m").orThrow();
        awaitCopy("released");
        assertThat(lab.run(4, "patronictl -c /etc/patroni/patroni.yml list"))
                .containsPattern("pg-copy-2 .* Standby Leader");
    }

    /** The first backup starts by itself, and is too short to be caught from outside. */
    private void beginEndlessBackup(int primary) throws IOException {
        Files.writeString(
                lab.file("backups.yml"),
                lab.read("cluster.yml").replace("pgbackrest_enabled: false", "pgbackrest_enabled: true"));
        lab.run(primary, """
                install /dev/stdin /usr/local/bin/pgbackrest <<'END'
                #!/bin/sh
                case "$*" in *--type=*' backup') kill -STOP $$ ;; esac
                exec /usr/bin/pgbackrest "$@"
                END""");
        lab.matriarch("apply", "backups.yml").orThrow();
        lab.await(() -> lab.hosts.run(primary, "pgrep -r T pgbackrest").exitCode() == 0);
    }

    private void awaitCopy(String mark) {
        lab.ask(1, "insert into writes values ('%s')".formatted(mark));
        List.of(4, 5).forEach(host -> lab.await(() -> rows(host, mark) == 1));
        assertThat(lab.ask(1, "select active from pg_replication_slots where slot_name = 'site_b'"))
                .isEqualTo("t");
    }

    private void writeInventory(String url) {
        lab.prepare("--patroni", url);
        lab.startOrchestrator();
        lab.matriarch("adopt", "--patroni", url, "--out", "cluster.yml").orThrow();
        assertThat(lab.read("cluster.yml")).doesNotContain("secret", "PRIVATE KEY", "resolve before");
    }

    private void adopt(String scheme) throws IOException {
        writeInventory("%s://%s.12:8008".formatted(scheme, SUBNET));
        assertThat(lab.read("cluster.yml"))
                .containsPattern("pgbouncer_ignore_param: .?extra_float_digits, search_path");
        assertThat(lab.prepare("cluster.yml")).contains("nothing was changed");
        if (scheme.equals("https")) {
            Files.writeString(lab.file("moved.yml"), lab.read("cluster.yml").replace("/service", "/elsewhere"));
            assertThat(lab.matriarch("adopt", "moved.yml", "--dry-run").output())
                    .contains("vip-manager would cut its clients off");
        }
        var catalog = lab.ask(1, CATALOG);

        unnoticed("adoption", 1, "adopt", "cluster.yml", "--timeout=3m");

        assertThat(lab.ask(1, CATALOG)).isNotEmpty().isEqualTo(catalog);
        assertThat(lab.matriarch("apply", "cluster.yml", "--dry-run").orThrow()).doesNotContain("change ", "repair");
        assertThat(lab.read("server.log")).doesNotContain("-secret");
        PlatformLab.survivesTheHostsTools(lab, 1, "patroni");
    }

    /** Returns the new primary, once the old one has booted without Patroni and streams. */
    private int failOver() {
        lab.run(1, "ip address flush dev eth0 secondary");
        lab.hosts.crash(1);
        lab.await(() -> lab.psql(VIP, WRITES, "insert into writes values ('failed over')")
                        .exitCode()
                == 0);
        var primary = lab.ask(2, "select pg_is_in_recovery()").equals("f") ? 2 : 3;
        lab.hosts.start(1);
        lab.await(() -> lab.ask(primary, STREAMING).equals("2"));
        assertThat(lab.hosts.run(1, "systemctl is-active patroni").output()).startsWith("inactive");
        return primary;
    }

    private void release(String cluster, int primary) throws IOException {
        unnoticed("release", primary, "release", cluster, "--to-patroni", "--timeout=3m");

        for (var host : MEMBERS) {
            assertThat(lab.run(host, "systemctl is-enabled patroni")).isEqualTo("enabled");
            assertThat(lab.run(host, "find ~postgres /var/lib/matriarch -name '*.pth' -o -name stand-in"))
                    .isEmpty();
        }
        assertThat(lab.run(1, "patronictl -c /etc/patroni/patroni.yml list")).doesNotContain("Maintenance");
        assertThat(lab.ask(primary, STREAMING)).isEqualTo("2");
    }

    /** Runs a command of Matriarch. No server restarts, no member key or session ends, and no write fails or is lost. */
    private void unnoticed(String name, int primary, String... command) throws IOException {
        awaitServices();
        var before = continuity();
        var clients = Map.of(
                name,
                client(name, WRITES, "insert into writes values ('%s');\n\\sleep 20 ms"),
                name + "-connecting",
                client(name + "-connecting", WRITES, "insert into writes values ('%s');\n\\sleep 300 ms", "-C"),
                name + "-reading",
                client(name + "-reading", READS, "select '%s';\n\\sleep 200 ms"));
        lab.await(() -> rows(primary, name) > 0);

        lab.matriarch(command).orThrow();

        // HAProxy takes up to five seconds to act on failing checks.
        var atTheEnd = rows(primary, name);
        lab.await(() -> rows(primary, name) > atTheEnd + 300
                || !clients.values().stream().allMatch(Process::isAlive));
        clients.forEach((client, process) -> {
            assertThat(process.isAlive())
                    .as(client + ": " + lab.read(client + ".log"))
                    .isTrue();
            lab.call(List.of("kill", "-ALRM", Long.toString(process.pid())));
            assertThat(process.onExit().join().exitValue()).as(client).isZero();
        });
        assertThat(lab.read(name + ".log")).contains("actually processed: " + rows(primary, name) + "\n");
        assertThat(continuity()).isEqualTo(before);
        System.out.println("GAP " + name + ": "
                + lab.ask(
                        primary,
                        "select at - lag(at) over (order by at), at from writes where client = '%s' order by 1 desc nulls last limit 1"
                                .formatted(name)));
    }

    private List<String> continuity() {
        return Stream.concat(
                        MEMBERS.stream().map(host -> lab.ask(host, STARTED)), Stream.of(lab.step(2, "member_keys")))
                .toList();
    }

    private Process client(String name, int port, String script, String... options) throws IOException {
        Files.writeString(lab.file(name + ".sql"), script.formatted(name) + "\n");
        return lab.start(
                name,
                Stream.concat(
                                Stream.of("pgbench", "-n", "-T900", "-f", name + ".sql", "-h", VIP, "-p" + port),
                                Stream.of(options))
                        .toList());
    }

    private void awaitServices() {
        lab.await(() -> Stream.of(WRITES, WRITES, WRITES, READS, READS, READS)
                .allMatch(port -> lab.psql(VIP, port, "select pg_is_in_recovery()")
                        .output()
                        .equals(port == WRITES ? "f" : "t")));
    }

    private void awaitSynchronizedSlot(int primary) {
        var position = lab.ask(primary, "select pg_current_wal_lsn()");
        lab.await(() -> {
            lab.ask(
                    primary,
                    "select pg_log_standby_snapshot(); insert into writes values ('slot'); select pg_replication_slot_advance('reader', pg_current_wal_lsn())");
            return MEMBERS.stream()
                    .allMatch(host -> lab.ask(
                                    host,
                                    "select confirmed_flush_lsn >= '%s' and not temporary from pg_replication_slots where slot_name = 'reader'"
                                            .formatted(position))
                            .equals("t"));
        });
    }

    private String restWrite(int from, String scheme, String login) {
        return lab.run(
                from,
                "curl -s -o /dev/null -w '%%{http_code}' --cacert /root/pki/ca.crt -u %s -X POST %s://%s.11:8008/reload"
                        .formatted(login, scheme, SUBNET));
    }

    private int rows(int host, String client) {
        return Integer.parseInt(
                "0" + lab.ask(host, "select count(*) from writes where client = '%s'".formatted(client)));
    }
}
