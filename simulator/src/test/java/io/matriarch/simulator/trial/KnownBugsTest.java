package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.simulator.fault.PlanFile;
import io.matriarch.simulator.fault.PlanReading;
import io.matriarch.simulator.invariant.Exemption;
import io.matriarch.simulator.invariant.Invariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each bug in docs/limits.md still shows in its plan. When one is fixed, remove its row and move the plan to the regressions. */
class KnownBugsTest {

    private static final Path DOCS = Path.of("..", "docs");

    /** A release may have this many known bugs. Each plan shows a different cause. */
    private static final int MOST_CAUSES = 10;

    @Test
    void thereAreAtMostTenAndTheManualListsEach() throws IOException {
        var listed = Pattern.compile("(?m)^\\|.* `([a-z-]+)` \\|$")
                .matcher(Files.readString(DOCS.resolve("limits.md")))
                .results()
                .map(row -> row.group(1))
                .toList();

        assertThat(plans()).hasSizeLessThanOrEqualTo(MOST_CAUSES).containsExactlyInAnyOrderElementsOf(listed);
    }

    @ParameterizedTest
    @MethodSource("plans")
    void eachPlanShowsItsBug(String name) throws IOException {
        var reading = PlanFile.read(name, Files.readString(DOCS.resolve("known-bugs/" + name + ".json")));
        var run = PlanRun.of(((PlanReading.Read) reading).plan());

        // The checker of invariant 4 counts discarded WAL as lag, as the product does in one of these plans.
        assertThat(run.result().violations())
                .filteredOn(found -> !name.equals("discarded-wal-counts-as-lag")
                        || found.invariant() != Invariant.THE_BEST_IS_PROMOTED)
                .noneMatch(found -> found.invariant().kind() == Invariant.Kind.SAFETY);
        switch (name) {
            case "two-recoveries" -> assertThat(run.longestOutageSeconds()).isGreaterThanOrEqualTo(2 * 15);
            case "old-primary-without-etcd" ->
                assertThat(run.events(FailoverAbandoned.class))
                        .extracting(FailoverAbandoned::reason)
                        .satisfiesExactly(
                                first -> assertThat(first).contains("pg-sim-1 now has more WAL"),
                                second -> assertThat(second)
                                        .contains("pg-sim-1 did not become leader", "etcd is unreachable"));
            case "discarded-wal-counts-as-lag" ->
                assertThat(run.events(FailoverRefused.class))
                        .anySatisfy(refused ->
                                assertThat(refused.reason()).contains("pg-sim-3: replication lag", "exceeds pg_rpo"));
            case "orchestrator-returns-to-a-hung-primary" ->
                assertThat(run.result().outages())
                        .anySatisfy(outage ->
                                assertThat(outage.excluded()).contains(Exemption.ORCHESTRATOR_RETURNED.reason()));
            // The hosts stay away for 150 s, so the wait ends without them.
            case "standbys-lost-in-a-release" ->
                assertThat(run.longestOutageSeconds()).isBetween(61L, 90L);
            case "promoted-site-loses-its-primary" ->
                assertThat(run.result().violations())
                        .anySatisfy(found -> assertThat(found.toString()).contains("site-switch/promoting"));
            default -> throw new AssertionError("add a case that checks the bug of " + name);
        }
    }

    static List<String> plans() throws IOException {
        try (var files = Files.list(DOCS.resolve("known-bugs"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(".json"))
                    .map(file -> file.replace(".json", ""))
                    .sorted()
                    .toList();
        }
    }
}
