package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.runtime.Failures;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.core.time.Ticker;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DeciderThreadTest {

    @Test
    @SuppressWarnings("NullAway") // etcd is not called before the first report
    void anExceptionBecomesAWarning() {
        var warning = new CompletableFuture<String>();
        try (var failures = new Failures((_, text) -> text.ifPresent(warning::complete));
                var decider = new DeciderThread(
                        AgentWorld.config(), null, Ticker.system(), InstantSource.system(), _ -> {}, failures)) {
            decider.execute(() -> {
                throw new IllegalStateException("a bug");
            });

            assertThat(warning)
                    .succeedsWithin(Duration.ofSeconds(10))
                    .asString()
                    .startsWith("internal error in deciding without an orchestrator (IllegalStateException)");
            assertThat(failures.fatal()).isEmpty();
        }
    }
}
