package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class PigstyDefaultsSystemIT {

    private static final List<Integer> PORTS = List.of(5432, 5433, 5436, 6432);
    /** There PgBouncer applies the access rules. */
    private static final List<Integer> POOLED = List.of(5433, 6432);

    @Test
    void aClusterTakesTheDefaultsByAPlanAndANewOneTakesAllKeys() throws Exception {
        try (var ops = new OperatedLab(new LabNetwork("mxpd", "10.97.73"))) {
            saysWhatIsSlow(ops);
            changesToPigstys(ops);
            failsOverAndRejoins(ops);
            isNotNewAfterARemovalThatKeepsItsData(ops);
            isBuiltAnewWithAllKeys(ops);
        }
    }

    private static void saysWhatIsSlow(OperatedLab ops) throws Exception {
        ops.query("select pg_sleep(1.1)");

        assertThat(ops.primary().ask("select count(*) from pg_stat_statements where query like 'select pg_sleep%'"))
                .contains("1");
        assertThat(ops.query("show track_io_timing")).isEqualTo("on");
        assertThat(Files.readString(
                        OperatedLab.FILES.node(ops.primary().instance()).resolve("logs/postgresql.log")))
                .containsPattern("duration: .*pg_sleep");
    }

    private static void changesToPigstys(OperatedLab ops) throws Exception {
        ops.redeclare(
                "password: live } ]",
                "password: live, roles: [ dbrole_readwrite ] }, { name: other, password: other } ]\n        pg_defaults: pigsty");
        ops.awaitHealth();

        for (var host : ops.lab.hosts()) {
            assertThat(host.ask("show shared_preload_libraries")).contains("pg_stat_statements, auto_explain");
        }
        assertThat(ops.query("show checkpoint_timeout")).isEqualTo("15min");
        assertThat(ops.primary().ask("select count(*) > 0 from monitor.pg_buffercache"))
                .contains("t");
        for (var port : PORTS) {
            assertThat(login(ops, port, "live")).isEqualTo("live");
            assertThatThrownBy(() -> login(ops, port, "other"))
                    .as("port %d", port)
                    .hasMessageContaining(POOLED.contains(port) ? "login rejected" : "pg_hba.conf");
        }
        assertThat(ops.run(List.of(
                                "curl",
                                "-sS",
                                "--noproxy",
                                "*",
                                "http://%s:9630/metrics".formatted(ops.primary().address())))
                        .out())
                .contains("\npg_up 1");
        assertUnchanged(ops);
    }

    private static void failsOverAndRejoins(OperatedLab ops) throws Exception {
        var mark = ops.mark();
        var former = ops.primary();
        former.cut(true);
        assertThat(former.ask("create table unreplicated as select generate_series(1, 1000)"))
                .isPresent();
        ops.await("a failover", () -> !ops.events(mark, "failover-completed").isEmpty());
        former.cut(false);
        ops.awaitHealth();

        assertThat(former.ask("select to_regclass('unreplicated') is null")).contains("t");
    }

    private static void isNotNewAfterARemovalThatKeepsItsData(OperatedLab ops) throws Exception {
        ops.succeed("remove", ops.cluster, "--yes");
        var inventory = OperatedLab.FILES.inventory();
        var other = Files.writeString(
                inventory.resolveSibling("other.yml"), Files.readString(inventory) + "        pg_provision: false\n");

        assertThat(ops.matriarch("apply", other.toString()))
                .satisfies(ran -> assertThat(ran.exitCode()).isZero())
                .asString()
                .contains("pg_provision is ignored");
        ops.awaitHealth();
    }

    /** The hosts share one file system, so each has its own pg_fs_main. */
    private static void isBuiltAnewWithAllKeys(OperatedLab ops) throws Exception {
        ops.succeed("remove", ops.cluster, "--delete-data", "--yes");
        var inventory = OperatedLab.FILES.inventory();
        var volumes = OperatedLab.FILES.nodes();
        Files.writeString(
                inventory,
                Files.readString(inventory).replaceAll("pg_seq: (\\d)", "$0, pg_fs_main: " + volumes + "/main$1"));
        ops.redeclare(
                "        pgbackrest_enabled: false\n", """
                pg_fs_backup: %s/large
                pg_lc_ctype: C.UTF-8
                pg_pwd_enc: md5
                pg_storage_type: HDD
                pg_primary_db: live
                pg_libs: auto_explain
                """.formatted(volumes).indent(8));
        ops.awaitHealth();

        for (var host : ops.lab.hosts()) {
            assertThat(host.ask("show data_directory"))
                    .contains("%s/main%d/%s".formatted(volumes, host.instance().seq(), ops.cluster));
        }
        ops.await(
                "a backup", () -> Files.exists(volumes.resolve("large", ops.cluster, "backup", ops.cluster, "latest")));
        assertThat(
                        ops.query(
                                "select concat_ws(' ', datcollate, datctype, current_setting('random_page_cost'), current_setting('cron.database_name'), similarity('a', 'a')) from pg_database where datname = 'live'"))
                .isEqualTo("C C.UTF-8 4 live 1");
        assertThat(ops.primary().ask("select left(rolpassword, 3) from pg_authid where rolname = 'live'"))
                .contains("md5");
        assertThat(ops.primary()
                        .ask("set role dbuser_monitor; select count(*) > 0 from monitor.pg_stat_statements")
                        .orElseThrow())
                .endsWith("t");
        for (var port : PORTS) {
            assertThat(login(ops, port, "live")).isEqualTo("live");
        }
        assertUnchanged(ops);
    }

    private static void assertUnchanged(OperatedLab ops) throws Exception {
        assertThat(ops.succeed("apply", OperatedLab.FILES.inventory().toString(), "--dry-run"))
                .doesNotContain("  + ", "warning");
    }

    private static String login(OperatedLab ops, int port, String user) throws SQLException {
        var url = "jdbc:postgresql://%s:%d/live?socketTimeout=20"
                .formatted(ops.primary().address(), port);
        try (var connection = DriverManager.getConnection(url, user, user)) {
            return ServiceClients.ask(connection, "select current_user");
        }
    }
}
