package io.matriarch.orchestrator.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Eventually;
import io.matriarch.orchestrator.testing.FakeClusters;
import io.matriarch.orchestrator.testing.MemorySecrets;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemoved;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class SecretCleanupTest {

    private static final Instant THEN = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration LIMIT = Duration.ofSeconds(8);
    private static final ClusterName GONE = new ClusterName("gone");
    private static final ClusterName DATA_LEFT = new ClusterName("data-left");
    private static final ClusterName THERE = new ClusterName("there");

    private final FakeClusters clusters = new FakeClusters();
    private final MemorySecrets secrets = new MemorySecrets();

    /** One for each look that may be taken. */
    private final Semaphore looks = new Semaphore(0);

    private void register(ClusterName cluster) {
        clusters.append(cluster, new ClusterRegistered(cluster, ClusterSettings.defaults(), THEN));
        secrets.put(cluster, "role/app", new Secret("hunter2"));
    }

    private void remove(ClusterName cluster, boolean data) {
        var operation = new OperationId("removal");
        clusters.append(
                cluster, new ClusterRemovalStarted(operation, data, THEN), new ClusterRemoved(operation, data, THEN));
    }

    private boolean isKept(ClusterName cluster) {
        return secrets.get(cluster, "role/app").isPresent();
    }

    @Test
    void whatWasRemovedWithItsDataHasNoSecretsAnyMoreAlsoWhenNobodySawIt() {
        List.of(GONE, DATA_LEFT, THERE).forEach(this::register);
        remove(GONE, true);
        remove(DATA_LEFT, false);
        try (var _ = SecretCleanup.begin(clusters, clusters, clusters, secrets, _ -> looks.acquire())) {
            looks.release();
            Eventually.within(LIMIT, () -> !isKept(GONE));
            assertThat(isKept(DATA_LEFT)).isTrue();
            assertThat(isKept(THERE)).isTrue();

            // Between two looks it has come and gone again.
            register(GONE);
            remove(GONE, true);
            looks.release();
            Eventually.within(LIMIT, () -> !isKept(GONE));
        }
    }
}
