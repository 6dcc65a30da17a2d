package io.matriarch.orchestrator.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.testing.Scene;
import io.matriarch.orchestrator.node.NodeProfile;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ParallelHostsTest implements HandoverHosts {

    @Test
    void comparesWithTheLeaderAndNotesAHostThatFails() {
        var members = ParallelHosts.of(Scene.aCluster().state());
        assertThat(new ParallelHosts(this, Runnable::run)
                        .differences(members, members.get(1).instance()))
                .containsExactly(
                        "pg-test-1 lacks the extension hstore",
                        "the collations and libraries of pg-test-3 were not all compared: no answer");
    }

    @Override
    public List<String> run(NodeProfile host, String action, List<String> arguments) {
        return switch (host.instance().seq()) {
            case 1 -> List.of("missing|extension hstore");
            case 2 -> List.of();
            default -> throw new HandoverFailure(List.of("no answer"));
        };
    }

    @Override
    public void store(NodeProfile host, String name, String text) {}

    @Override
    public void storeScript(NodeProfile host, String name) {}

    @Override
    public void installAgent(NodeProfile host) {}

    @Override
    public void storeStandIn(NodeProfile host) {}
}
