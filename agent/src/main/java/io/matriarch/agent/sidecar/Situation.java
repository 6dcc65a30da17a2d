package io.matriarch.agent.sidecar;

import io.matriarch.agent.sidecar.internal.failover.Succession;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.util.Optional;

/**
 * What an agent knows that matters to the programs around PostgreSQL.
 *
 * @param leader who leads and accepts writes; whoever did last, while that is open; empty before there was one
 * @param betweenLeaders whether the leader has stopped or is about to, and nobody has taken its place yet
 * @param serverAway whether the server here has ended, or starts, and may be back in a moment; empty when that cannot be told
 * @param retired whether the instance is to rest: nothing runs around it then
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

    /** What nobody knows now is still as it was: who leads, and whether the server is away. */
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
