package io.matriarch.agent;

import io.matriarch.agent.postgres.Waiting;
import io.matriarch.lease.LeaderLease;
import io.matriarch.protocol.agent.AgentConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the running agent of an instance so that this process can continue in its place. A primary's lease is not renewed between the two,
 * and a new JVM on a busy host needs longer than the lease lasts. So the slow part of the start happens first.
 */
final class AgentReplacement {

    private static final Logger LOG = LoggerFactory.getLogger(AgentReplacement.class);

    private static final Duration ETCD_CALL = Duration.ofSeconds(5);
    private static final Duration ETCD_RETRY = Duration.ofMillis(500);
    private static final Duration ETCD_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration AFTER_SIGTERM = Duration.ofSeconds(1);
    private static final Duration AFTER_SIGKILL = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(10);

    private AgentReplacement() {}

    /** Loads the code that renews a lease and connects to etcd. Changes nothing on the host or in etcd. */
    static void prepare(AgentConfig config, LeaderLease lease, Waiting waiting) {
        Rehearsal.of(config, true);
        Rehearsal.of(config, false);
        var answered = waiting.until(
                waiting.deadline(ETCD_TIMEOUT),
                ETCD_RETRY,
                () -> lease.shown(List.of("leader"), ETCD_CALL).isPresent());
        if (!answered) {
            LOG.warn("etcd has not answered for {} s; replacing the agent all the same", ETCD_TIMEOUT.toSeconds());
        }
    }

    /**
     * Returns when {@code old} has released the instance's files. PostgreSQL and the watchdog process keep running.
     *
     * @param directory the agent's directory
     */
    static void end(ProcessHandle old, Path directory, Waiting waiting) {
        if (!AgentFiles.isHeldBy(directory, old.pid())) {
            return;
        }
        LOG.info("replacing the agent with process {}", old.pid());
        old.destroy();
        if (!waiting.until(waiting.deadline(AFTER_SIGTERM), POLL, () -> AgentFiles.isFree(directory))) {
            old.destroyForcibly();
            waiting.until(waiting.deadline(AFTER_SIGKILL), POLL, () -> AgentFiles.isFree(directory));
        }
    }
}
