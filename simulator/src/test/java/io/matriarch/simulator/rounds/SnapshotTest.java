package io.matriarch.simulator.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.orchestrator.wire.WireJson;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SnapshotTest {

    private static final String HEALTHY = """
            {"cluster": {"leader": "pg-1", "paused": false, "contents": {"pending": []}, "rows": [
               {"instance": "pg-1", "role": "leader", "state": "running"}, {"instance": "pg-2", "role": "replica", "state": "streaming"}]},
             "operations": []}""";

    @Test
    void aHealthyClusterIsAtRest() throws IOException {
        assertThat(unsettled(HEALTHY, "pg-2")).isEmpty();
    }

    @Test
    void anOperationAPauseOrAMissingPrimaryIsStuck() throws IOException {
        assertThat(unsettled(upgrading("linking"), "pg-2"))
                .containsExactly("upgrade is in phase linking and waits for pg-2");
        assertThat(unsettled(HEALTHY.replace("false", "true"), "pg-2")).containsExactly("automatic failover is paused");
        assertThat(unsettled(HEALTHY.replace("\"leader\": \"pg-1\",", ""), "pg-2"))
                .containsExactly("no healthy primary");
    }

    @Test
    void onlyTheFallbackOfAnUnconfirmedUpgradeMayBeStopped() throws IOException {
        var unconfirmed = upgrading("unconfirmed").replace("streaming", "stopped");
        assertThat(unsettled(unconfirmed, "pg-2")).isEmpty();
        assertThat(unsettled(unconfirmed.replace("stopped", "unreachable"), "pg-2"))
                .containsExactly("pg-2 is unreachable");
        assertThat(unsettled(unconfirmed, "pg-3")).containsExactly("pg-2 is stopped");
        assertThat(unsettled(HEALTHY.replace("streaming", "stopped"), "pg-2")).containsExactly("pg-2 is stopped");
    }

    private static String upgrading(String phase) {
        return HEALTHY.replace("\"operations\": []", """
                "operations": [{"kind": "upgrade", "phase": "%s", "waitsFor": "pg-2"}]""".formatted(phase));
    }

    private static List<String> unsettled(String json, String fallback) throws IOException {
        return WireJson.lenient().readValue(json, Snapshot.class).unsettled(fallback);
    }
}
