package io.matriarch.core.failover;

import static io.matriarch.core.testing.Scene.aCluster;
import static io.matriarch.core.testing.Scene.aQuorumCluster;
import static io.matriarch.core.testing.Scene.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverAbandoned;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FreeSpaceTest {

    private static final long GIB = 1L << 30;
    private static final Optional<HealthCondition> FULL = Optional.of(HealthCondition.WAL_DISK_FULL);
    private static final StandbyRecord RECORD =
            StandbyRecord.settled(new Epoch(1), StandbySet.of(List.of(instance(2), instance(3))));

    /** Its standbys are healthy, and have that much free space. */
    private static Scene full(Scene scene, long second, long third) {
        return scene.primaryAt(1, "0/3000500")
                .withWalDisk(1, 0, FULL)
                .standbyAt(2, "0/3000500")
                .withWalDisk(2, second, Optional.empty())
                .standbyAt(3, "0/3000500")
                .withWalDisk(3, third, Optional.empty());
    }

    private static Scene quorum() {
        return aQuorumCluster().recorded(1, RECORD, 7);
    }

    @Test
    void aLeaderOnAFullDiskIsReplacedWhenThatLasts() {
        var scene = full(aCluster(), 50 * GIB, 50 * GIB).react();
        assertThat(scene.state().suspicion()).isPresent();
        assertThat(scene.recorded()).noneMatch(FailoverStarted.class::isInstance);

        full(scene.after(Duration.ofSeconds(2)), 50 * GIB, 50 * GIB).react();
        assertThat(scene.recorded()).hasAtLeastOneElementOfType(FailoverStarted.class);

        // It is replaced although it still reports as primary.
        full(scene.after(Duration.ofMillis(100)), 50 * GIB, 50 * GIB).react();
        assertThat(scene.recorded()).noneMatch(FailoverAbandoned.class::isInstance);
    }

    @Test
    void inQuorumModeItsStandbysAreTakenAway() {
        var scene = full(quorum(), 50 * GIB, 50 * GIB).react();
        assertThat(scene.recorded()).noneMatch(RevocationStarted.class::isInstance);

        full(scene.after(Duration.ofSeconds(2)), 50 * GIB, 50 * GIB).react();
        assertThat(scene.recorded())
                .last()
                .isInstanceOfSatisfying(
                        RevocationStarted.class,
                        started -> assertThat(started.reason()).contains("the WAL disk is almost full"));
    }

    @Test
    void itStaysWhereTheNextCouldBeAsFull() {
        for (var scene : List.of(aCluster(), quorum())) {
            full(scene, 50 * GIB, GIB).react();
            full(scene.after(Duration.ofSeconds(20)), 50 * GIB, GIB);
            assertThat(scene.assessed()).isInstanceOf(Assessment.Nothing.class);
        }
    }

    @Test
    void itSuffersAndStaysWhileSomethingIsLeft() {
        var scene = full(aCluster(), 50 * GIB, 50 * GIB).withWalDisk(1, GIB / 2, FULL);
        assertThat(scene.assessed()).isInstanceOf(Assessment.Nothing.class);
    }

    @Test
    void whoHasCrashedThereWhenItWasToHandOverDoesNotLeadAgain() {
        var scene = quorum().standbyAt(2, "0/3000500").standbyAt(3, "0/3000500");
        var operation = new OperationId("op-full");
        scene.happened(new SwitchoverStarted(operation, new Epoch(2), instance(1), instance(2), List.of(), scene.now()))
                .happened(new SwitchoverAbandoned(operation, new Epoch(2), "no checkpoint", scene.now()));
        scene.downAt(1, "0/3000500").withWalDisk(1, 0, FULL).react();
        assertThat(scene.recorded()).last().isInstanceOf(RevocationStarted.class);
    }

    @Test
    void inAsyncModeItLeadsAgainOnlyIfAFailoverWouldLoseMoreThanPgRpo() {
        assertThat(chosenAfterAnAbortAndACrashAt("0/3000600")).isNotEqualTo(instance(1));
        assertThat(chosenAfterAnAbortAndACrashAt("0/9000000")).isEqualTo(instance(1));
    }

    private static InstanceId chosenAfterAnAbortAndACrashAt(String end) {
        var scene = aCluster();
        var operation = new OperationId("op-full");
        scene.happened(new SwitchoverStarted(operation, new Epoch(2), instance(1), instance(2), List.of(), scene.now()))
                .happened(new SwitchoverAbandoned(operation, new Epoch(2), "it has crashed", scene.now()));
        scene.downAt(1, end).withWalDisk(1, 0, FULL).after(Duration.ofMillis(100));
        for (var seq : List.of(2, 3)) {
            scene.cutOffStandbyAt(seq, "0/3000500").withWalDisk(seq, 50 * GIB, Optional.empty());
        }
        return ((Assessment.Promote) scene.assessed()).candidate();
    }
}
