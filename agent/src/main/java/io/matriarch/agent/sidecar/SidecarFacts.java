package io.matriarch.agent.sidecar;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.UpstreamSpec;
import java.util.Optional;

/**
 * The part of the agent's state that the sidecars depend on.
 *
 * @param leader the primary that accepts writes, or the last one during a change; empty before the first
 * @param betweenPrimaries whether the primary has stopped or is stopping, and no successor accepts writes yet
 * @param serverAway whether the local server has stopped or is starting, and may be back in a moment; empty if unknown
 * @param retired whether the instance is to stay stopped, so that no sidecar runs
 * @param otherSite the pooler to which a standby leader passes the primary's clients
 * @param succession present until the next primary is known to accept writes
 */
public record SidecarFacts(
        AgentConfig config,
        Optional<InstanceId> leader,
        boolean betweenPrimaries,
        Optional<Boolean> serverAway,
        boolean retired,
        Optional<UpstreamSpec> otherSite,
        Optional<PrimaryChange> succession) {

    /** Without a successor. */
    public SidecarFacts(
            AgentConfig config,
            Optional<InstanceId> leader,
            boolean betweenPrimaries,
            Optional<Boolean> serverAway,
            boolean retired,
            Optional<UpstreamSpec> otherSite) {
        this(config, leader, betweenPrimaries, serverAway, retired, otherSite, Optional.empty());
    }

    /** Takes an unknown primary, and an unknown state of the server, from {@code before}. */
    public SidecarFacts orAsBefore(SidecarFacts before) {
        return new SidecarFacts(
                config,
                leader.or(before::leader),
                betweenPrimaries,
                serverAway.or(before::serverAway),
                retired,
                leader.isPresent() ? otherSite : otherSite.or(before::otherSite),
                succession);
    }
}
