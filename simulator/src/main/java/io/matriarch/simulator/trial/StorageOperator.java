package io.matriarch.simulator.trial;

import io.matriarch.agent.rules.AgentState;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.simulator.node.Node;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/** Acts when a member keeps its diverged data: promotes the one with the most WAL, then reinitializes the others. */
final class StorageOperator {
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(15);

    private final World world;
    private boolean promoted;

    /** @param keepsThePrimary whether no copy is promoted, as after a promotion by hand */
    StorageOperator(World world, boolean keepsThePrimary) {
        this.world = world;
        promoted = keepsThePrimary;
    }

    void lookLater() {
        world.time.after(BETWEEN_LOOKS, () -> {
            world.all().stream()
                    .filter(StorageOperator::keepsItsData)
                    .max(Comparator.comparing(node -> node.postgres().position()))
                    .map(Node::instance)
                    .ifPresent(id -> world.orchestrators.execute(
                            promoted
                                    ? new ClusterCommand.Reinit(id)
                                    : new ClusterCommand.Failover(Optional.of(id), true),
                            answer -> promoted |= answer instanceof CommandAnswer.Accepted
                                    || !world.spec.instance(id).orElseThrow().mayBePromoted()));
            lookLater();
        });
    }

    private static boolean keepsItsData(Node node) {
        return node.agent()
                .flatMap(AgentState::lastReport)
                .flatMap(AgentReport::storage)
                .flatMap(StorageReport::kept)
                .isPresent();
    }
}
