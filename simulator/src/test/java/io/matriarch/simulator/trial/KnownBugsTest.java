package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverRefused;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Each bug in docs/limits.md still shows in its plan. When one is fixed, remove its row and move the plan to the regressions. */
class KnownBugsTest {

    private static final Path DOCS = Path.of("..", "docs");

    @Test
    void writesWaitForTwoCrashRecoveries() throws IOException {
        assertThat(run("two-recoveries").longestOutageSeconds()).isGreaterThanOrEqualTo(2 * 15);
    }

    @Test
    void anOldPrimaryIsChosenAlthoughItCannotReachEtcd() throws IOException {
        assertThat(run("old-primary-without-etcd").events(FailoverAbandoned.class))
                .extracting(FailoverAbandoned::reason)
                .satisfiesExactly(
                        first -> assertThat(first).contains("pg-sim-1 now has more WAL"),
                        second -> assertThat(second).contains("pg-sim-1 did not become leader", "etcd is unreachable"));
    }

    @Test
    void aFailoverIsRefusedForTheWalOfAReplacedPrimary() throws IOException {
        assertThat(run("discarded-wal-counts-as-lag").events(FailoverRefused.class))
                .anySatisfy(refused ->
                        assertThat(refused.reason()).contains("pg-sim-3: replication lag", "exceeds pg_rpo"));
    }

    private static PlanRun run(String name) throws IOException {
        assertThat(DOCS.resolve("limits.md")).content().contains(name);
        var reading = PlanFile.read(name, Files.readString(DOCS.resolve("known-bugs/" + name + ".json")));
        return PlanRun.of(((PlanReading.Read) reading).plan());
    }
}
