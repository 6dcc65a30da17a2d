package io.matriarch.agent.postgres;

import static io.matriarch.agent.postgres.UpgradingServers.TO;
import static io.matriarch.agent.postgres.UpgradingServers.bin;
import static io.matriarch.agent.postgres.UpgradingServers.control;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.server.LocalServers;
import io.matriarch.agent.system.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A standby that is about to be linked gets more time for its shutdown. */
final class UpgradeShutdownIT {

    private static final Duration LIMIT = Duration.ofSeconds(3);

    @Test
    void aStandbyWithALateCheckpointerShutsDownCleanly() throws IOException {
        try (var servers = new UpgradingServers(15, bin(TO), Map.of())) {
            servers.build();
            servers.standby.server().upgrade().setAwaitsLinking(true);
            servers.stopPrimary();
            var checkpointer = suspendCheckpointer(servers.standby);
            afterTheLimit(() -> Signal.CONT.send(checkpointer));

            LocalServers.assertDone(servers.standby.server().stop(LIMIT));

            assertThat(control(servers.standby).state()).isEqualTo("shut down in recovery");
            assertThat(control(servers.standby).checkpoint())
                    .isEqualTo(control(servers.primary).checkpoint());
        }
    }

    @Test
    @Timeout(180)
    void anAbortEndsTheWait() throws IOException {
        try (var herd = LocalServers.streaming(2)) {
            var standby = herd.member(2);
            standby.server().upgrade().setAwaitsLinking(true);
            suspendCheckpointer(standby);
            afterTheLimit(() -> standby.server().upgrade().setAwaitsLinking(false));

            LocalServers.assertDone(standby.server().stop(LIMIT));

            assertThat(control(standby).state()).isEqualTo("in archive recovery");
        }
    }

    private static void afterTheLimit(Runnable action) {
        CompletableFuture.delayedExecutor(2 * LIMIT.toSeconds(), TimeUnit.SECONDS)
                .execute(action);
    }

    private static long suspendCheckpointer(LocalServers.Animal member) {
        var pid = Long.parseLong(member.query("SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"));
        Signal.STOP.send(pid);
        return pid;
    }
}
