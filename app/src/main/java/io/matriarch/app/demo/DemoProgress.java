package io.matriarch.app.demo;

import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.orchestrator.wire.RowBody;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.installation.OrchestratorApi;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Prints each event, and each change of an instance's task, while the cluster is built. */
final class DemoProgress {

    private final OrchestratorApi api;
    private final Narrator narrator;
    private final Map<String, String> toldOf = new HashMap<>();
    private final Set<InstanceId> joined = new HashSet<>();
    private long nextSequence = 1;

    DemoProgress(OrchestratorApi api, Narrator narrator) {
        this.api = api;
        this.narrator = narrator;
    }

    /** Whether there is a primary, and all standbys have joined it. Only joined ones are candidates. */
    boolean tellWhetherDone() {
        var page = api.events(nextSequence);
        nextSequence = page.next();
        page.events().stream().flatMap(body -> EventBody.read(body).stream()).forEach(this::tell);
        var rows = api.cluster().rows();
        rows.forEach(this::tell);
        return !rows.isEmpty() && joined.size() == rows.size() - 1 && RunningCluster.isHealthy(rows);
    }

    private void tell(ClusterEvent event) {
        narrator.progress(EventSentences.sentence(event));
        if (event instanceof InstanceJoined join) {
            joined.add(join.instance());
        }
    }

    private void tell(RowBody row) {
        var progress = progressOf(row);
        if (!progress.isEmpty() && !progress.equals(toldOf.put(row.instance(), progress))) {
            narrator.progress("%s: %s".formatted(row.instance(), progress));
        }
    }

    /** The instance's running task, if any. */
    private static String progressOf(RowBody row) {
        var note = row.note().orElse("");
        if (row.state().equals("connecting")) {
            // The note begins with "not attached", which is expected here.
            var step = note.indexOf("; ");
            return step < 0 ? "" : note.substring(step + 2);
        }
        return note;
    }
}
