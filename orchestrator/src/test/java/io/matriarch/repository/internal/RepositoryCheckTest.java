package io.matriarch.repository.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.BackupSecrets;
import io.matriarch.protocol.event.ClusterReconfigured;
import io.matriarch.protocol.spec.BackupOptions;
import io.matriarch.protocol.spec.BackupSpec;
import io.matriarch.protocol.spec.Periphery;
import io.matriarch.testing.Scene;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class RepositoryCheckTest {

    private static final BackupOptions TWO =
            BackupOptions.NONE.withRepository(Map.of("type", "azure")).withSecond(Map.of("type", "gcs"));

    @Test
    void aChangeIsTriedWithoutTheStoresThatItDoesNotConcern() {
        assertThat(tried(TWO.withGlobal(Map.of("archive-push-queue-max", "32GiB")), List.of()))
                .contains("32GiB")
                .doesNotContain("azure", "gcs");
        assertThat(tried(TWO, List.of(1))).contains("azure").doesNotContain("gcs");
    }

    private static String tried(BackupOptions declared, List<Integer> newSecrets) {
        var scene = Scene.aCluster();
        scene.happened(new ClusterReconfigured(
                scene.state()
                        .settings()
                        .withPeriphery(Periphery.NONE.withBackups(Optional.of(BackupSpec.LOCAL.with(TWO)))),
                scene.now()));
        return new RepositoryCheck(
                        Scene.declaration(),
                        BackupSpec.LOCAL.with(declared),
                        BackupSecrets.NONE,
                        Optional.of(scene.state()),
                        newSecrets)
                .probes().stream().map(probe -> probe.configuration().value()).collect(Collectors.joining());
    }
}
