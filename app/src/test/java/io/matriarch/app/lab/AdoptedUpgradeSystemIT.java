package io.matriarch.app.lab;

import static io.matriarch.app.lab.AdoptionLab.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.system.UpgradeBinaries;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A major upgrade of servers that Patroni has configured and started, in Debian's layout. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class AdoptedUpgradeSystemIT {

    private static final String KEPT =
            "select concat_ws(' ', current_setting('server_version_num')::int / 10000, current_setting('work_mem'),"
                    + " current_setting('wal_level'), current_setting('max_connections'), (select count(*) from writes))";

    @Test
    void itsConfigurationAndLoginsCarryOver() throws Exception {
        try (var binaries = new UpgradeBinaries(List.of());
                var lab = new AdoptionLab()) {
            lab.build("matriarch.postgres.bin-directory = \"%s\"\n".formatted(binaries.bin(15)));
            var cluster = new ForeignCluster(lab, "pg-old");
            try {
                upgrade(lab, cluster);
            } catch (AssertionError failed) {
                lab.printLogs(cluster.name());
                throw failed;
            }
        }
    }

    private static void upgrade(AdoptionLab lab, ForeignCluster cluster) throws InterruptedException {
        var name = cluster.name();
        var inventory = lab.files().root().resolve(name + ".yml").toString();
        cluster.startPatroni(host -> "db" + host, true, false);
        succeeds(lab, "adopt", "--patroni", "http://%s:8008".formatted(lab.address(1)), "--out", inventory);
        succeeds(lab, "adopt", inventory);
        write(lab, 1);

        succeeds(lab, "upgrade", name, "--to", "18", "--drop-slots");
        succeeds(lab, "upgrade", name, "--confirm");

        write(lab, 1);
        for (var host : HOSTS) {
            lab.await("host " + host + " on 18", () -> cluster.ask(host, KEPT).equals("18 7MB replica 43 2"));
            assertThat(cluster.directory(host).resolve("data/matriarch.adopted/settings.conf"))
                    .as("what a new instance inherits")
                    .exists();
        }
        assertThat(lab.matriarch("release", name, "--to-patroni").output())
                .contains("the data are of PostgreSQL 18", "postgresql.bin_dir");

        lab.crash(1);
        write(lab, cluster.awaitPrimary(1));
        lab.boot(1);
        lab.await("the former primary", () -> cluster.ask(1, KEPT).equals("18 7MB replica 43 3"));
    }

    /** With the md5 password and the rule of pg_hba.conf that Patroni had. */
    private static void write(AdoptionLab lab, int host) {
        lab.shell(
                host,
                "PGPASSWORD=app-secret psql -X -h %s -U app postgres -c 'insert into writes default values'"
                        .formatted(lab.address(host)));
    }

    private static void succeeds(AdoptionLab lab, String... arguments) {
        var run = lab.matriarch(arguments);
        assertThat(run.exitCode()).as(run.output()).isZero();
    }
}
