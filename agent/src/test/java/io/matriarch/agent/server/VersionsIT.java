package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.system.Processes;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What differs between PostgreSQL's versions. {@code ./dev matrix} runs it on each, with {@code UserSlotsIT}. */
class VersionsIT {

    @Test
    void buildsWithoutChecksumsAndShutsDownCleanlyWhileTheArchiverHangs() {
        var usual = ClusterSettings.defaults();
        var parameters = new TreeMap<>(Map.of("archive_mode", "on", "archive_command", "sleep 600"));
        var declared = new ClusterSettings(
                usual.rto(),
                usual.rpoBytes(),
                usual.namespace(),
                usual.port(),
                usual.restPort(),
                usual.majorVersion(),
                false,
                usual.encoding(),
                usual.locale(),
                parameters,
                usual.roles(),
                usual.databases(),
                usual.etcdEndpoints());
        try (var herd = LocalServers.of(2, "", declared, new TreeMap<>())) {
            herd.bootstrap(1);
            herd.join(2, 1);
            var primary = herd.member(1);
            assertThat(primary.query("SHOW data_checksums")).isEqualTo("off");
            assertThat(herd.member(2).query("SHOW primary_conninfo")).contains("dbname=postgres");

            primary.execute("CREATE TABLE t AS SELECT 1", "SELECT pg_switch_wal()");
            Eventually.within(
                    LocalServers.LIMIT,
                    () -> Processes.in(primary.home().data()).stream()
                            .anyMatch(process -> process.command().equals("sleep")));
            // A shutdown that waited for the archiver would outlast the test.
            assertThat(CompletableFuture.supplyAsync(() -> primary.server().stop(Duration.ofMinutes(10))))
                    .succeedsWithin(LocalServers.LIMIT)
                    .isEqualTo(new PostgresServer.Outcome.Done());
            assertThat(primary.server().inspect())
                    .isInstanceOfSatisfying(
                            PostgresServer.DataDirectory.Present.class,
                            data -> assertThat(data.cleanlyShutDown()).isTrue());
        }
    }
}
