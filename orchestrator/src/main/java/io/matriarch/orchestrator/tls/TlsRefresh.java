package io.matriarch.orchestrator.tls;

import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.TlsReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices, with each report of one link, when its agent needs another TLS configuration: a member has confirmed a step, or the certificate is
 * due. The secret store is used on a thread of its own, so a slow or unreachable database holds up no assignment and ends no link.
 */
public final class TlsRefresh {

    private static final Logger LOG = LoggerFactory.getLogger(TlsRefresh.class);
    private static final Duration RETRY = Duration.ofSeconds(10);

    /** @param loaded absent while PostgreSQL does not answer */
    private record Facts(Optional<TlsReport> loaded, long revision) {}

    private final InstanceCertificates certificates;
    private final Executor threads;
    private final Runnable reconfigure;

    private Optional<Facts> handled = Optional.empty();
    private Optional<Instant> failedAt = Optional.empty();
    private boolean running;

    /** @param reconfigure sends the agent its configuration */
    public TlsRefresh(InstanceCertificates certificates, Executor threads, Runnable reconfigure) {
        this.certificates = certificates;
        this.threads = threads;
        this.reconfigure = reconfigure;
    }

    /** Returns at once. */
    public synchronized void reported(NodeProfile profile, AgentReport report) {
        var instance = profile.instance();
        var facts = new Facts(
                report.postgres().parameters().map(running -> running.tls().orElse(TlsReport.NONE)),
                certificates.revision(instance.cluster()));
        var isPausing = failedAt.filter(
                        at -> Duration.between(at, certificates.now()).abs().compareTo(RETRY) < 0)
                .isPresent();
        if (!running && !isPausing && (!handled.equals(Optional.of(facts)) || certificates.isDue(instance))) {
            running = true;
            threads.execute(() -> refresh(profile, facts));
        }
    }

    private void refresh(NodeProfile profile, Facts facts) {
        try {
            if (certificates.refresh(profile, facts.loaded())) {
                reconfigure.run();
            }
            ended(Optional.of(facts));
        } catch (RuntimeException failed) {
            LOG.warn("cannot update the TLS configuration of {}: {}", profile.instance(), failed.toString());
            ended(Optional.empty());
        }
    }

    private synchronized void ended(Optional<Facts> done) {
        running = false;
        handled = done;
        failedAt = done.isPresent() ? Optional.empty() : Optional.of(certificates.now());
    }
}
