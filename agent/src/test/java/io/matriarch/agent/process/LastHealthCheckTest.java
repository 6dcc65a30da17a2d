package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.AgentWorld;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LastHealthCheckTest {

    private static final Duration TOLERANCE = Duration.ofSeconds(10);

    private final AgentReport well = new AgentWorld()
            .runningStandby()
            .attached()
            .told(AgentWorld.lead(2))
            .settles()
            .report();
    private final AgentReport late = well.with(well.postgres().failed("no answer in time"));
    private final LastHealthCheck last = new LastHealthCheck();

    @Test
    void aPrimaryThatAnswersLateStaysUpForLoadBalancers() {
        last.bridge(well, TOLERANCE, 0);

        assertThat(last.bridge(late, TOLERANCE, TOLERANCE.toNanos() - 1)).isEqualTo(well);
        assertThat(last.bridge(late, TOLERANCE, TOLERANCE.toNanos())).isEqualTo(late);
    }

    @Test
    void oneThatHasBegunToStopDoesNot() {
        last.bridge(well, TOLERANCE, 0);
        last.bridge(well.with(PostgresReport.of(ServerState.STOPPING)), TOLERANCE, 1);

        assertThat(last.bridge(late, TOLERANCE, 2)).isEqualTo(late);
    }
}
