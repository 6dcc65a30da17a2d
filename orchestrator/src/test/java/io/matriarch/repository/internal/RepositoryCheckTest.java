package io.matriarch.repository.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.agent.BackupSecrets;
import io.matriarch.protocol.event.ClusterReconfigured;
import io.matriarch.protocol.internal.backup.Retention;
import io.matriarch.protocol.spec.BackupOptions;
import io.matriarch.protocol.spec.BackupSpec;
import io.matriarch.protocol.spec.Periphery;
import io.matriarch.testing.Scene;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    @Test
    void aThirdFullBackupOnAHostExceedsTheDefaultRetention() {
        assertThat(exceedsDefault("20260101-010000F", "20260102-010000F", "20260102-010000F_20260103-010000I"))
                .isFalse();
        assertThat(exceedsDefault("20260101-010000F", "20260102-010000F", "20260103-010000F"))
                .isTrue();
    }

    private static boolean exceedsDefault(String... labels) {
        var check = new RepositoryCheck(
                Scene.declaration(), BackupSpec.LOCAL, BackupSecrets.NONE, Optional.empty(), List.of());
        var stored = Stream.of(labels)
                .map(label -> new Retention.Stored(label, Instant.EPOCH, false))
                .toList();
        var reply = new RepositoryHosts.Reply.Tried(
                Optional.of("pgBackRest 2.45"), Optional.empty(), Optional.empty(), false, stored);
        return check.judge(
                        "pigsty.yml",
                        List.of(new RepositoryCheck.Result(check.probes().getLast(), reply)),
                        Instant.EPOCH)
                .exceedsDefault();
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
