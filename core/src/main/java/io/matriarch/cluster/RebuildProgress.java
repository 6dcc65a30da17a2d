package io.matriarch.cluster;

import io.matriarch.failover.Observations;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceRebuildRefused;
import io.matriarch.protocol.event.InstanceRebuildStarted;
import io.matriarch.protocol.internal.StorageReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Puts the rewinds and clones that agents report into the journal, each once. */
final class RebuildProgress {

    private RebuildProgress() {}

    static List<ClusterEvent> events(ClusterState state, Observations observations, Instant now) {
        var events = new ArrayList<ClusterEvent>();
        for (var instance : state.instances().values()) {
            var reported = observations.node(instance.id())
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
