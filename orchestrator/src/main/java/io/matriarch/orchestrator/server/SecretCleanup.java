package io.matriarch.orchestrator.server;

import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.secret.UnusedSecrets;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.audit.ReplayIndex;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the secrets of clusters that were removed with their data. It finds them in the journal, so any orchestrator
 * can do it, also after a crash. It also sweeps {@link UnusedSecrets}.
 */
final class SecretCleanup implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SecretCleanup.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Five minutes, which is longer than any request. */
    private static final int POLLS_BETWEEN_SWEEPS = 10;

    private final UnusedSecrets unused;
    private final ClusterGateway clusters;

    /** May answer from a cache, so it only says whether there is work. */
    private final ClusterGateway changed;

    private final EventLog log;
    private final SecretStore secrets;
    private final Pause pause;
    private final Thread thread;

    /** The last sequence number that was checked, for each removed cluster. */
    private final Map<ClusterName, Long> checkedUpTo = new TreeMap<>();

    private SecretCleanup(
            ClusterGateway clusters, ClusterGateway changed, EventLog log, SecretStore secrets, Pause pause) {
        this.clusters = clusters;
        this.changed = changed;
        this.log = log;
        this.secrets = secrets;
        this.pause = pause;
        this.unused = new UnusedSecrets(secrets);
        this.thread = Thread.ofVirtual().name("forgetting").unstarted(this::run);
    }

    static SecretCleanup begin(
            ClusterGateway clusters, ClusterGateway changed, EventLog log, SecretStore secrets, Pause pause) {
        var cleanup = new SecretCleanup(clusters, changed, log, secrets, pause);
        cleanup.thread.start();
        return cleanup;
    }

    private void run() {
        try {
            for (var polls = 1L; ; polls++) {
                pause.pause(POLL_INTERVAL);
                poll(polls % POLLS_BETWEEN_SWEEPS == 0);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void poll(boolean sweep) throws InterruptedException {
        try {
            var states = new TreeMap<ClusterName, ClusterState>();
            for (var asked : answer((sweep ? clusters : changed).each()).entrySet()) {
                answer(asked.getValue())
                        .ifPresentOrElse(
                                view -> states.put(asked.getKey(), view.state()), () -> cleanUp(asked.getKey()));
            }
            if (sweep) {
                unused.sweep(cluster -> states.computeIfAbsent(
                        cluster,
                        _ -> new ReplayIndex(log).at(cluster, Long.MAX_VALUE).state()));
            }
        } catch (ExecutionException | TimeoutException | RuntimeException later) {
            LOG.debug("secret cleanup of removed clusters is incomplete", later);
        }
    }

    private void cleanUp(ClusterName cluster) {
        if (log.read(cluster, checkedUpTo.getOrDefault(cluster, 0L) + 1, 1).isEmpty()) {
            return;
        }
        var last = new ReplayIndex(log).at(cluster, Long.MAX_VALUE);
        if (last.state().wasRemovedWithData()) {
            secrets.forget(cluster, last.sequence());
            LOG.info("deleted the secrets of {}, which was removed with its data", cluster);
        }
        checkedUpTo.put(cluster, last.sequence());
    }

    private static <T> T answer(CompletionStage<T> asked)
            throws InterruptedException, ExecutionException, TimeoutException {
        return asked.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
