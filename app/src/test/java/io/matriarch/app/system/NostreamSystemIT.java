package io.matriarch.app.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.lab.LabNetwork;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A standby that is tagged nostream, in quorum mode. Needs root. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class NostreamSystemIT {

    @Test
    void followsThroughTheArchiveUntilTheTagIsRemoved() throws Exception {
        try (var ops = new OperatedLab(
                new LabNetwork("mxns", "10.97.83"),
                ClusterSettings.defaults().withRtoAndRpo(Duration.ofSeconds(30), 0))) {
            var repository = Files.createDirectory(OperatedLab.FILES.root().resolve("repository"));
            Files.setPosixFilePermissions(repository, PosixFilePermissions.fromString("rwxrwxrwx"));
            ops.redeclare(
                    "pgbackrest_enabled: false", "pgbackrest_repo: { local: { path: %s } }".formatted(repository));
            ops.awaitHealth();
            var standby = ops.standbys().getLast();
            var host = "pg_seq: %d,".formatted(standby.instance().seq());
            ops.redeclare(host, host + " patroni_tags: { nostream: true },");
            assertFollows(ops, standby);

            ops.succeed("switchover", ops.cluster);
            assertFollows(ops, standby);

            var failed = ops.primary();
            failed.crash();
            ops.await("the failover", () -> !ops.primary().equals(failed));
            failed.boot();
            assertFollows(ops, standby);

            ops.succeed("reinit", ops.cluster, standby.toString());
            assertFollows(ops, standby);

            ops.redeclare("max_connections: 60", "max_connections: 70");
            assertFollows(ops, standby);

            ops.redeclare("nostream: true", "nostream: false");
            ops.await(
                    "streaming",
                    () -> answers(
                            ops.primary(),
                            "select count(*) from pg_stat_replication where sync_state = 'quorum'",
                            "2"));
            ops.succeed("replay", ops.cluster, "--verify");
        }
    }

    private static void assertFollows(OperatedLab ops, LabHost standby) throws Exception {
        ops.awaitHealth();
        var primary = ops.primary();
        var slot = "select count(*) from pg_replication_slots where slot_name = '%s'"
                .formatted(standby.instance().slotName());
        ops.await("a primary without its slot", () -> answers(primary, slot, "0"));
        ops.query("insert into seen default values; select 1");
        var replayed = "select pg_last_wal_replay_lsn() >= '%s'"
                .formatted(primary.ask("select pg_switch_wal()").orElseThrow());
        ops.await("replay from the archive", () -> answers(standby, replayed, "t"));
        assertThat(standby.ask("select count(*) from pg_stat_wal_receiver")).contains("0");
        assertThat(primary.ask("show synchronous_standby_names").orElseThrow()).doesNotContain(standby.toString());
        assertThat(ops.succeed("list", ops.cluster)).contains("in archive recovery");
    }

    private static boolean answers(LabHost host, String sql, String expected) {
        return host.ask(sql).equals(Optional.of(expected));
    }
}
