package io.matriarch.agent.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.postgres.PostgresServer.Fit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The WAL of a streaming standby grows while it is compared with the primary's. */
final class BusyStandbyIT {

    @Test
    void aStreamingStandbyNeverSeemsAheadOfItsPrimary() throws Exception {
        try (var herd = LocalServers.streaming(2)) {
            var primary = herd.member(1);
            primary.execute("CREATE TABLE busy (i int)");
            var upstream = primary.asUpstream();
            var done = new AtomicBoolean();
            var writer = CompletableFuture.runAsync(() -> {
                while (!done.get()) {
                    primary.execute(
                            "DO $$BEGIN FOR i IN 1..200 LOOP INSERT INTO busy VALUES (i); COMMIT; END LOOP; END$$");
                }
            });
            try {
                for (var i = 0; i < 60; i++) {
                    assertThat(herd.member(2).server().compareWith(upstream)).isEqualTo(new Fit.CanStream());
                }
            } finally {
                done.set(true);
                writer.join();
            }
        }
    }
}
