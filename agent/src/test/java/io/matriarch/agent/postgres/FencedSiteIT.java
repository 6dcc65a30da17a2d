package io.matriarch.agent.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.PostgresReport.ServerState;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FencedSiteIT {
    @Test
    void aPrimaryThatCrashedWithManySavepointsOpenCanBeRead() throws Exception {
        try (var herd = Herd.streaming(1)) {
            var primary = herd.member(1);
            primary.execute("CREATE TABLE saved AS SELECT 0 AS n");
            try (var batch = primary.superuser();
                    var statement = batch.createStatement()) {
                statement.execute("BEGIN;" + "SAVEPOINT s; INSERT INTO saved VALUES (1);".repeat(100));
                primary.execute("CHECKPOINT");
                primary.execute("INSERT INTO saved VALUES (2)");
                Herd.assertDone(primary.server().kill());
            }

            var fenced = herd.declare(1, Map.of("site_record", "1,fenced"));
            Herd.assertDone(fenced.server().startAlone());
            Herd.awaitState(fenced, ServerState.RUNNING);

            assertThat(fenced.query("SELECT pg_is_in_recovery() || ' ' || sum(n) FROM saved"))
                    .isEqualTo("true 2");
        }
    }
}
