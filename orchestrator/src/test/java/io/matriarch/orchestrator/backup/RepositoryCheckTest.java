package io.matriarch.orchestrator.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.backup.BackupOptions;
import io.matriarch.protocol.backup.BackupSecrets;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.sidecar.SidecarSettings;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RepositoryCheckTest {

    private static final String FIRST = "20260101-010000F";
    private static final String SECOND = "20260102-010000F";
    private static final String THIRD = "20260103-010000F";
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
    void aThirdFullBackupOnAHostOfANewClusterExceedsTheDefaultRetention() {
        assertThat(verdict(
                                Optional.empty(),
                                BackupSpec.LOCAL,
                                List.of(List.of(FIRST, SECOND, SECOND + "_20260103-010000I")))
                        .losing())
                .isEmpty();
        assertThat(verdict(Optional.empty(), BackupSpec.LOCAL, List.of(List.of(FIRST, SECOND, THIRD)))
                        .losing())
                .containsExactly(1);
    }

    @Test
    void aShorterRetentionLosesWhatTheNextFullBackupWouldExpire() {
        var all = Optional.of(new BackupSpec(Optional.empty(), Retention.UNLIMITED, false));

        assertThat(verdict(all, BackupSpec.LOCAL, List.of(List.of(FIRST))).losing())
                .isEmpty();
        assertThat(verdict(all, BackupSpec.LOCAL, List.of(List.of(FIRST, SECOND)))
                        .losing())
                .containsExactly(1);
    }

    @Test
    void aNewMirrorStatesItsSpaceAndLosesTheBackupsOfAFormerPrimary() {
        var before = Optional.of(BackupSpec.LOCAL);
        var mirrored = BackupSpec.LOCAL.with(BackupOptions.NONE.withRepository(Map.of("mirror", "y")));
        var neverChanged = verdict(before, mirrored, List.of(List.of(SECOND, THIRD), List.of()));
        var switchedOver = verdict(before, mirrored, List.of(List.of(SECOND, THIRD), List.of(FIRST)));

        assertThat(verdict(before, mirrored, List.of()).losing())
                .as("with no host listed")
                .containsExactly(1);
        assertThat(neverChanged.losing()).isEmpty();
        assertThat(neverChanged.destroys()).isEmpty();
        assertThat(neverChanged.mirrorNote().orElseThrow()).contains("3.0 GB");
        assertThat(switchedOver.losing()).containsExactly(1);
        assertThat(switchedOver.destroys().toString()).contains(FIRST);
    }

    private static RepositoryCheck.Verdict verdict(
            Optional<BackupSpec> before, BackupSpec declared, List<List<String>> labelsByHost) {
        var scene = Scene.aCluster();
        scene.happened(new ClusterReconfigured(
                scene.state().settings().withPeriphery(SidecarSettings.NONE.withBackups(before)), scene.now()));
        var check = new RepositoryCheck(
                Scene.declaration(), declared, BackupSecrets.NONE, before.map(_ -> scene.state()), List.of());
        var results = IntStream.range(0, labelsByHost.size())
                .mapToObj(host -> new RepositoryCheck.Result(
                        check.probes().get(host),
                        new RepositoryHosts.Reply.Tried(
                                Optional.of("pgBackRest 2.45"),
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                labelsByHost.get(host).stream()
                                        .map(label -> new Retention.Stored(label, Instant.EPOCH, false))
                                        .toList(),
                                Optional.of(3L << 30),
                                Optional.empty())))
                .toList();
        var unreachable =
                new RepositoryCheck.Result(check.probes().getFirst(), new RepositoryHosts.Reply.Unreachable("off"));
        return check.judge("pigsty.yml", results.isEmpty() ? List.of(unreachable) : results, Instant.EPOCH);
    }

    private static String tried(BackupOptions declared, List<Integer> newSecrets) {
        var scene = Scene.aCluster();
        scene.happened(new ClusterReconfigured(
                scene.state()
                        .settings()
                        .withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(BackupSpec.LOCAL.with(TWO)))),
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
