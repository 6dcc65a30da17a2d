package io.matriarch.core.backup;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.job.JobOperation;
import io.matriarch.protocol.backup.ArchiveHealth;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.JobEvents.ArchiveGapFound;
import io.matriarch.protocol.event.JobEvents.PageDamageChanged;
import io.matriarch.protocol.state.ClusterState;
import java.util.ArrayList;
import java.util.List;

/** Puts damaged pages, gaps in the WAL archive and the results of jobs into the journal. */
public final class IntegrityProgress {

    private IntegrityProgress() {}

    public static List<ClusterEvent> events(DecisionContext context) {
        var state = context.state();
        var now = context.now();
        var events = new ArrayList<ClusterEvent>();
        for (var instance : state.instances().values()) {
            var node = context.observed().node(instance.id());
            if (node.currentReport().isEmpty()) {
                continue;
            }
            var report = node.storage().integrityOrNone();
            if (report.pageDamage().isPresent()
                    != instance.integrityOrNone().pageDamage().isPresent()) {
                events.add(new PageDamageChanged(instance.id(), report.pageDamage(), now));
            }
            if (report.archive().isPresent() && state.isLedBy(instance.id())) {
                report.archive().get().gaps().stream()
                        .filter(gap -> !isRecorded(state, gap))
                        .forEach(gap -> events.add(new ArchiveGapFound(instance.id(), gap, now)));
            }
        }
        events.addAll(ofJobs(context));
        return events;
    }

    public static List<ClusterEvent> ofJobs(DecisionContext context) {
        return JobOperation.in(context).flatMap(job -> job.event().stream()).toList();
    }

    private static boolean isRecorded(ClusterState state, ArchiveHealth.Gap gap) {
        return state.instances().values().stream()
                .flatMap(instance -> instance.integrityOrNone().gaps().stream())
                .anyMatch(known -> known.what().equals(gap.key()));
    }
}
