package io.matriarch.orchestrator.ssh;

import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.orchestrator.node.NodeProfile;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fences a host over its own SSH connection, without the agent's help. */
record SshFence(SshSettings settings, AgentInstallation installation, SshRoutes routes) {

    private static final Logger LOG = LoggerFactory.getLogger(SshFence.class);

    /** The script itself times out after about 5 s for the agent and 2 s for PostgreSQL. */
    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    FenceOutcome fence(NodeProfile profile) {
        SshSession session;
        try {
            var timeout = profile.fenceTimeout(settings.connectTimeout());
            session = routes.connect(profile, timeout);
        } catch (SshFailure noWay) {
            return new FenceOutcome.Unreachable(noWay.why());
        }
        try (session) {
            var home = AgentHost.home(installation, profile.instance());
            var answer = session.run(RemoteScript.FENCE, TIMEOUT, List.of(home));
            if (answer.succeeded() && answer.has("fenced")) {
                return new FenceOutcome.Fenced();
            }
            // Without an exit status the connection broke before the end, or the shell was killed.
            return answer.exitStatus().isPresent()
                    ? new FenceOutcome.Failed(answer.error())
                    : new FenceOutcome.TimedOut();
        } catch (SshFailure unknown) {
            LOG.warn("fencing {} timed out, outcome unknown: {}", profile.instance(), unknown.why());
            return new FenceOutcome.TimedOut();
        }
    }
}
