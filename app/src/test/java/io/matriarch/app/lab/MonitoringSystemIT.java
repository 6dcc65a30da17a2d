package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.LocalHost;
import io.matriarch.simulator.installation.Programs;
import io.matriarch.simulator.lab.LabFiles;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.lab.Namespaces;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus scrapes a cluster through a failover, and then a pair of sites. Every panel has data, and a fault makes each alert
 * fire. The hosts 2 and 3 have the postgres_exporter of Debian 13, and the others the installed one.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class MonitoringSystemIT {

    private static final String EXPORTERS = "/var/cache/matriarch-exporters";
    private static final String[] MEMBERS = {"pg-shop-1", "pg-shop-2", "pg-shop-3"};

    private final LabNetwork net = new LabNetwork("mn", "10.81.0");
    private final AdoptionLab lab = new AdoptionLab(net, AdoptionLab.BIN);
    private final Site shop = new Site(lab, "pg-shop", 1);
    private final Site east = new Site(lab, "pg-east", 4);
    private final Site west = new Site(lab, "pg-west", 5);
    private final Path root = lab.files().root();
    private final Path disk = root.resolve("small-disk");
    private final Monitor monitor;

    MonitoringSystemIT(@TempDir Path directory) throws IOException {
        monitor = new Monitor(directory, lab);
    }

    @AfterEach
    void removeLab() {
        try (monitor;
                lab) {
            System.out.println(lab.log());
            lab.printLogs("pg-");
            Programs.output(List.of("umount", "--lazy", disk.toString()));
        }
    }

    @Test
    void everyPanelHasDataAndEveryAlertFires() throws Exception {
        build();
        declareShop();
        leaveATransactionOpen();
        monitor.everyPanelHasData(shop);
        monitor.finds("ALERTS", "alertname", "CaExpires");
        monitor.fires(Duration.ofMinutes(1), "", "CaExpires");

        overloadThePrimary();
        ageADatabase();
        loseASlot();
        holdBackTheStandbys();
        failOver();
        leaveDeadRows(shop.primaries().getFirst());
        monitor.everyPanelHasData(shop);
        breakBackupsAndPages(shop.primaries().getFirst());
        loseTheCluster(shop.primaries().getFirst());

        declarePair("");
        monitor.fires(west, "InstanceCertificateNotRenewed", "InstanceCertificateExpires");
        selectPgExporter();
        loseTheOtherSite();
        fillADisk();
        stopTheServers();

        monitor.fires(Duration.ofMinutes(6), "", "WebhookFailing");
        lab.orchestrator().kill();
        monitor.fires(Duration.ofMinutes(1), "matriarch", "OrchestratorDown");
        monitor.everyAlertWasProvoked();
    }

    /** The CA has 100 days left, and nothing listens at the webhook's port in the orchestrator's namespace. */
    private void build() throws Exception {
        Programs.output(List.of("sh", "-ec", """
                cd %s; mkdir small-disk backups; mount -t tmpfs -o size=300m tmpfs small-disk
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -days 100 -keyout ca.key -out ca.crt
                openssl req -new -key ca.key -subj /CN=expired | openssl x509 -req -signkey ca.key -days 0 -out expired.crt
                chown postgres small-disk backups ca.key""".formatted(root)));
        for (var kind : List.of("postgres", "node")) {
            AdoptionLab.install(
                    "../scripts/debian-13-program", "/usr/bin/prometheus-%s-exporter".formatted(kind), EXPORTERS);
        }
        lab.build("""
                matriarch.tls { ca-certificate-file = "%1$s/ca.crt", ca-key-file = "%1$s/ca.key" }
                matriarch.webhooks = [{ name = pager, url = "http://127.0.0.1:9/", secret = "%2$s" }]
                """.formatted(root, "a".repeat(44)), List.of(1, 2, 3, 4, 5));
        for (var host : List.of(2, 3)) {
            var file = lab.files()
                    .sshdConfiguration(new LocalHost(
                            LabFiles.CLUSTER.instance(host), lab.address(host), Namespaces.inside(net.node(host))));
            lab.files().write(file, AdoptionLab.read(file) + "SetEnv PATH=%s/bin:/usr/bin:/bin\n".formatted(EXPORTERS));
            lab.crash(host);
            lab.boot(host);
        }
        lab.start(
                "node-exporter",
                lab.on(
                        1,
                        EXPORTERS + "/bin/prometheus-node-exporter",
                        "--collector.disable-defaults",
                        "--collector.cpu"));
    }

    private void declareShop() throws InterruptedException {
        shop.apply("""
                    pg-shop:
                      hosts:
                        %s: { pg_seq: 1, pg_role: primary, zone: a }
                        %s: { pg_seq: 2, pg_role: replica, zone: b }
                        %s: { pg_seq: 3, pg_role: replica, zone: b }
                      vars:
                        pg_cluster: pg-shop
                        pgbouncer_poolmode: transaction
                        pg_rpo: 0
                        pg_rto: 20
                        pg_cross_zone_sync: prefer
                        pg_libs: pg_stat_statements
                        pg_parameters: { shared_buffers: 64MB, max_connections: 200, autovacuum: 'off' }
                        pg_users: [ { name: app, password: app-secret } ]
                        pg_databases: [ { name: narrow, pool_size: 1, pool_connlimit: 1 } ]
                        pgbackrest_repo: { local: { path: %s/backups, bundle: y, retention_full: 9 } }
                        pg_drill_assertions: [ { database: postgres, sql: select false } ]
                """.formatted(lab.address(1), lab.address(2), lab.address(3), root));
        execute(shop, 1, "create extension if not exists pg_stat_statements");
        shop.awaitStandbys();
        monitor.finds("pg_exporter_last_scrape_error == 0", "ins", MEMBERS);
        monitor.finds("node_cpu_seconds_total{job='node', cpu='0', mode='idle'}", "ip", lab.address(1));
        monitor.finds("pg_repl_replay_diff and pg_repl_replay_lag", "appname", "pg-shop-2", "pg-shop-3");
        // Pigsty's rules divide and compare these series, which needs equal labels.
        monitor.finds(
                "pg_up and sum without (datname) (pg_db_active_time) and ignoring (instance) sum without (datname) (pgbouncer_stat_total_query_time)",
                "ins",
                MEMBERS);
    }

    /** The idle transaction blocks a session and holds VACUUM back. Each alert ends with its cause. */
    private void leaveATransactionOpen() throws SQLException {
        execute(shop, 1, "create database orders owner app");
        var url = "postgresql://app:app-secret@%s:5432/orders".formatted(shop.address());
        try (var idle = DriverManager.getConnection(
                        "jdbc:postgresql://%s:5432/orders".formatted(shop.address()), "app", "app-secret");
                var statement = idle.createStatement()) {
            statement.execute(
                    "create table stock as select 1 n; create table queue as select generate_series(1, 150000)");
            statement.execute("begin; update stock set n = 2");
            lab.start("blocked", lab.on(1, "psql", url, "-Xc", "update stock set n = 3"));
            Programs.output(lab.on(1, "psql", url, "-Xc", "delete from queue", "-c", "vacuum queue"));
            monitor.fires(shop, "LongLockWait", "VacuumHeldBack", "DeadRowsAccumulate");
            monitor.finds("ALERTS{alertname='LongLockWait'}", "datname", "orders");
            monitor.finds("ALERTS{alertname='VacuumHeldBack'}", "holder", "session");
            monitor.finds("ALERTS{alertname='DeadRowsAccumulate', datname='orders'}", "relname", "queue");
            monitor.finds("matriarch_table_last_vacuum_seconds{relname='queue'} > 0", "ins", "pg-shop-1");
        }
        monitor.finds("ALERTS{alertname=~'LongLockWait|VacuumHeldBack'}", "alertname");
        try (var report = DriverManager.getConnection(
                        "jdbc:postgresql://%s:5432/orders".formatted(lab.address(2)), "app", "app-secret");
                var statement = report.createStatement()) {
            statement.execute("begin isolation level repeatable read; table stock");
            leaveDeadRows(1);
            monitor.finds(
                    "ALERTS{alertname='VacuumHeldBack', alertstate='firing', ins='pg-shop-1'}", "holder", "standby");
        }
        Programs.output(lab.on(1, "psql", url, "-Xc", "vacuum queue"));
        monitor.finds("ALERTS{alertname='DeadRowsAccumulate'}", "relname");
    }

    /** Enough for a panel, and too few for an alert. */
    private void leaveDeadRows(int primary) {
        execute(
                shop,
                primary,
                "create table litter_%1$d as select generate_series(1, 5000); delete from litter_%1$d"
                        .formatted(primary));
    }

    private void overloadThePrimary() throws SQLException {
        for (var client = 0; client < 3; client++) {
            lab.start(
                    "client-" + client,
                    lab.on(
                            1,
                            "psql",
                            "postgresql://app:app-secret@%s:6433/narrow".formatted(shop.address()),
                            "-Xc",
                            "select pg_sleep(600)"));
        }
        monitor.finds("pgbouncer_pool_waiting_clients{user='app', pool_mode='transaction'} == 2", "datname", "narrow");
        var connections = new ArrayList<Connection>();
        var used = Integer.parseInt(shop.sql(1, "select count(datname) from pg_stat_activity"));
        while (used + connections.size() < 185) {
            connections.add(shop.connect(5432, ""));
        }
        for (var connection : connections.subList(0, 2)) {
            connection.createStatement().execute("begin");
        }
        monitor.fires(shop, "ConnectionsNearlyUsedUp", "ClientsWaitForServers", "LongTransaction");
        monitor.finds("pg_activity_count{state='idle in transaction'} >= 2", "datname", "postgres");
        for (var connection : connections) {
            connection.close();
        }
        for (var client = 0; client < 3; client++) {
            shop.sql(
                    1,
                    "select pg_cancel_backend(pid), pg_sleep(0.5) from pg_stat_activity where datname = 'narrow' and usename = 'app'");
        }
        monitor.finds(
                "pgbouncer_stat_total_query_time > 10 and pgbouncer_stat_total_query_count > 0", "datname", "narrow");
    }

    /** The IDs wrap around, so these lie 1.8 billion before those of a new cluster. */
    private void ageADatabase() {
        execute(shop, 1, "create database aged");
        execute(
                shop,
                1,
                "update pg_database set datfrozenxid = '2500000000', datminmxid = '2500000000' where datname = 'aged'");
        monitor.fires(
                shop,
                "TransactionIdWraparound",
                "TransactionIdWraparoundImminent",
                "MultixactWraparound",
                "MultixactWraparoundImminent");
        monitor.finds("pg_db_age > 1.7e9", "ins", MEMBERS);
        execute(shop, 1, "drop database aged with (force)");
    }

    private void loseASlot() throws InterruptedException {
        execute(shop, 1, "alter system set max_slot_wal_keep_size = '320MB'");
        execute(shop, 1, "select from pg_reload_conf(), pg_create_physical_replication_slot('forgotten', true)");
        lab.await("a slot that is nearly lost", () -> {
            writeSegments(shop, 1, 1);
            return shop.sql(
                            1,
                            "select safe_wal_size < 64 << 20 from pg_replication_slots where slot_name = 'forgotten'")
                    .equals("t");
        });
        monitor.fires(shop, "SlotAtRisk");
        writeSegments(shop, 1, 6);
        execute(shop, 1, "checkpoint");
        monitor.fires(shop, "ConsumerNeedsResync");
        execute(shop, 1, "alter system reset max_slot_wal_keep_size");
        execute(shop, 1, "select from pg_reload_conf(), pg_drop_replication_slot('forgotten')");
    }

    private void holdBackTheStandbys() throws InterruptedException {
        for (var host : List.of(2, 3)) {
            lab.start(
                    "slots-" + host,
                    lab.on(host, "psql", "-h", shop.home(host) + "/sockets", "-Xc", """
                    select pg_create_physical_replication_slot('taken' || n, false, true)
                    from generate_series((select count(*) + 1 from pg_replication_slots), current_setting('max_replication_slots')::int) n""", "-c", "\\! sleep 600"));
        }
        lab.await(
                "the standbys to have no free slot",
                () -> shop.where("count(*) = current_setting('max_replication_slots')::int from pg_replication_slots")
                                .size()
                        == 2);
        execute(shop, 1, "select from pg_create_physical_replication_slot('consumer', true)");
        execute(shop, 3, "select pg_wal_replay_pause()");
        writeSegments(shop, 1, 18);
        monitor.fires(shop, "FailoverWouldLoseSlots", "ReplicaBehind");
        monitor.finds("pg_repl_replay_diff > 2^28 and pg_repl_replay_lag > 1", "appname", "pg-shop-3");
        execute(shop, 1, "select pg_drop_replication_slot('consumer')");
        shop.where("pg_terminate_backend(active_pid) from pg_replication_slots where temporary limit 1");

        execute(shop, 1, "create table filler as select generate_series(1, 1000)");
        execute(shop, 3, "select pg_wal_replay_resume()");
    }

    private void failOver() throws InterruptedException {
        lab.await("the replay", () -> shop.where("count(*) > 0 from filler").size() == 3);
        shop.awaitStandbys();
        lab.crash(1);
        monitor.fires(
                shop, "LeaderChanged", "TargetDown", "ClusterNotWhole", "NoStandbyInOtherZone", "FailoverWouldBeSlow");
        lab.boot(1);
        shop.awaitStandbys();
        var primary = "pg-shop-" + shop.primaries().getFirst();
        monitor.finds("pg_in_recovery == 0", "ins", primary);
        monitor.finds("pg_downstream_count{state='streaming'} == 2", "ins", primary);
        monitor.finds("resets(pg_uptime{ins='pg-shop-1'}[5m]) > 0", "ins", "pg-shop-1");
    }

    private void breakBackupsAndPages(int primary) throws InterruptedException {
        lab.await(
                "the new primary's backup",
                () -> !shop.run("operations", shop.name()).contains("backup"));
        assertThat(lab.matriarch("drill", shop.name()).exitCode()).isOne();
        monitor.fires(shop, "DrillFailed");

        var data = shop.home(primary).resolve("data");
        var segment = shop.sql(primary, "select pg_walfile_name(pg_current_wal_lsn())");
        writeSegments(shop, primary, 3);
        execute(shop, primary, "checkpoint");
        lab.await(
                "the archiver",
                () -> shop.where("last_archived_wal > '%s' from pg_stat_archiver".formatted(segment))
                        .contains(primary));
        lab.shell(primary, "find %s/backups %s/pg_wal/ -name '%s*' -delete".formatted(root, data, segment));
        monitor.fires(shop, "ArchiveGap");

        lab.shell(primary, "chmod 0 %s/backups".formatted(root));
        writeSegments(shop, primary, 1);
        lab.shell(
                primary,
                "yes | head -c 8192 >>" + data.resolve(shop.sql(primary, "select pg_relation_filepath('filler')")));
        assertThat(shop.sql(primary, "select count(*) from filler")).contains("invalid page");
        monitor.fires(shop, "ArchivingFails", "BackupAtRisk", "DataDamaged", "PagesDamaged");
        lab.shell(primary, "chmod 700 %s/backups".formatted(root));
    }

    private void loseTheCluster(int primary) throws InterruptedException {
        var stray = primary == 2 ? 3 : 2;
        shop.run("pause", shop.name());
        monitor.fires(shop, "FailoverWouldFail");
        promoteByHand(stray);
        shop.run("resume", shop.name());
        lab.boot(stray);
        monitor.fires(shop, "PrimaryLacksWal", "ReplicaDoesNotStream");

        lab.crash(1);
        lab.crash(stray);
        monitor.fires(shop, "OperationOverdue");
        var inventory = lab.files().inventory();
        lab.files().write(inventory, AdoptionLab.read(inventory).replace("pg_rpo: 0", "pg_sync_strict: false"));
        shop.run("apply", inventory.toString(), "--no-wait");
        monitor.fires(shop, "PrimaryAlone");
        lab.boot(stray);
        lab.crash(primary);
        monitor.fires(shop, "FailoverRefused", "ClusterWithoutLeader", "ServiceLeadsNowhere");
        lab.crash(stray);
    }

    /** An agent would kill a second primary at once, so the host runs only PostgreSQL and the exporter. It is down afterwards. */
    private void promoteByHand(int host) {
        var directory = shop.home(host).resolve("postgres-exporter");
        var process = AdoptionLab.read(directory.resolve("process")).split(" ", 2)[0];
        var command = AdoptionLab.read(Path.of("/proc", process, "cmdline"));
        lab.crash(host);
        lab.shell(
                host,
                "cd %s; rm -f data/postmaster.pid sockets/.s.*; %s/pg_ctl start -D data -l by-hand.log"
                        .formatted(shop.home(host), AdoptionLab.BIN));
        execute(shop, host, "select from pg_promote()");
        execute(shop, host, "set synchronous_commit = local; create table stray ()");
        var exporter = new ArrayList<>(lab.on(host, "env", "-C", directory.toString()));
        AdoptionLab.read(directory.resolve("environment")).lines().forEach(exporter::add);
        exporter.add(EXPORTERS + "/bin/prometheus-postgres-exporter");
        exporter.add("--web.listen-address=%s:9630".formatted(lab.address(host)));
        Stream.of(command.split("\0"))
                .filter(word -> word.matches("--(extend|no-collector)\\..*"))
                .forEach(exporter::add);
        lab.start("exporter", exporter);
        monitor.finds("pg_in_recovery == 0 and pg_in_recovery offset 8s == 0", "ins", "pg-shop-2", "pg-shop-3");
        monitor.fires(shop, "PrimaryWithoutAgent");
        lab.crash(host);
    }

    private void declarePair(String moreOfEast) {
        east.apply("""
                    pg-east:
                      hosts: { %1$s: { pg_seq: 1, pg_role: primary, %4$s } }
                      vars: { pg_cluster: pg-east, pg_parameters: { shared_buffers: 64MB } }
                    pg-west:
                      hosts: { %2$s: { pg_seq: 1, pg_role: primary, pg_upstream: %1$s } }
                      vars:
                        pg_cluster: pg-west
                        pg_parameters: { shared_buffers: 64MB, ssl_cert_file: %3$s/expired.crt, ssl_key_file: %3$s/ca.key }
                  vars: { pgbackrest_enabled: false, pg_monitor_password: 'a b+c@/%%' }
                """.formatted(east.address(), west.address(), root, moreOfEast));
    }

    private void loseTheOtherSite() throws InterruptedException {
        east.run("site", "demote", east.name());
        monitor.fires(east, "SiteNeedsOperator");
        lab.crash(5);
        east.run("abort", east.name(), "--force");
        lab.await(
                "the promotion", () -> east.sql(4, "select pg_is_in_recovery()").equals("f"));
        execute(east, 4, "select from pg_create_physical_replication_slot('forgotten', true)");
        execute(
                east,
                4,
                "create collation outdated (provider = icu, locale = 'en', version = '1'); create table names (name text collate outdated primary key)");
        writeSegments(east, 4, 130);
        monitor.fires(east, "SiteLinkBroken", "SlotKeepsWal");
    }

    private void fillADisk() {
        execute(east, 4, "create tablespace small location '%s'".formatted(disk));
        lab.shell(4, "fallocate -l 210M %s/filler".formatted(disk));
        monitor.fires(east, "DiskSpaceLow");
        lab.shell(
                4, "for size in $(seq 213 3 260); do fallocate -l ${size}M %s/filler; sleep 0.5; done".formatted(disk));
        monitor.fires(east, "DiskFilling", "WritesRefused", "MemberDiffers");
        lab.shell(4, "rm %s/filler".formatted(disk));
    }

    /** A script takes the place of pg_exporter. It logs in with the URL that it is given, runs the SHOW that its collectors name, and serves one metric. */
    private void selectPgExporter() {
        var program = root.resolve("pg_exporter");
        declarePair(
                "pg_exporter_program: %s, pg_exporter_collectors: /server_version, pgbouncer_exporter_collectors: /version"
                        .formatted(program));
        monitor.fires(east, "HostHasCondition");
        assertThat(lab.matriarch("risk", east.name()).output()).contains(program + " is missing");
        lab.files().write(program, """
                #!/usr/bin/python3
                import os, subprocess, sys, wsgiref.simple_server
                flags = dict(flag.split("=") for flag in sys.argv[1:])
                url = open(os.environ["PG_EXPORTER_URL_FILE"]).read()
                subprocess.run(["psql", url, "-Xwc", "SHOW " + flags["--config"][1:]], check=True)
                def answer(request, respond):
                    respond("200 OK", [("Content-Type", "text/plain; version=0.0.4")])
                    return [b'logged_in{appname="pg-east-2@7"} 1\\n']
                host, port = flags["--web.listen-address"].split(":")
                wsgiref.simple_server.make_server(host, int(port), answer).serve_forever()
                """);
        Programs.output(List.of("chmod", "755", program.toString()));
        monitor.finds("logged_in{appname='pg-east-2'}", "instance", east.address() + ":9630", east.address() + ":9631");
        declarePair("");
        monitor.finds(
                "pg_up{cls='pg-east'} == 1 or pgbouncer_up{cls='pg-east'} == 1",
                "pooler",
                "",
                "pgbouncer",
                "pgbouncer-leader");
    }

    private void stopTheServers() {
        east.run("pause", east.name(), "--hands-off");
        execute(east, 4, "checkpoint");
        execute(east, 4, "create table filler as select generate_series(1, 1000)");
        var place = east.sql(
                4,
                "select file_name || ' seek=' || file_offset from pg_walfile_name_offset(pg_current_wal_flush_lsn() - 30000)");
        // The agent detects damage only before a position that it has recorded.
        monitor.finds(
                "patroni_xlog_location{cls='pg-east'} offset 3s >= "
                        + east.sql(4, "select pg_current_wal_flush_lsn() - '0/0'"),
                "ins",
                "pg-east-1");
        lab.shell(
                4,
                "cd %s; kill -9 $(cut -d' ' -f1 pgbouncer/process); %s/pg_ctl stop -D data -m immediate"
                        .formatted(east.home(4), AdoptionLab.BIN));
        monitor.fires(east, "PostgresDown", "PoolerDown");
        lab.shell(4, "echo damaged | dd conv=notrunc bs=1 of=%s/data/pg_wal/%s".formatted(east.home(4), place));
        east.run("resume", east.name());
        monitor.fires(east, "StorageDamaged");
    }

    private static void writeSegments(Site site, int host, int count) {
        for (var left = count; left > 0; left -= 5) {
            execute(
                    site,
                    host,
                    "do 'begin perform pg_logical_emit_message(false, user, user), pg_switch_wal() from generate_series(1, %d); end'"
                            .formatted(Math.min(left, 5)));
        }
    }

    private static void execute(Site site, int host, String sql) {
        Programs.output(site.lab().on(host, "psql", "-h", site.home(host) + "/sockets", "-Xc", sql));
    }
}
