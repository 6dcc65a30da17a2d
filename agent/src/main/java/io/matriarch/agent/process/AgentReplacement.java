package io.matriarch.agent.process;

import io.matriarch.agent.postgres.PostgresServer.Home;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.rest.RestHandover;
import io.matriarch.agent.server.DriverWarmup;
import io.matriarch.agent.system.Waiting;
import io.matriarch.agent.watchdog.WatchdogLink;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.member.AgentConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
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
    private static final Duration PORT_RELEASE = Duration.ofMillis(200);
    private static final Duration POLL = Duration.ofMillis(10);

    /** etcd never grants this id, so a keepalive for it renews nothing. */
    private static final LeaseHandle NO_LEASE = new LeaseHandle(0, Epoch.NONE);

    private AgentReplacement() {}

    /** Loads the code that checks the server and renews a lease, and connects to etcd. Changes nothing on the host or in etcd. */
    static void prepare(AgentConfig config, Home home, LeaderLease lease, Waiting waiting) {
        DriverWarmup.run(home, ServerSettings.of(config), waiting.ticker());
        AgentWarmup.run(config, true);
        AgentWarmup.run(config, false);
        var answered = waiting.until(
                waiting.deadline(ETCD_TIMEOUT),
                ETCD_RETRY,
                () -> lease.readPublished(List.of("leader"), ETCD_CALL).isPresent());
        if (!answered) {
            LOG.warn("etcd has not answered for {} s; replacing the agent all the same", ETCD_TIMEOUT.toSeconds());
            return;
        }
        warmUp(lease);
    }

    /** Connects to etcd, logs in and loads the code of a renewal, without renewing anything. */
    static void warmUp(LeaderLease lease) {
        lease.renew(NO_LEASE, ETCD_CALL);
    }

    /**
     * Returns when {@code old} has released the instance's files. PostgreSQL and the watchdog process keep running, and health checks are
     * answered as before.
     */
    static void end(ProcessHandle old, AgentConfig config, Waiting waiting) throws IOException {
        var directory = AgentFiles.directory(Path.of(config.baseDirectory()), config.instance());
        if (!AgentFiles.isHeldBy(directory, old.pid())) {
            return;
        }
        var watchdog = AgentFiles.watchdogSocket(directory);
        var rest = RestHandover.prepare(
                config,
                () -> WatchdogLink.deadlineAt(
                        watchdog,
                        waiting.ticker().nanos() + config.lease().ttl().toNanos()),
                waiting.ticker());
        BooleanSupplier hasEnded = () -> {
            rest.tryToBind();
            return AgentFiles.isFree(directory);
        };
        LOG.info("replacing the agent with process {}", old.pid());
        old.destroy();
        if (!waiting.until(waiting.deadline(AFTER_SIGTERM), POLL, hasEnded)) {
            old.destroyForcibly();
            waiting.until(waiting.deadline(AFTER_SIGKILL), POLL, hasEnded);
        }
        // A killed process may release its lock before its port.
        waiting.until(waiting.deadline(PORT_RELEASE), POLL, rest::tryToBind);
    }
}
