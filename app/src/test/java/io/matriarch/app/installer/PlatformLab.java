package io.matriarch.app.installer;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** Three bare hosts, and the steps of a cluster's life on them. The cluster is pg-test, and its role and database are app. */
final class PlatformLab implements AutoCloseable {
    static final List<Integer> HOSTS = List.of(1, 2, 3);
    static final String INSTALL =
            "apt-get update; DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ";
    static final String APPLICATION = """
        pg_users: [ { name: app, password: app-secret, login: true } ]
        pg_databases: [ { name: app, owner: app } ]
        """;

    final InstallerLab lab;
    final String subnet;

    PlatformLab(TestHosts hosts, String subnet) throws IOException {
        this.lab = new InstallerLab(hosts);
        this.subnet = subnet;
        lab.configureOrchestrator("platform");
    }

    void onAll(String script) {
        InstallerLab.onEach(HOSTS, host -> lab.run(host, script));
    }

    /** Writes cluster.yml, with etcd on all hosts and PostgreSQL on the first {@code members}. */
    void declare(int members, String variables) throws IOException {
        var text = new StringBuilder("all:\n  children:\n    etcd:\n      hosts:\n");
        HOSTS.forEach(host -> text.append("        %s.1%d: { etcd_seq: %2$d }\n".formatted(subnet, host)));
        text.append("    pg-test:\n      hosts:\n");
        HOSTS.subList(0, members)
                .forEach(host -> text.append("        %s.1%d: { pg_seq: %2$d, pg_role: %s }\n"
                        .formatted(subnet, host, host == 1 ? "primary" : "replica")));
        Files.writeString(
                lab.file("cluster.yml"), text + "      vars:\n        pg_cluster: pg-test\n" + variables.indent(8));
    }

    String succeeds(String command) {
        return lab.matriarch(command.split(" ")).orThrow();
    }

    void apply() {
        succeeds("apply cluster.yml --timeout=4m");
        awaitStandbys();
    }

    int primary() {
        return HOSTS.stream()
                .filter(host -> ask(host, "select pg_is_in_recovery()").equals("f"))
                .findFirst()
                .orElse(0);
    }

    /** As the superuser in the database app; empty if that fails. */
    String ask(int host, String sql) {
        var result = lab.hosts.run(
                host,
                "cd /; runuser -u postgres -- psql -XAtq -v ON_ERROR_STOP=1 -h /var/lib/matriarch/pg-test-%d/sockets app <<'SQL'\n%s\nSQL"
                        .formatted(host, sql));
        return result.exitCode() == 0 ? result.output().strip() : "";
    }

    void awaitStandbys() {
        lab.await(() -> primary() > 0
                && ask(primary(), "select count(*) from pg_stat_replication where state = 'streaming'")
                        .equals("2"));
    }

    /** Crashes the primary's host, waits for a write through {@code addresses}, and boots the host again. */
    void failOver(String addresses) {
        var old = primary();
        lab.run(old, "ip address flush dev eth0 secondary");
        lab.hosts.crash(old);
        lab.await(() -> lab.psql(addresses, 5433, "create table if not exists failed_over ()")
                        .exitCode()
                == 0);
        lab.hosts.start(old);
        awaitStandbys();
        assertThat(primary()).isNotEqualTo(old);
    }

    /** Takes a backup, and goes back to a moment after it. */
    void restore() {
        lab.await(() -> !succeeds("operations pg-test").contains("backup"));
        succeeds("backup pg-test --type full --timeout=3m");
        ask(
                primary(),
                "create table kept (); select pg_create_restore_point('sound'); create table undone (); select pg_switch_wal()");
        succeeds("restore pg-test --name sound --yes --timeout=4m");
        awaitStandbys();
        assertThat(ask(primary(), "select to_regclass('kept'), to_regclass('undone')"))
                .isEqualTo("kept|");
    }

    /** A package upgrade, needrestart and apt autoremove on a Debian 13 host neither stop its server nor start Patroni. */
    static void survivesTheHostsTools(InstallerLab lab, int host, String morePackages) {
        var postmaster = "pgrep -o -x postgres";
        var before = lab.run(host, postmaster);
        lab.run(host, """
        rm -f /usr/sbin/policy-rc.d
        export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=a
        apt-get install -y --no-install-recommends needrestart
        apt-get install -y --reinstall postgresql-common postgresql-17 libpq5 %s
        needrestart -r a
        apt-mark auto postgresql-17
        dpkg --purge postgresql
        apt-get -y autoremove
        test -x /usr/lib/postgresql/17/bin/postgres
        """.formatted(morePackages));
        assertThat(lab.run(host, postmaster)).isEqualTo(before);
        assertThat(lab.hosts
                        .run(host, "systemctl start patroni; systemctl is-active patroni")
                        .output())
                .doesNotStartWith("activ");
        assertThat(lab.matriarch("risk", "--output=json").output())
                .contains("findings")
                .doesNotContain("still runs in");
    }

    /** The reboot of the primary's host is a switchover. */
    void rebootPrimary() {
        var old = primary();
        var before = succeeds("events pg-test").lines().toList();
        lab.hosts.reboot(old);
        awaitStandbys();
        assertThat(primary()).isNotEqualTo(old);
        assertThat(succeeds("events pg-test").lines().filter(line -> !before.contains(line)))
                .anyMatch(line -> line.contains("switchover"))
                .noneMatch(line -> line.matches(".*failover.* (started|completed).*"));
    }

    @Override
    public void close() throws IOException {
        try (lab) {
            lab.saveLogs(HOSTS);
        }
    }
}
