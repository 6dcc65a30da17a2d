package io.matriarch.orchestrator.cluster;

import io.matriarch.orchestrator.event.EventNarrator;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** The log lines of a cluster actor. */
public final class ClusterLog {

    private final ClusterName name;
    private final Supplier<Logger> log;
    private final EventNarrator narrator = new EventNarrator();

    public ClusterLog(ClusterName name, Supplier<Logger> log) {
        this.name = name;
        this.log = log;
    }

    public void recovered(ClusterState state) {
        if (state.lifecycle() != Lifecycle.UNKNOWN) {
            log.get()
                    .info(
                            "{} recovered: {} instances, leader {}, epoch {}{}",
                            name,
                            state.instances().size(),
                            state.leader()
                                    .map(leader -> leader.instance().value())
                                    .orElse("none"),
                            state.epoch(),
                            state.change()
                                    .map(change -> ", in progress: " + change)
                                    .orElse(""));
        }
    }

    /** What {@code matriarch events} would print. */
    public void persisted(List<? extends ClusterEvent> events) {
        if (log.get().isInfoEnabled()) {
            for (var event : events) {
                log.get().info("{}: {}", name, narrator.sentence(event));
                EventSentences.details(event).forEach(detail -> log.get().info("{}:   {}", name, detail));
            }
        }
    }
}
