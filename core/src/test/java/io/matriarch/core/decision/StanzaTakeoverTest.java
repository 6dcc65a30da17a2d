package io.matriarch.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.PitrSource;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.sidecar.SidecarSettings;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.spec.ParameterChange;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StanzaTakeoverTest {

    private static final ClusterCommand TAKE_OVER =
            new ClusterCommand.Backup(BackupType.FULL, Optional.of("its WAL is a day old"));

    private static ClusterSettings copy(boolean archive) {
        var origin = new PitrSource(
                Scene.CLUSTER, RestoreSpec.to(new RecoveryTarget.EndOfWal()), Optional.of(archive), Optional.empty());
        return Scene.declaration()
                .settings()
                .withPeriphery(SidecarSettings.NONE.withBackups(Optional.of(BackupSpec.LOCAL)))
                .withInterior(new DatabaseSettings(List.of(), List.of(), Optional.empty(), Optional.of(origin)));
    }

    private static Scene aSilentCopy() {
        var scene = Scene.aCluster();
        return scene.happened(new ClusterReconfigured(copy(false), scene.now()));
    }

    private static ClusterCommand apply(boolean archive) {
        return new ClusterCommand.Apply(new ClusterSpec(
                Scene.CLUSTER, copy(archive), Scene.declaration().instances()));
    }

    private static boolean archives(Scene scene) {
        return scene.state()
                .settings()
                .databaseSettings()
                .origin()
                .orElseThrow()
                .archives();
    }

    @Test
    void aTakeoverIsRecordedAndTheOldInventoryDoesNotTurnArchivingOffAgain() {
        var scene = aSilentCopy().commanded(TAKE_OVER);

        assertThat(scene.recorded().getLast()).isInstanceOfSatisfying(InstanceTaskStarted.class, started -> {
            assertThat(started.kind()).isEqualTo(TaskKind.TAKE_OVER);
            assertThat(started.reason()).contains("its WAL is a day old");
        });
        assertThat(archives(scene.commanded(apply(false)))).isTrue();
    }

    @Test
    void anInventoryCanTurnArchivingOn() {
        var scene = aSilentCopy();

        assertThat(archives(scene.commanded(apply(false)))).isFalse();
        assertThat(archives(scene.commanded(apply(true)))).isTrue();
    }

    @Test
    void onlyAnInventoryThatSaysSoGivesACopyItsBackgroundWorkers() {
        var with = copy(false);
        var without = with.withInterior(new DatabaseSettings(
                List.of(),
                List.of(),
                Optional.empty(),
                with.databaseSettings().origin().map(origin -> origin.withWorkers(false))));
        var noOrigin = Scene.declaration().settings().withPeriphery(with.sidecars());
        var scene = Scene.aCluster();
        scene.happened(new ClusterReconfigured(without, scene.now())).commanded(TAKE_OVER);

        assertThat(scene.state().settings().databaseSettings().runsWorkers()).isFalse();
        assertThat(noOrigin.keepingDatesOf(without, scene.now())
                        .databaseSettings()
                        .runsWorkers())
                .isFalse();
        assertThat(with.keepingDatesOf(without, scene.now()).databaseSettings().runsWorkers())
                .isTrue();
        assertThat(without.keepingDatesOf(with, scene.now()).databaseSettings().runsWorkers())
                .isTrue();
        assertThat(ParameterChange.of(without, with).readAtStart()).containsExactly("max_worker_processes");
        assertThat(with.parameterDigest()).isNotEqualTo(without.parameterDigest());
    }

    @Test
    void aClusterWithoutBackupsTakesNothingOver() {
        assertThat(Scene.aCluster().decide(TAKE_OVER)).isInstanceOf(Decision.Refused.class);
    }
}
