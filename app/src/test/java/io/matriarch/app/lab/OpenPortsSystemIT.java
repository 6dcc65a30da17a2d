package io.matriarch.app.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.lab.LabNetwork;
import java.net.URLEncoder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Plants secrets wherever an inventory can hold them, and asks every port of a real cluster and its etcd without a login. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class OpenPortsSystemIT {
    private static final String PLANTED = "planted";
    private static final String VARS = """
            pg_admin_password: planted-admin, pg_monitor_password: planted-monitor, pg_dbsu_password: planted-dbsu,
            pg_replication_password: planted-replication, patroni_password: planted-rest, pg_ldap_bind_password: planted-ldap,
            pg_hba_rules: [ { rules: [ 'host all nobody 127.0.0.1/32 ldap ldapserver=127.0.0.1 ldapbasedn=o ldapbinddn=cn' ] } ],
            pg_callback_on_start: /bin/true planted-callback, pgbackrest_enabled: false,
            pg_databases: [ { name: shop, owner: app, parameters: { app.key: planted-database } } ],
            pg_parameters: { shared_buffers: 32MB, app.key: planted-cluster, archive_cleanup_command: true planted-command }""".replace('\n', ' ');
    private static final List<String> REST_PATHS =
            List.of("", "config", "patroni", "cluster", "history", "failsafe", "metrics", "replica");

    private final LabNetwork net = new LabNetwork("mxop", "10.97.74");
    private final AdoptionLab lab = new AdoptionLab(net, AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);

    @AfterEach
    void removeLab() {
        lab.printLogs("exporter");
        lab.close();
    }

    @Test
    void nobodyLearnsASecretOrChangesAnything() throws Exception {
        // That of Debian 12 has no /probe.
        lab.useOfDebian13("/usr/bin/prometheus-postgres-exporter");
        lab.build("", site.hosts());
        site.apply(site.group(
                        "", "pg_role: replica, pg_parameters: { shared_buffers: 32MB, app.own: planted-host }", VARS)
                .replace("pg_exporter_enabled: false,", "")
                .replace("password: app-secret", "password: planted-user, parameters: { app.key: planted-role }"));
        site.awaitStandbys();
        lab.await("the exporter", () -> get(1, "9630/metrics").contains("pg_up 1"));
        assertThat(site.sql("show app.key")).isEqualTo("planted-cluster");

        assertThat(everything()).contains("shared_buffers", "/decider").doesNotContain(PLANTED);
        statisticsChangeNothing();
        theExporterProbesForNobody();

        lab.orchestrator().kill();
        lab.crash(1);
        lab.await(
                "the agents' failover",
                () -> site.sql(2, "select pg_is_in_recovery()").equals("f")
                        || site.sql(3, "select pg_is_in_recovery()").equals("f"));
        assertThat(everything()).contains("FailoverStarted").doesNotContain(PLANTED);
    }

    private String everything() {
        var answers = new StringBuilder(lab.shell(2, "etcdctl --endpoints %s get --prefix /".formatted(lab.etcd())));
        for (var host : site.hosts()) {
            REST_PATHS.forEach(path -> answers.append(get(host, "8008/" + path)));
            for (var page : List.of(
                    "9101/", "9101/metrics", "9630/", "9630/metrics", "9630/debug/pprof/cmdline", "9631/metrics")) {
                answers.append(get(host, page));
            }
        }
        return answers.toString();
    }

    private void statisticsChangeNothing() {
        lab.shell(
                1,
                "curl -s --noproxy '*' -d 's=pg-shop-1&action=maint&b=pg-shop-primary' http://%s:9101/"
                        .formatted(site.address()));

        assertThat(get(1, "9101/;csv")).contains("pg-shop-primary,pg-shop-1").doesNotContain("MAINT");
    }

    /** The target is the host's own server, where the exporter's account is the superuser. */
    private void theExporterProbesForNobody() {
        var target = URLEncoder.encode(
                "postgresql://postgres@/postgres?sslmode=disable&host="
                        + site.home(1).resolve("sockets"),
                UTF_8);

        assertThat(get(1, "9630/probe?target=" + target)).isEmpty();
        assertThat(get(1, "19630/probe?target=" + target)).startsWith("Unauthorized");
    }

    /** From the host itself. */
    private String get(int host, String portAndPath) {
        return lab.shell(
                host, "curl -s -m 10 --noproxy '*' 'http://%s:%s' || true".formatted(lab.address(host), portAndPath));
    }
}
