package io.matriarch.simulator.trial;

import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.fault.StoredPlan;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.runtime.AkkaRuntime;
import java.util.ArrayList;
import java.util.List;

/** The trial of a stored plan, with its journal. */
record PlanRun(TrialResult result, List<ClusterEvent> journal) {

    static PlanRun of(StoredPlan plan) {
        var settings = TrialSettings.defaults(Calibration.shipped()).of(plan);
        var journal = new ArrayList<ClusterEvent>();
        try (var trial = new Trial(AkkaRuntime.create())) {
            var result = trial.run(
                    settings, plan.plan(), plan.seed().orElseThrow(), History.Precision.MOMENTS, (_, traceEvent) -> {
                        var own = traceEvent instanceof TraceEvent.AtSite at ? at.happening() : traceEvent;
                        if (own instanceof TraceEvent.EventPersisted persisted) {
                            journal.add(persisted.event());
                        }
                    });
            return new PlanRun(result, journal);
        }
    }

    <E extends ClusterEvent> List<E> events(Class<E> type) {
        return journal.stream().filter(type::isInstance).map(type::cast).toList();
    }

    long longestOutageSeconds() {
        return result.outages().stream()
                .mapToLong(outage -> outage.total().toSeconds())
                .max()
                .orElse(0);
    }
}
