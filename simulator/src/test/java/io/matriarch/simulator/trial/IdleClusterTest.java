package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdleClusterTest {

    @AutoClose
    private static final AkkaRuntime RUNTIME = AkkaRuntime.create();

    @BeforeEach
    void begin() {
        RUNTIME.begin(1);
    }

    @AfterEach
    void end() {
        RUNTIME.end();
    }

    /** Each cluster sends about 1,000 reports in that time. The turns are 40 looks at the journal, repeated assignments, and the news of each standby's check once a minute. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsWithoutNewsWakeNoActor(boolean quorum) {
        var hosts = new SharedHosts(RUNTIME, quorum, 1);
        hosts.pass(Duration.ofSeconds(40));
        var before = RUNTIME.turns();

        hosts.pass(Duration.ofSeconds(200));

        assertThat((RUNTIME.turns() - before) / hosts.clusters.size()).isLessThan(160);
        assertThat(hosts.violations).isEmpty();
    }

    @Test
    void aScheduleWakesItsClusterInTime() {
        var hosts = new SharedHosts(RUNTIME, true, 1);
        var world = hosts.clusters.getFirst();
        var due = hosts.time.instant().plusSeconds(60);
        assertThat(hosts.operator(world)
                        .accepted(new ClusterCommand.Maintain(
                                new Maintenance.Switchover(Optional.empty(), Optional.empty()),
                                Optional.of(due),
                                false)))
                .isEmpty();

        hosts.pass(Duration.between(hosts.time.instant(), due.minusSeconds(1)));
        assertThat(world.state().scheduled()).hasSize(1);
        hosts.pass(Duration.ofSeconds(2));
        assertThat(world.state().scheduled()).isEmpty();
    }
}
