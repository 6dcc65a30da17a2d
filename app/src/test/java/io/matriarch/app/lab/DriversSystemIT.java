package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Real drivers and a consumer of a logical slot through every change of primary, with PgBouncer 1.24. Prints what each has seen. */
@Timeout(value = 25, unit = TimeUnit.MINUTES)
final class DriversSystemIT {

    /** Above the drivers' own timeouts, and below the two minutes for which PgBouncer holds a client. */
    private static final long HANG_MILLIS = 45_000;

    private static final String VARS = "pg_rpo: 0, pgbackrest_enabled: false, pg_parameters: { shared_buffers: 32MB }";

    private final LabNetwork net = new LabNetwork("mxdr", "10.97.72");
    private final AdoptionLab lab = new AdoptionLab(net, AdoptionLab.BIN);
    private final Site east = new Site(lab, "pg-east", 1);
    private final Site west = new Site(lab, "pg-west", 4);
    private final List<DriverClient> clients = new ArrayList<>();
    private final SoftAssertions results = new SoftAssertions();
    private Site writable = east;

    @AfterEach
    void removeLab() {
        clients.forEach(client -> client.stop().run());
        lab.printLogs("");
        lab.close();
    }

    @Test
    void plannedChangesGiveNoErrorAndFailuresNoHang() throws Throwable {
        build();
        for (var driver : DriverClient.DRIVERS) {
            for (var port : List.of(5433, 5434)) {
                // The first host is lost later: one client is connected to it, the other only reaches it through
                // another.
                clients.add(DriverClient.start(lab, driver, addresses(1, 2, 3), port));
                clients.add(DriverClient.start(lab, driver, addresses(3, 2, 1), port));
            }
        }
        awaitEveryClient("start");
        results.assertThat(DriverClient.cancel(lab, 5434)).isEqualTo("6");

        during("switchover", true, () -> east.run("switchover", east.name()));
        during("rolling restart", true, () -> east.run("restart", east.name(), "--rolling"));
        during("site switch", true, () -> switchTo(west));
        during("site switch back", true, () -> switchTo(east));
        during("killed postmaster", false, () -> {
            int host = east.primaries().getFirst();
            lab.shell(host, "kill -9 $(head -n 1 %s/data/postmaster.pid)".formatted(east.home(host)));
        });
        if (!east.primaries().equals(List.of(1))) {
            during(
                    "switchover to the first host",
                    true,
                    () -> east.run("switchover", east.name(), "--candidate", "pg-east-1"));
        }
        during("lost host", false, () -> {
            lab.cut(1, true);
            lab.crash(1);
        });

        for (var client :
                clients.stream().filter(one -> one.name().contains("5433")).toList()) {
            var commits = client.commits();
            results.assertThat(Long.parseLong(
                            east.sql("select count(*) from writes where client = '%s'".formatted(client.name()))))
                    .isGreaterThanOrEqualTo(commits);
        }
        results.assertAll();
    }

    private void build() throws Exception {
        lab.useNewPgbouncer();
        DriverClient.install(lab);
        lab.build("", List.of(1, 2, 3, 4, 5, 6));
        Site.moveAway(lab, net, "n4", "n5", "n6");
        east.apply((east.group("", "pg_role: replica", VARS)
                        + west.group("pg_upstream: " + east.address(), "pg_role: replica", VARS))
                .replace("name: app,", "name: app, replication: true,"));
        assertThat(east.poolerVersion()).isEqualTo("1.24");
        assertThat(east.sql("create table writes (client text); grant all on writes to app"))
                .isEmpty();
        assertThat(east.sql("select slot_name from pg_create_logical_replication_slot('changes', 'test_decoding')"))
                .isEqualTo("changes");
        var settings = DriverClient.settings("libpq") + " " + DriverClient.settings("consumer");
        lab.start(
                "consumer",
                List.of(
                        AdoptionLab.BIN + "/pg_recvlogical",
                        "--slot=changes",
                        "--start",
                        "--file=" + changes(),
                        "--dbname=" + DriverClient.conninfo(addresses(1, 2, 3, 4, 5, 6), 5432, settings)));
        awaitSlotCopies(west);
        awaitSlotCopies(east);
    }

    private void awaitSlotCopies(Site site) throws InterruptedException {
        lab.await(
                "copies of the slot",
                () -> site.where("exists (select from pg_replication_slots where slot_name = 'changes')")
                                .size()
                        == 3);
    }

    private void switchTo(Site site) {
        site.run("site", "switchover", site.name());
        writable = site;
    }

    private void during(String change, boolean planned, Executable action) throws Throwable {
        writable.awaitStandbys();
        awaitSlotCopies(writable);
        var before = clients.stream().map(client -> client.lines().size()).toList();
        action.execute();
        awaitEveryClient(change);
        for (var i = 0; i < clients.size(); i++) {
            var client = clients.get(i);
            var lines = client.lines().stream().skip(before.get(i)).toList();
            var errors = lines.stream().filter(line -> !line.startsWith("ok")).toList();
            var longest = lines.stream()
                    .mapToLong(line -> Long.parseLong(line.split(" ", 3)[1]))
                    .max()
                    .orElseThrow();
            System.out.printf(
                    "%s, %s: at most %d ms, %d errors %s%n",
                    change,
                    client.name(),
                    longest,
                    errors.size(),
                    errors.stream().limit(2).toList());
            results.assertThat(longest).as("%s, %s", change, client.name()).isLessThan(HANG_MILLIS);
            if (planned) {
                results.assertThat(errors).as("%s, %s", change, client.name()).isEmpty();
            }
        }
    }

    /** Until each client has committed again, and the consumer has a new row. */
    private void awaitEveryClient(String after) throws InterruptedException {
        var commits = clients.stream().map(DriverClient::commits).toList();
        for (var i = 0; i < clients.size(); i++) {
            var client = clients.get(i);
            var wanted = commits.get(i) + 10;
            lab.await(client.name() + " after " + after, () -> client.commits() >= wanted);
        }
        var row = writable.sql("insert into writes values (gen_random_uuid()) returning client");
        lab.await(
                "the consumer after " + after, () -> AdoptionLab.read(changes()).contains(row));
    }

    private Path changes() {
        return lab.files().root().resolve("changes");
    }

    private List<String> addresses(int... hosts) {
        return IntStream.of(hosts).mapToObj(lab::address).toList();
    }
}
