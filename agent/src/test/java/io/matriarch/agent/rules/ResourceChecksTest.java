package io.matriarch.agent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.ResourceHeadroom;
import io.matriarch.protocol.report.ResourceHeadroom.Disk;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResourceChecksTest {

    private static final long GIB = 1L << 30;
    private static final Disk ROOMY = new Disk(300 * GIB, 1000 * GIB);

    @Test
    void aServerWithEverythingSuffersFromNothing() {
        assertThat(of(50, ROOMY, ROOMY, Duration.ofSeconds(3))).isEmpty();
        assertThat(ResourceChecks.of(PostgresReport.of(ServerState.RUNNING))).isEmpty();
    }

    @Test
    void aDiskIsNearlyFullWhenLittleIsLeftOfItAndInAll() {
        assertThat(of(50, new Disk(15 * GIB, 200 * GIB), ROOMY, Duration.ZERO))
                .contains(HealthCondition.DISK_NEARLY_FULL);
        assertThat(of(50, ROOMY, new Disk(15 * GIB, 200 * GIB), Duration.ZERO))
                .contains(HealthCondition.DISK_NEARLY_FULL);
        assertThat(of(50, new Disk(15 * GIB, 100 * GIB), ROOMY, Duration.ZERO)).isEmpty();
        assertThat(of(50, new Disk(90 * GIB, 1000 * GIB), ROOMY, Duration.ZERO)).isEmpty();
    }

    @Test
    void aDiskThatIsAsGoodAsFullComesBeforeAllElse() {
        var nothing = new Disk(GIB / 2, 200 * GIB);
        assertThat(of(0, ROOMY, nothing, Duration.ZERO)).contains(HealthCondition.WAL_DISK_FULL);
        assertThat(of(0, nothing, ROOMY, Duration.ZERO)).contains(HealthCondition.DATA_DISK_FULL);
        assertThat(of(0, nothing, nothing, Duration.ZERO)).contains(HealthCondition.WAL_DISK_FULL);
    }

    @Test
    void connectionsAreExhaustedWhenOnlyReservedOnesAreLeft() {
        assertThat(of(1, ROOMY, ROOMY, Duration.ZERO)).isEmpty();
        assertThat(of(0, ROOMY, ROOMY, Duration.ZERO)).contains(HealthCondition.CONNECTIONS_EXHAUSTED);
    }

    @Test
    void aStandbyThatShowsWhatIsOldIsFarBehind() {
        assertThat(of(50, ROOMY, ROOMY, Duration.ofHours(2))).contains(HealthCondition.FAR_BEHIND);
    }

    private static Optional<HealthCondition> of(int connections, Disk data, Disk wal, Duration behind) {
        return ResourceChecks.of(PostgresReport.of(ServerState.RUNNING)
                .withSupplies(new ResourceHeadroom(
                        Optional.of(connections), Optional.of(data), Optional.of(wal), Optional.of(behind))));
    }
}
