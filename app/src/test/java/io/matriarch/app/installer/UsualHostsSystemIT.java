package io.matriarch.app.installer;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.testing.TestHosts;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster's life on Debian 13 hosts that speak German and greet every login, with common extensions and a name in LATIN1. Needs root. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class UsualHostsSystemIT {
    private static final String SUBNET = "10.213.7";
    private static final String ALL_HOSTS = "%1$s.11,%1$s.12,%1$s.13".formatted(SUBNET);
    private static final String VARIABLES = """
        pg_users: [ { name: app, password: app-secret, login: true } ]
        pg_databases: [ { name: app, owner: app, extensions: [ pg_cron, postgis, vector, pgaudit ] } ]
        pg_libs: pg_cron, pgaudit
        pg_primary_db: app
        pg_parameters: { pgaudit.log: ddl, lc_messages: de_DE.UTF-8 }
        """;

    @Test
    void theLifeOfACluster() throws IOException {
        try (var hosts = new PlatformLab(TestHosts.bootDebian13("usual", SUBNET, 11, 3), SUBNET)) {
            var lab = hosts.lab;
            hosts.onAll(PlatformLab.INSTALL + """
        locales
        echo 'de_DE.UTF-8 UTF-8' >/etc/locale.gen; locale-gen
        update-locale LANG=de_DE.UTF-8 LANGUAGE=de LC_ALL=de_DE.UTF-8
        systemctl set-environment LANG=de_DE.UTF-8 LANGUAGE=de
        sed -i '1i printf "Guten Morgen\\\\nerror kaputt\\\\n@ohne Zeilenende"; echo Achtung >&2' /etc/bash.bashrc
        usermod -s /bin/bash postgres || useradd --system --user-group --create-home --home-dir /var/lib/postgresql --shell /bin/bash postgres
        echo 'DisableForwarding yes' >/etc/ssh/sshd_config.d/test.conf; systemctl reload ssh
        """);
            hosts.declare(3, VARIABLES + "pg_version: 14\n");
            assertThat(lab.matriarch(
                                    "prepare",
                                    "cluster.yml",
                                    "--config=matriarch.conf",
                                    "--ssh-user=admin",
                                    "--ssh-key=" + lab.hosts.adminKey(),
                                    "--accept-new-host-keys")
                            .output())
                    .contains("add the PostgreSQL project's apt repository", "nothing was changed");
            hosts.declare(3, VARIABLES);
            lab.prepare("cluster.yml");
            hosts.onAll(PlatformLab.INSTALL + "postgresql-17-{cron,pgaudit,pgvector,postgis-3}");
            lab.startOrchestrator();
            hosts.apply();
            badInventoriesAreRefused(hosts);
            hosts.ask(1, """
        create table places as select st_point(1, 2) as place, '[1,2]'::vector as embedding;
        create index on places using gist (place);
        create table ticks (at timestamptz default now());
        select cron.schedule('1 seconds', 'insert into ticks default values');
        create database legacy encoding 'LATIN1' locale 'C' template template0;
        \\c legacy
        set client_encoding = 'UTF8';
        create database "café";
        create role "garçon";""");
            extensionsWork(hosts);
            assertThat(lab.run(
                            1,
                            "sleep 2; timeout 20 bash -c 'exec 3<>/dev/tcp/%s.11/9630; printf \"GET /metrics HTTP/1.0\\r\\n\\r\\n\" >&3; cat <&3'"
                                    .formatted(SUBNET)))
                    .contains("\npg_up 1", "datname=\"caf\\\\351\"", "rolname=\"gar\\\\347on\"");
            hosts.succeeds("check pg-test pg-test-2 --timeout=2m");
            aFailingRecoveryIsRecognized(hosts);
            PlatformLab.survivesTheHostsTools(lab, 1, "");
            hosts.rebootPrimary();
            hosts.failOver(ALL_HOSTS);
            extensionsWork(hosts);
            hosts.restore();
            extensionsWork(hosts);
        }
    }

    private static void aFailingRecoveryIsRecognized(PlatformLab hosts) {
        var path = hosts.ask(1, "create table unreadable as select 1 as n; select pg_relation_filepath('unreadable')");
        hosts.lab.await(() -> hosts.ask(3, "select n from unreadable").equals("1"));
        var file = "/var/lib/matriarch/pg-test-3/data/" + path;
        hosts.lab.run(3, "chmod 0 %s; pkill -QUIT -o -x postgres".formatted(file));
        hosts.ask(1, "insert into unreadable values (2)");
        hosts.lab.await(() -> hosts.succeeds("list pg-test")
                .matches("(?s).*(recovery keeps failing; PostgreSQL: FATAL: could not open file|cloning).*"));
        hosts.lab.run(3, "chmod 600 %s || true".formatted(file));
        hosts.awaitStandbys();
    }

    private static void badInventoriesAreRefused(PlatformLab hosts) throws IOException {
        var lab = hosts.lab;
        Files.writeString(
                lab.file("value.yml"),
                lab.read("cluster.yml").replace("pgaudit.log: ddl", "pgaudit.log: ddl, wal_compression: loud"));
        assertThat(lab.matriarch("apply", "value.yml", "--timeout=2m").output())
                .contains("invalid value for parameter \"wal_compression\"");
        Files.writeString(
                lab.file("path.yml"),
                lab.read("cluster.yml") + "        pgbackrest_repo: { local: { path: /root/backups } }\n");
        assertThat(lab.matriarch("apply", "path.yml").output()).contains("postgres cannot write to /root");
        hosts.apply();
    }

    private static void extensionsWork(PlatformLab hosts) {
        var primary = hosts.primary();
        assertThat(hosts.ask(primary, "select st_astext(place), embedding <-> '[1,3]' from places"))
                .isEqualTo("POINT(1 2)|1");
        var now = hosts.ask(primary, "select now()");
        hosts.lab.await(() -> hosts.ask(primary, "select max(at) > '%s' from ticks".formatted(now))
                .equals("t"));
        var table = "audited_" + System.nanoTime();
        hosts.ask(primary, "create table %s ()".formatted(table));
        hosts.lab.await(() -> hosts.lab
                        .hosts
                        .run(primary, "grep -r 'AUDIT: .*%s' /var/lib/matriarch/*/logs".formatted(table))
                        .exitCode()
                == 0);
    }
}
