package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.postgres.FixedParameters;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ParameterChange;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What real servers make of other parameters. One pair for all of it, since a server is long to make. */
class ParametersIT {

    @Test
    void noParameterKeepsAServerFromStartingAndWhatCountsLaterIsNamed() {
        try (var herd = LocalServers.streaming(2)) {
            var leader = herd.member(1);
            var standby = herd.member(2);
            assertThat(leader.query("SELECT string_agg(name, ',' ORDER BY name) FROM pg_settings WHERE context ="
                                    + " 'postmaster'")
                            .split(","))
                    .as("what is read at the start, and somebody may declare")
                    .filteredOn(name -> !FixedParameters.contains(name))
                    .isSubsetOf(ParameterChange.READ_AT_START);

            // What is wrong is left out, and everything else counts.
            var refused = declare(leader, "work_mem", "a lot", "wrk_mem", "1MB", "temp_buffers", "9MB")
                    .refused();
            assertThat(refused).containsOnlyKeys("work_mem", "wrk_mem");
            assertThat(refused.get("work_mem")).contains("a lot");
            assertThat(leader.query("SHOW temp_buffers")).isEqualTo("9MB");

            // What the host lacks costs a restart nothing.
            assertThat(declare(leader, "shared_preload_libraries", "no, auto_explain"))
                    .satisfies(said -> assertThat(said.missing()).contains(List.of("no")))
                    .satisfies(said -> assertThat(said.pending()).containsKey("shared_preload_libraries"))
                    .satisfies(said -> assertThat(said.refused()).isEmpty());

            // A standby starts with what its primary has, until that one has less.
            var ofStandby = declare(standby, "max_connections", "50");
            assertThat(ofStandby.held()).containsExactly("max_connections");
            assertThat(ofStandby.awaitsRestart()).isFalse();
            restart(standby, leader);
            assertThat(standby.query("SHOW max_connections")).isEqualTo("100");
            assertThat(declare(leader, "max_connections", "50").pending()).containsEntry("max_connections", "100");
            LocalServers.assertDone(leader.server().stop(LocalServers.LIMIT));
            LocalServers.assertDone(leader.server().startPrimary());
            herd.awaitStreaming(2, 1);
            restart(standby, leader);
            herd.awaitStreaming(2, 1);
            assertThat(standby.query("SHOW max_connections")).isEqualTo("50");
            assertThat(said(standby).sentences()).isEmpty();

            // PostgreSQL takes it for a number like others, and finds out when it starts.
            assertThat(declare(standby, "max_connections", "60", "shared_buffers", "7TB")
                            .pending())
                    .containsOnlyKeys("max_connections", "shared_buffers");
            restart(standby, leader);
            herd.awaitStreaming(2, 1);
            assertThat(said(standby).refused()).containsOnlyKeys("max_connections", "shared_buffers");
            assertThat(standby.query("SHOW max_connections")).isEqualTo("50");
        }
    }

    private static void restart(LocalServers.Animal standby, LocalServers.Animal leader) {
        LocalServers.assertDone(standby.server().stop(LocalServers.LIMIT));
        LocalServers.assertDone(standby.server().startStandby(leader.asUpstream()));
        LocalServers.awaitState(standby, ServerState.RUNNING);
    }

    /** What the server says once it has read them. */
    private static ParameterReport declare(LocalServers.Animal animal, String... namesAndValues) {
        var settings = declared(animal, namesAndValues);
        LocalServers.assertDone(animal.server().reconfigure(animal.settings().withCluster(settings)));
        Eventually.asserting(
                LocalServers.LIMIT,
                () -> assertThat(said(animal).isOf(settings)).isTrue());
        return said(animal);
    }

    private static ParameterReport said(LocalServers.Animal animal) {
        return animal.report().parameters().orElseThrow();
    }

    private static ClusterSettings declared(LocalServers.Animal animal, String... namesAndValues) {
        var parameters = new TreeMap<String, String>();
        for (var i = 0; i < namesAndValues.length; i += 2) {
            parameters.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        var before = animal.settings().cluster();
        return LocalServers.declared(before, before.port(), List.of(), List.of(), parameters);
    }
}
