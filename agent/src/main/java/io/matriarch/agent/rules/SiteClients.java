package io.matriarch.agent.rules;

import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.state.SitePair;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** What the leader of a standby site does with the clients of its primary service: it passes them on, or holds them during a switch. */
public record SiteClients(AgentState state) {

    /** PgBouncer's {@code query_wait_timeout}. */
    private static final Duration LONGEST_HOLD = Duration.ofMinutes(2);

    /** The pooler of the other site that leads to its primary. */
    public Optional<UpstreamSpec> target() {
        return role().filter(role -> role != SiteRole.FENCED && forwards())
                .flatMap(_ -> state.probe().site().clientTarget())
                .flatMap(primary -> primary.poolerPort().map(port -> new UpstreamSpec(primary.address(), port + 1)));
    }

    public boolean areHeld() {
        return (isStopping() || role().equals(Optional.of(SiteRole.DEMOTED)))
                && forwards()
                && state.probe().site().primary().isEmpty();
    }

    /** Whether HAProxy is to send new clients here. */
    boolean areAccepted(long nowNanos) {
        return target().isPresent()
                || (areHeld()
                        && (state.server().mayWrite()
                                || nowNanos - state.server().sinceNanos() < LONGEST_HOLD.toNanos()));
    }

    /** Two sites on one network may declare the same address, and then only the writable one has it. */
    public boolean needsVirtualIp(NodeAddress own) {
        if (target().isEmpty() && !areHeld()) {
            return false;
        }
        var known = Stream.concat(
                        state.probe().site().primary().stream(),
                        state.probe().site().servers())
                .toList();
        return !known.isEmpty()
                && known.stream().noneMatch(server -> server.virtualIp().equals(Optional.of(own)));
    }

    public boolean awaitsPrimary() {
        return isStopping()
                || (role().isPresent() && state.probe().site().servers().noneMatch(PeerServer::primary));
    }

    /** Whether a new agent has yet to find out where they go. */
    public boolean areUndecided() {
        return role().isPresent() && target().isEmpty() && !state.probe().site().isKnown(state.config());
    }

    private boolean isStopping() {
        return state.persisted().assignment().orElse(null) instanceof Assignment.Follow follow
                && follow.leader().equals(SitePair.LINK);
    }

    /** Empty unless this is the standby leader of a pair. */
    private Optional<SiteRole> role() {
        return state.persisted().assignment().orElse(null) instanceof Assignment.Lead lead
                        && lead.upstream().isPresent()
                        && SitePair.isIn(state.config().settings())
                ? Optional.of(SiteLink.record(state.persisted(), state.config()).role())
                : Optional.empty();
    }

    private boolean forwards() {
        return state.config().settings().value(NamedSetting.SITE_FORWARD).orElseThrow();
    }
}
