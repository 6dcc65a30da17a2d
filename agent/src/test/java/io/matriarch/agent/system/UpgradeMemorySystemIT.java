package io.matriarch.agent.system;

import static io.matriarch.agent.postgres.UpgradingServers.TO;
import static io.matriarch.agent.postgres.UpgradingServers.bin;
import static io.matriarch.protocol.upgrade.UpgradeStep.CHECK;
import static io.matriarch.protocol.upgrade.UpgradeStep.CLEAN;
import static io.matriarch.protocol.upgrade.UpgradeStep.LINK;
import static io.matriarch.protocol.upgrade.UpgradeStep.REHEARSE;
import static io.matriarch.protocol.upgrade.UpgradeStep.UPGRADE;
import static io.matriarch.protocol.upgrade.UpgradeStep.VERIFY;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.UpgradingServers;
import io.matriarch.agent.server.LocalServers;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The steps of a primary and a standby on a large schema, in one JVM with an eighth of an agent's heap. */
final class UpgradeMemorySystemIT {

    private static final int TABLES = Integer.getInteger("upgrade.tables", 100_000);
    private static final int BATCH = 500;

    @Test
    @Timeout(3_600)
    void aLargeSchemaIsUpgradedInASmallHeap() throws IOException {
        var words = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:-UseBASE64Intrinsics",
                "-Xmx16m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Dupgrade.tables=" + TABLES,
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "-cp",
                System.getProperty("java.class.path"),
                UpgradeMemorySystemIT.class.getName(),
                bin(TO).toString());

        var ran = new ProgramRunner(OsAccount.ofThisProcess(), Path.of("."))
                .run(words, Map.of(), Duration.ofHours(1), System.err::println);

        assertThat(ran).isInstanceOfSatisfying(ProgramRunner.Result.Exited.class, exited -> {
            assertThat(exited.code()).as(exited.errors()).isZero();
            assertThat(exited.errors()).doesNotContain("OutOfMemoryError");
        });
    }

    public static void main(String[] arguments) throws IOException {
        try (var servers = new UpgradingServers(
                15, Path.of(arguments[0]), Map.of("max_locks_per_transaction", "1024", "autovacuum", "off"))) {
            servers.build();
            for (var first = 0; first < TABLES; first += BATCH) {
                // A sequence is not linked, so it goes into the archive.
                servers.primary.execute("""
                        DO $$BEGIN FOR i IN %s..%s LOOP
                            EXECUTE 'CREATE TABLE t' || i || CASE mod(i, 10) WHEN 0 THEN ' (id serial)' ELSE ' (id int)' END;
                        END LOOP; END$$""".formatted(first, first + BATCH - 1));
            }
            measure(servers, servers.primary, CHECK);
            measure(servers, servers.primary, REHEARSE);
            servers.stop();
            measure(servers, servers.primary, UPGRADE);
            measure(servers, servers.standby, VERIFY);
            measure(servers, servers.standby, LINK);
            servers.start();
            measure(servers, servers.primary, CLEAN);
            assertThat(servers.standby.query("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"))
                    .isEqualTo(Integer.toString(TABLES));
        }
    }

    private static void measure(UpgradingServers servers, LocalServers.Animal member, UpgradeStep step) {
        var start = System.nanoTime();
        servers.succeeds(member, step);
        System.err.printf(
                "%s: %s s%n",
                step.word(), Duration.ofNanos(System.nanoTime() - start).toSeconds());
    }
}
