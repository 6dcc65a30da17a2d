package io.matriarch.app.installer;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestHosts;
import io.matriarch.core.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** PostgreSQL 19 from Debian experimental, on Debian unstable. Each test prints the builds that it runs. Needs root. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class Postgres19SystemIT {
    private static final String NAME = "nineteen";
    private static final String SUBNET = "10.213.19";
    private static final String ALL_HOSTS = "%1$s.11,%1$s.12,%1$s.13".formatted(SUBNET);
    private static final String VARIABLES = PlatformLab.APPLICATION + """
        pg_rpo: 1048576
        pgbackrest_enabled: true
        """;
    private static final String MAJOR = "select current_setting('server_version_num')::int / 10000";

    /** A lock and an update by two subtransactions leave a multixact in each row. pg_upgrade has to rewrite those for 19. */
    private static final String ROWS = """
        create table items as select n, 0 as changes from generate_series(1, 1000) n;
        alter table items add primary key (n);
        begin; select from items for key share; savepoint later; update items set changes = 1; commit;
        """;

    private static final String CONTENTS = "select count(*), sum(n), sum(changes) from items";
    private static final String ALL_ROWS = "1000|500500|1000";

    @Test
    void buildsFailsOverRewindsAndRestores() throws IOException {
        try (var hosts = boot()) {
            build(hosts, VARIABLES);
            printBuilds(hosts);
            assertOnAll(hosts, MAJOR, "19");
            assertOnAll(hosts, "show max_locks_per_transaction", "128");
            assertMetrics(hosts);

            failOverAndRewind(hosts);

            hosts.restore();
            assertOnAll(hosts, CONTENTS, ALL_ROWS);
            hosts.succeeds("check pg-test pg-test-2 --timeout=2m");
        }
    }

    /** Pigsty's defaults for 18 have io_workers, which 19 does not know. */
    @Test
    void upgradesFrom18() throws IOException {
        try (var hosts = boot()) {
            var variables = VARIABLES + """
                    pg_defaults: pigsty
                    pg_parameters: { shared_buffers: 128MB }
                    pg_hba_rules: [ { user: app, db: app, addr: local, auth: pwd } ]
                    """;
            build(hosts, variables + "pg_version: 18\n");
            hosts.onAll(PlatformLab.INSTALL + "postgresql-19");
            printBuilds(hosts);
            assertOnAll(hosts, MAJOR, "18");
            assertOnAll(hosts, "select source from pg_settings where name = 'io_workers'", "configuration file");
            hosts.lab.await(() -> !hosts.succeeds("operations pg-test").contains("backup"));
            var files =
                    PlatformLab.HOSTS.stream().map(host -> inode(hosts, host)).toList();

            assertThat(hosts.succeeds("upgrade pg-test --to 19")).contains("max_locks_per_transaction = 1000");
            hosts.succeeds("upgrade pg-test --confirm");

            hosts.awaitStandbys();
            assertOnAll(hosts, MAJOR, "19");
            assertOnAll(hosts, CONTENTS, ALL_ROWS);
            assertOnAll(hosts, "show max_locks_per_transaction", "1000");
            assertThat(PlatformLab.HOSTS.stream().map(host -> inode(hosts, host)))
                    .as("every member has linked its files")
                    .isEqualTo(files);
            hosts.declare(3, variables + "pg_version: 19\n");
            hosts.apply();
            hosts.succeeds("check pg-test pg-test-2 --timeout=2m");
            failOverAndRewind(hosts);
            hosts.restore();
            assertOnAll(hosts, CONTENTS, ALL_ROWS);
        }
    }

    private static PlatformLab boot() throws IOException {
        return new PlatformLab(TestHosts.bootExperimental(NAME, SUBNET, 11, 3), SUBNET);
    }

    private static void build(PlatformLab hosts, String variables) throws IOException {
        hosts.declare(3, variables);
        hosts.lab.prepare("cluster.yml");
        hosts.lab.startOrchestrator();
        hosts.apply();
        hosts.ask(1, ROWS);
        assertOnAll(hosts, CONTENTS, ALL_ROWS);
    }

    private static void printBuilds(PlatformLab hosts) {
        hosts.lab
                .run(
                        1,
                        "for server in /usr/lib/postgresql/*/bin/postgres; do $server --version; done; pgbackrest version")
                .lines()
                .forEach(build -> System.out.println("tested build: " + build));
    }

    private static void assertMetrics(PlatformLab hosts) {
        var scrape = "exec 3<>/dev/tcp/%s.11/9630; printf 'GET /metrics HTTP/1.0\\r\\n\\r\\n' >&3; timeout 20 cat <&3"
                .formatted(SUBNET);
        hosts.lab.await(() -> hosts.lab.hosts.run(1, scrape).output().contains("\npg_up 1"));
        assertThat(hosts.lab
                        .run(1, scrape)
                        .lines()
                        .filter(line -> line.matches("pg_\\w*scrape_(error|collector_succ).*")))
                .contains("pg_exporter_last_scrape_error 0")
                .noneMatch(line -> line.matches("pg_scrape_collector_success.* 0"));
    }

    /** The primary is cut off, commits once more, and crashes. */
    private static void failOverAndRewind(PlatformLab hosts) {
        var lab = hosts.lab;
        var old = hosts.primary();
        var file = inode(hosts, old);
        lab.run(old, """
        cd /; ip link set eth0 down
        runuser -u postgres -- psql -Xq -h /var/lib/matriarch/pg-test-%d/sockets app -c 'set synchronous_commit = local' -c 'update items set changes = 7 where n = 1'
        """.formatted(old));
        lab.hosts.crash(old);
        lab.await(() -> lab.psql(ALL_HOSTS, 5433, "create table if not exists failed_over ()")
                        .exitCode()
                == 0);
        // Before the boot, which would wait for etcd.
        lab.call(List.of("ip", "-netns", NAME + "-" + old, "link", "set", "eth0", "up"))
                .orThrow();
        lab.hosts.start(old);
        hosts.awaitStandbys();

        assertThat(hosts.primary()).isNotEqualTo(old);
        assertOnAll(hosts, "select to_regclass('failed_over')", "failed_over");
        assertOnAll(hosts, CONTENTS, ALL_ROWS);
        assertThat(lab.run(old, "grep 'rewound from' /var/lib/matriarch/*/agent/agent.log"))
                .hasLineCount(1);
        assertThat(inode(hosts, old)).as("it was not cloned").isEqualTo(file);
    }

    /** Of the table's file, with the time of its creation. A clone has another. */
    private static String inode(PlatformLab hosts, int host) {
        var path = hosts.ask(host, "select current_setting('data_directory') || '/' || pg_relation_filepath('items')");
        return hosts.lab.run(host, "stat --format='%i %w' " + path);
    }

    private static void assertOnAll(PlatformLab hosts, String sql, String expected) {
        for (var host : PlatformLab.HOSTS) {
            Eventually.asserting(
                    Duration.ofSeconds(30),
                    () -> assertThat(hosts.ask(host, sql))
                            .as("%s on host %d", sql, host)
                            .isEqualTo(expected));
        }
    }
}
