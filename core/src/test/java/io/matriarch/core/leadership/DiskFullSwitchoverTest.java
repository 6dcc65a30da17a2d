package io.matriarch.core.leadership;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DiskFullSwitchoverTest {

    private static final long GIB = 1L << 30;
    private static final Duration LATER = Duration.ofMinutes(6);

    @Test
    void aLeaderWithoutRoomForWalHandsOverToWhoHasSome() {
        var scene = anHourLater()
                .withWalDisk(1, GIB / 2, Optional.of(HealthCondition.WAL_DISK_FULL))
                .withWalDisk(2, GIB, Optional.of(HealthCondition.DISK_NEARLY_FULL))
                .withWalDisk(3, 50 * GIB, Optional.empty())
                .react()
                .react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(InstanceHealthChanged.class);
        assertThat(scene.recorded())
                .filteredOn(SwitchoverStarted.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(SwitchoverStarted.class, started -> {
                    assertThat(started.to()).isEqualTo(instance(3));
                    assertThat(started.reason())
                            .as("nobody has asked for it")
                            .contains("the disk is almost full on pg-test-1");
                });
    }

    @Test
    void ofThoseThatHaveRoomTheFurthestTakesOverAndTheJournalSaysWhy() {
        var scene = aCluster()
                .after(LATER)
                .primaryAt(1, "0/3000000")
                .standbyAt(2, "0/2FFF000")
                .standbyAt(3, "0/3000000")
                .withWalDisk(1, GIB / 2, Optional.of(HealthCondition.WAL_DISK_FULL))
                .withWalDisk(2, 50 * GIB, Optional.empty())
                .withWalDisk(3, 50 * GIB, Optional.empty())
                .react()
                .react();
        assertThat(scene.recorded())
                .filteredOn(SwitchoverStarted.class::isInstance)
                .singleElement()
                .isInstanceOfSatisfying(SwitchoverStarted.class, started -> {
                    assertThat(started.to()).isEqualTo(instance(3));
                    assertThat(started.reason()).contains("the disk is almost full on pg-test-1");
                });
    }

    @Test
    void aStandbyMustHaveHadRoomForAWhile() {
        var scene = anHourLater();
        for (var tick = 0; tick < 16; tick++) {
            scene = scene.after(Duration.ofMillis(500))
                    .withVolume(1, GIB)
                    .withVolume(2, GIB)
                    .withVolume(3, tick < 10 ? GIB : 50 * GIB)
                    .react();
        }
        assertThat(scene.recorded()).noneMatch(event -> event instanceof SwitchoverStarted);
        assertThat(scene.after(Duration.ofMillis(500))
                        .withVolume(1, GIB)
                        .withVolume(3, 50 * GIB)
                        .react()
                        .recorded())
                .hasAtLeastOneElementOfType(SwitchoverStarted.class);
    }

    @Test
    void staysWhereNoReplicaHasFreeSpace() {
        var scene = anHourLater()
                .withWalDisk(1, GIB / 2, Optional.of(HealthCondition.WAL_DISK_FULL))
                .withWalDisk(2, GIB, Optional.of(HealthCondition.DISK_NEARLY_FULL))
                .react()
                .react();
        assertThat(scene.recorded()).noneMatch(event -> event instanceof SwitchoverStarted);
    }

    @Test
    void aDiskThatIsNearlyFullAndExhaustedConnectionsAreOnlyReported() {
        for (var ailment :
                new HealthCondition[] {HealthCondition.DISK_NEARLY_FULL, HealthCondition.CONNECTIONS_EXHAUSTED}) {
            var scene = anHourLater()
                    .withWalDisk(1, 10 * GIB, Optional.of(ailment))
                    .withWalDisk(3, 50 * GIB, Optional.empty())
                    .react()
                    .react();
            assertThat(scene.recorded())
                    .hasAtLeastOneElementOfType(InstanceHealthChanged.class)
                    .noneMatch(event -> event instanceof SwitchoverStarted);
        }
    }

    private static Scene anHourLater() {
        return aCluster()
                .after(LATER)
                .primaryAt(1, "0/3000000")
                .standbyAt(2, "0/3000000")
                .standbyAt(3, "0/3000000");
    }
}
