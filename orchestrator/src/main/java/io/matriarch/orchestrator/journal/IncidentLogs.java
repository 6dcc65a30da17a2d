package io.matriarch.orchestrator.journal;

import io.matriarch.orchestrator.explain.IncidentLog;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.protocol.id.ClusterName;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Caches the incident logs of recently queried clusters, so that a query reads only new events. */
public final class IncidentLogs {

    private static final int KEPT = 64;

    private final AsyncJournal journal;
    private final LinkedHashMap<ClusterName, IncidentLog> logs = new LinkedHashMap<>();

    public IncidentLogs(AsyncJournal journal) {
        this.journal = journal;
    }

    /** Fails with a {@link io.matriarch.orchestrator.route.Rejection} unless the cluster has, or had, events. */
    public <T> CompletionStage<T> ask(ClusterName cluster, Function<IncidentLog, T> question) {
        return journal.async(() -> answer(cluster, question));
    }

    private <T> T answer(ClusterName cluster, Function<IncidentLog, T> question) {
        var log = logOf(cluster);
        synchronized (log) {
            journal.entries(cluster, log.sequence() + 1).forEachRemaining(log::add);
            if (log.sequence() == 0) {
                throw AsyncJournal.noSuchCluster(cluster);
            }
            return question.apply(log);
        }
    }

    private synchronized IncidentLog logOf(ClusterName cluster) {
        var log = logs.getOrDefault(cluster, new IncidentLog(cluster));
        logs.putLast(cluster, log);
        if (logs.size() > KEPT) {
            logs.pollFirstEntry();
        }
        return log;
    }
}
