package io.matriarch.agent.sidecar;

import io.matriarch.agent.sidecar.internal.failover.Succession;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.util.Optional;

/**
 * The part of the agent's state that the sidecars depend on.
 *
 * @param leader the primary that accepts writes, or the last one during a change; empty before the first
 * @param betweenLeaders whether the primary has stopped or is stopping, and no successor accepts writes yet
 * @param serverAway whether the local server has stopped or is starting, and may be back in a moment; empty if unknown
 * @param retired whether the instance is to stay stopped, so that no sidecar runs
 * @param otherSite the pooler to which a standby leader passes the primary's clients
 * @param succession present until the next primary is known to accept writes
 */
public record Situation(
        AgentConfig config,
        Optional<InstanceId> leader,
        boolean betweenLeaders,
        Optional<Boolean> serverAway,
        boolean retired,
        Optional<UpstreamSpec> otherSite,
        Optional<Succession> succession) {

    /** Without a successor. */
    public Situation(
            AgentConfig config,
            Optional<InstanceId> leader,
            boolean betweenLeaders,
            Optional<Boolean> serverAway,
            boolean retired,
            Optional<UpstreamSpec> otherSite) {
        this(config, leader, betweenLeaders, serverAway, retired, otherSite, Optional.empty());
    }

    /** Takes an unknown primary, and an unknown state of the server, from {@code before}. */
    public Situation orAsBefore(Situation before) {
        return new Situation(
                config,
                leader.or(before::leader),
                betweenLeaders,
                serverAway.or(before::serverAway),
                retired,
                leader.isPresent() ? otherSite : otherSite.or(before::otherSite),
                succession);
    }
}
