package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.app.system.UpgradeBinaries;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.simulator.installation.ChildProcess;
import io.matriarch.simulator.lab.LabNetwork;
import io.matriarch.simulator.lab.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A subscription and Debezium's embedded engine read a cluster with default settings, through failovers with lagging standbys. Needs root. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ConsumersSystemIT {

    private static final LabNetwork NET = new LabNetwork("mxcon", "10.97.76");
    private static final int OUTSIDE = 4;
    private static final int FAILOVERS = 10;
    private static final String ROWS = "select string_agg(n::text, ' ') from orders";
    private static final Path DEBEZIUM = Path.of("src/test/resources/debezium").toAbsolutePath();

    private final AdoptionLab lab = new AdoptionLab(NET, AdoptionLab.BIN);
    private final Site site = new Site(lab, "pg-shop", 1);
    private final UpgradeBinaries binaries = new UpgradeBinaries(List.of());
    private final List<ChildProcess> engines = new ArrayList<>();
    private int starts;

    ConsumersSystemIT() throws IOException {}

    @AfterEach
    void removeLab() throws IOException {
        lab.printLogs("agent");
        lab.printLogs("debezium");
        lab.close();
        binaries.close();
    }

    @Test
    void fromPostgresql17OnTheyGetOnlyWhatAFailoverKeeps() throws Exception {
        build(18);

        for (var round = 1; round <= FAILOVERS; round++) {
            failOver(round, round % 3 == 0 ? 1 : 2);
            awaitEqualRows();
            // Debezium confirms a transaction with the next one. A slot that stays behind two promotions is named.
            assertThat(inShop("insert into orders values (%d)".formatted(round)))
                    .isEmpty();
            awaitEqualRows();
        }

        assertThat(site.run("events", site.name())).doesNotContain("consumer of slot");
    }

    @Test
    void beforePostgresql17ThoseThatAreAheadAreStopped() throws Exception {
        build(15);

        for (var round = 1; round <= FAILOVERS; round++) {
            var areAhead = round % 3 != 0;
            failOver(round, areAhead ? 2 : 1);
            if (areAhead) {
                awaitStop(round - round / 3);
                resynchronize();
            }
            awaitEqualRows();
        }

        assertThat(events("feed may have")).isZero();
        assertThat(events("debezium is stopped")).isPositive();
        System.out.printf(
                "Debezium was stopped %d times, and named %d times%n",
                events("debezium is stopped"), events("debezium may have"));
    }

    private void build(int major) throws IOException, InterruptedException {
        lab.build("matriarch.postgres.bin-directory = \"%s\"\n".formatted(binaries.bin(major)), site.hosts());
        site.apply(site.group(
                "",
                "pg_role: replica",
                "pg_version: %d, pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB }, pg_databases: [ { name: shop } ]"
                        .formatted(major)));
        assertThat(
                        inShop(
                                "create table orders (n int primary key); insert into orders values (0); create publication feed for table orders;"
                                        + " create role feed login replication password 'feed-secret'; grant select on orders to feed"))
                .isEmpty();
        lab.addHost(OUTSIDE);
        lab.shell(OUTSIDE, """
                mkdir -p %1$s/sockets; cd %1$s; %2$s/initdb -N -A trust --locale=C -E UTF8 -D data
                %2$s/pg_ctl -D data -l server.log -o "-h '' -k %1$s/sockets -c wal_retrieve_retry_interval=1s" start
                """.formatted(site.home(OUTSIDE), AdoptionLab.BIN));
        site.sql(OUTSIDE, "create table orders (n int primary key)");
        AdoptionLab.install(
                "mvn",
                "-B",
                "-q",
                "-f",
                DEBEZIUM.resolve("pom.xml").toString(),
                "dependency:build-classpath",
                "-Dmdep.outputFile=" + lab.files().root().resolve("classpath"));
        startConsumers();
        awaitEqualRows();
    }

    private void startConsumers() throws IOException {
        var hosts = site.hosts().stream().map(lab::address).toList();
        assertThat(site.sql(
                        OUTSIDE,
                        "create subscription feed connection 'host=%s user=feed password=feed-secret dbname=shop target_session_attrs=primary' publication feed"
                                .formatted(String.join(",", hosts))))
                .contains("created replication slot");
        starts++;
        Files.createDirectory(engineFiles());
        var command = new ArrayList<>(Namespaces.inside(NET.node(OUTSIDE)));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-cp",
                Files.readString(lab.files().root().resolve("classpath")),
                DEBEZIUM.resolve("Consumer.java").toString(),
                hosts.getFirst(),
                engineFiles().toString()));
        engines.add(lab.start("debezium-" + starts, command));
    }

    private Path engineFiles() {
        return lab.files().root().resolve("engine-" + starts);
    }

    /** The primary's host is lost with a batch that so many standbys have not received. Then the next primary writes more than was lost. */
    private void failOver(int round, int lagging) throws InterruptedException {
        site.awaitStandbys();
        int old = site.primaries().getFirst();
        awaitCopies(round);
        var senders = site.sql(
                old,
                "select string_agg(pid::text, ' ') from (select pid from pg_stat_replication where sync_state = 'quorum' limit %d) s"
                        .formatted(lagging));
        lab.shell(old, "kill -STOP " + senders);
        var first = round * 10_000;
        inShop(
                old,
                "set synchronous_commit = local; insert into orders select generate_series(%d, %d)"
                        .formatted(first, first + 500));
        Pause.real().pause(Duration.ofMillis(1_200));
        lab.crash(old);
        lab.await("the promotion", () -> !site.primaries().isEmpty());
        assertThat(inShop("insert into orders select generate_series(%d, %d)".formatted(first + 1_000, first + 1_100)))
                .isEmpty();
        inShop("create table filler as select generate_series(1, 20000); drop table filler");
        lab.boot(old);
    }

    private void awaitCopies(int round) throws InterruptedException {
        try {
            lab.await("copies of the slots on both standbys before failover " + round, this::isReady);
        } catch (AssertionError e) {
            System.out.println(site.run("risk", site.name()) + site.run("events", site.name()));
            site.hosts().forEach(host -> System.out.println(site.sql(host, "table pg_replication_slots")));
            throw e;
        }
    }

    private boolean isReady() {
        var withSlots = site.where("count(*) = 2 from pg_replication_slots where slot_type = 'logical'");
        return withSlots.size() == 3
                && site.where("count(*) = 2 from pg_stat_replication where sync_state = 'quorum'")
                                .size()
                        == 1
                && lab.cluster(site.name()).rows().stream()
                        .allMatch(row -> row.note().isEmpty())
                && site.run("risk", site.name()).startsWith(site.name() + ": ok");
    }

    private void awaitEqualRows() throws InterruptedException {
        var expected = words(inShop(ROWS));
        lab.await(
                "the primary's rows at the subscriber",
                () -> words(site.sql(OUTSIDE, ROWS)).equals(expected));
        lab.await(
                "the primary's rows at Debezium",
                () -> words(AdoptionLab.read(engineFiles().resolve("rows"))).equals(expected));
    }

    /** Debezium's position proves nothing where a record of the new primary happens to begin there. */
    private void awaitStop(int times) throws InterruptedException {
        lab.await("the event of the subscription", () -> events("feed is stopped") == times);
        lab.await("the event of Debezium", () -> events("debezium is stopped") + events("debezium may have") == times);
        lab.await(
                "the findings",
                () -> site.run("risk", site.name()).split("consumer-(stopped|unverified)", -1).length == 3);
        lab.await(
                "the subscription's error",
                () ->
                        AdoptionLab.read(site.home(OUTSIDE).resolve("server.log"))
                                .strip()
                                .lines()
                                .toList()
                                .reversed()
                                .stream()
                                .limit(3)
                                .anyMatch(line -> line.contains("cannot read from logical replication slot")));
    }

    private int events(String ofSlot) {
        return site.run("events", site.name()).split("the consumer of slot " + ofSlot, -1).length - 1;
    }

    /** As the event says. */
    private void resynchronize() throws IOException, InterruptedException {
        engines.getLast().end(Duration.ofSeconds(1));
        assertThat(site.sql(OUTSIDE, "drop subscription feed")).contains("dropped replication slot");
        site.sql(OUTSIDE, "truncate orders");
        assertThat(inShop("select pg_drop_replication_slot('debezium')")).isEmpty();
        startConsumers();
    }

    private String inShop(String sql) {
        return inShop(site.primaries().getFirst(), sql);
    }

    private String inShop(int host, String sql) {
        return lab.shell(
                        host,
                        "%s/psql -XAtq -h %s/sockets -d shop -c \"%s\""
                                .formatted(AdoptionLab.BIN, site.home(host), sql))
                .strip();
    }

    private static Set<String> words(String text) {
        return new TreeSet<>(List.of(text.strip().split("\\s+", -1)));
    }
}
