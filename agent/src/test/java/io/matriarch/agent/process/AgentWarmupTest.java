package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.ServerWork;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentWarmupTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void goesThroughAHandoverAPromotionAndACrash(boolean quorum) {
        var works = AgentWarmup.run(AgentWorld.config(), quorum);
        assertThat(works)
                .hasAtLeastOneElementOfType(ServerWork.Follow.class)
                .hasAtLeastOneElementOfType(ServerWork.Promote.class)
                .hasAtLeastOneElementOfType(ServerWork.Stop.class)
                .hasAtLeastOneElementOfType(ServerWork.FindEndOfWal.class)
                .hasAtLeastOneElementOfType(ServerWork.StartStandby.class)
                .hasAtLeastOneElementOfType(ServerWork.StartPrimary.class);
        assertThat(works.contains(new ServerWork.Detach())).isEqualTo(quorum);
    }
}
