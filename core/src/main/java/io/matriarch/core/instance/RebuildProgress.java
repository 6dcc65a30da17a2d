package io.matriarch.core.instance;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildRefused;
import io.matriarch.protocol.event.InstanceEvents.InstanceRebuildStarted;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.StorageReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Puts the rewinds and clones that agents report into the journal, each once. */
public final class RebuildProgress {

    private RebuildProgress() {}

    public static List<ClusterEvent> events(DecisionContext context) {
        var now = context.now();
        var events = new ArrayList<ClusterEvent>();
        for (var instance : context.state().instances().values()) {
            var reported = context.observed()
                    .node(instance.id())
                    .currentReport()
                    .flatMap(AgentReport::storage)
                    .orElse(StorageReport.NONE)
                    .rebuilds();
            var first = reported.size();
            while (first > 0
                    && !instance.lastRebuild()
                            .equals(Optional.of(reported.get(first - 1).id()))) {
                first--;
            }
            for (var rebuild : reported.subList(first, reported.size())) {
                events.add(
                        switch (rebuild.method()) {
                            case REWIND, CLONE -> new InstanceRebuildStarted(instance.id(), rebuild, now);
                            case KEEP -> new InstanceRebuildRefused(instance.id(), rebuild, now);
                        });
            }
        }
        return events;
    }
}
