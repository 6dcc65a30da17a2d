package io.matriarch.orchestrator.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.backup.ArchiveReport.Backup;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.S3Spec;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BackupBodyTest {

    private static final S3Spec BUCKET =
            new S3Spec("s3", Optional.empty(), "eu", "pgsql", true, "me", 1, Optional.empty(), true);

    private final Scene scene = Scene.aCluster();
    private final TreeMap<InstanceId, ArchiveReport> archives = new TreeMap<>();

    private void seen(InstanceId instance, String... labels) {
        var backups = List.of(labels).stream()
                .map(label ->
                        new Backup(label, BackupType.FULL, Instant.EPOCH, Instant.EPOCH, 1, 1, Lsn.ZERO, Lsn.ZERO))
                .toList();
        archives.put(instance, new ArchiveReport(backups, Optional.empty(), Optional.empty()));
    }

    private List<BackupBody> allOf(BackupSpec declared) {
        var settings = scene.state().settings();
        scene.happened(new ClusterReconfigured(
                settings.withPeriphery(settings.sidecars().withBackups(Optional.of(declared))), scene.now()));
        return BackupBody.all(new ClusterView(scene.state(), 1, List.of()).withArchives(archives));
    }

    @Test
    void eachNodeHasBackupsOfItsOwn() {
        seen(Scene.instance(1), "old", "new");
        seen(Scene.instance(2), "former");
        assertThat(allOf(BackupSpec.LOCAL)).extracting(BackupBody::label).containsExactly("old", "new", "former");
    }

    @Test
    void thoseInABucketAreShownOnceAndAsTheLeaderSeesThem() {
        var leader = scene.state().leader().orElseThrow().instance();
        scene.state().instances().keySet().forEach(instance -> seen(instance, "expired", "kept"));
        seen(leader, "kept");
        assertThat(allOf(BackupSpec.LOCAL.withS3(Optional.of(BUCKET))))
                .singleElement()
                .satisfies(backup -> assertThat(backup.label()).isEqualTo("kept"))
                .satisfies(backup -> assertThat(backup.instance()).isEqualTo(leader.value()));
    }
}
