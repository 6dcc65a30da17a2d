package io.matriarch.app.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.LabNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two sites of one installation, 20 ms apart, with TLS, backups, a logical slot and a delayed standby at each. */
@Timeout(value = 40, unit = TimeUnit.MINUTES)
final class SiteSwitchSystemIT {

    /** What the orchestrator logs at each step; at the empty ones it is left alive. */
    private static final List<String> KILLED_AT = List.of(
            "",
            "",
            ": checkpoint on",
            "holding clients",
            "issued the token",
            "replaying its WAL",
            "is writable in generation",
            "has been promoted",
            "waiting for the members",
            "is the writable site");

    private final LabNetwork net = new LabNetwork("mxss", "10.97.52");
    private final AdoptionLab lab = new AdoptionLab(net, AdoptionLab.BIN);
    private final Site east = new Site(lab, "pg-east", 1);
    private final Site west = new Site(lab, "pg-west", 4);

    @AfterEach
    void removeLab() {
        System.out.println(lab.log());
        lab.printLogs("pg-");
        lab.close();
    }

    @Test
    void tenRoundTripsWithTheOrchestratorKilledAtEachStep() throws Exception {
        lab.build("", List.of(1, 2, 3, 4, 5, 6));
        Site.moveAway(lab, net, "n4", "n5", "n6");
        apply(0);
        assertThat(east.sql("create table writes (client text); grant all on writes to app"))
                .isEmpty();
        assertThat(east.sql("select slot_name from pg_create_logical_replication_slot('changes', 'test_decoding')"))
                .isEqualTo("changes");
        for (var site : List.of(east, west)) {
            lab.await(
                    "copies of the slot",
                    () -> site.where("exists (select from pg_replication_slots where slot_name = 'changes')")
                                    .size()
                            == 2);
        }
        var directories = List.of(east.dataDirectories(), west.dataDirectories());

        for (var rpo : List.of(0, 1 << 20)) {
            apply(rpo);
            for (var step = 0; step < KILLED_AT.size(); step += 2) {
                // More than a pool has connections.
                var clients = step == 0 ? 70 : 1;
                var label = "%d-%d".formatted(rpo, step);
                var writers = Stream.concat(
                                east.writers("east-" + label, clients).stream(),
                                west.writers("west-" + label, clients).stream())
                        .toList();
                switchOver(east, west, KILLED_AT.get(step));
                if (step == 0) {
                    assertThat(apply(rpo))
                            .contains("pg-east stays the standby site", "pg-west stays the writable site");
                }
                switchOver(west, east, KILLED_AT.get(step + 1));
                east.hasEveryCommitOf(writers);
            }
        }

        west.awaitFollowing(east);
        assertThat(List.of(east.dataDirectories(), west.dataDirectories())).isEqualTo(directories);
        assertThat(
                        east.sql(
                                "select ssl from pg_stat_ssl join pg_stat_replication using (pid) where application_name like 'matriarch-site%'"))
                .isEqualTo("t");
        // The cluster may be taking one of its own.
        lab.await("a backup", () -> lab.matriarch("backup", east.name()).exitCode() == 0);
        east.run("drill", east.name());
        east.run("replay", east.name(), "--verify");
        east.run("sla", east.name());

        assertThat(east.sql(AdoptionLab.functionWithLocalLibrary())).isEmpty();
        lab.await(
                "a warning that the standby site differs",
                () -> lab.matriarch("site", "switchover", west.name(), "--dry-run")
                        .output()
                        .matches("(?s).*pg-west-. lacks the library ./local.*"));
    }

    private void switchOver(Site from, Site to, String killedAt) throws Exception {
        var unread = from.sql("insert into writes values (gen_random_uuid()) returning client");
        var logged = lab.log().length();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var command = threads.submit(() -> lab.matriarch("site", "switchover", to.name(), "--timeout", "2m"));
            if (!killedAt.isEmpty()) {
                while (!command.isDone() && lab.log().indexOf(killedAt, logged) < 0) {
                    RealTime.real().sleep(Duration.ofMillis(5));
                }
                lab.orchestrator().kill();
                assertThat(lab.log().substring(logged)).contains(killedAt);
                lab.orchestrator().start();
            }
            var run = command.get();
            // Killed before it has answered, the orchestrator leaves the command without a result.
            if (!killedAt.equals(": checkpoint on")) {
                assertThat(run.exitCode()).as(run.output()).isZero();
            }
            // The command reads the journal. The log lacks an event that was written just before the kill.
            var end = from.name() + " is the standby of";
            lab.await(
                    "the end of the switch",
                    () -> run.output().contains(end) || lab.log().indexOf(end, logged) > 0);
        }
        assertThat(from.primaries()).isEmpty();
        assertThat(to.sql(
                        "select count(*) from pg_logical_slot_get_changes('changes', null, null) where strpos(data, '%s') > 0"
                                .formatted(unread)))
                .isEqualTo("1");
    }

    private String apply(int rpo) {
        var vars =
                "pg_rpo: %d, pg_parameters: { shared_buffers: 32MB, max_connections: 200 }, pg_upstream_sslmode: verify-full, pgbackrest_repo: { local: { path: %s/repository } }"
                        .formatted(rpo, lab.files().nodes());
        return east.apply(east.group("", "pg_role: delayed, pg_delay: 5s", vars)
                + west.group("pg_upstream: " + east.address(), "pg_role: delayed, pg_delay: 5s", vars));
    }
}
