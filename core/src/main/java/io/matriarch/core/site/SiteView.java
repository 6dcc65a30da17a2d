package io.matriarch.core.site;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.failover.LeaderCondition;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Streaming;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteReport;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.SitePair;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** One cluster of a pair, and the other as the reachable agents see it. */
record SiteView(DecisionContext context) {

    /** A primary sends a heartbeat write every second. Less than the 10 s for which the command line repeats a forced promotion. */
    private static final Duration SENDER_SILENCE = Duration.ofSeconds(5);

    ClusterState state() {
        return context.state();
    }

    Instant now() {
        return context.now();
    }

    SiteRecord record() {
        return SiteRecord.of(state().settings());
    }

    Optional<SitePair> pair() {
        return SitePair.of(state().settings());
    }

    /** For messages. */
    String peer() {
        return pair().map(SitePair::peer)
                .filter(name -> !name.equals(state().name()))
                .map(ClusterName::value)
                .orElse("the other site");
    }

    InstanceId leader() {
        return state().leader().orElseThrow().instance();
    }

    Optional<AgentReport> report(InstanceId id) {
        return context.observed().node(id).currentReport();
    }

    Optional<PostgresReport> server(InstanceId id) {
        return report(id).map(AgentReport::postgres);
    }

    Stream<SiteReport> reports() {
        return state().instances().keySet().stream().flatMap(id -> report(id).flatMap(AgentReport::site).stream());
    }

    /** With one entry for each agent that reaches a server. */
    Stream<PeerServer> peerServers() {
        return reports().flatMap(report -> report.servers().stream());
    }

    Optional<PeerServer> peerPrimary() {
        return peerServers().filter(PeerServer::primary).max(Comparator.comparing(PeerServer::timeline));
    }

    /** Within a generation, a site's role only moves on towards standby. */
    Optional<SiteRecord> peerRecord() {
        return peerServers()
                .flatMap(server -> server.record().stream())
                .max(Comparator.comparingLong(SiteRecord::generation)
                        .thenComparing(record -> record.role() == SiteRole.STANDBY));
    }

    /** The record by which the other site is writable instead of this one. */
    Optional<SiteRecord> superseding() {
        return reports()
                .flatMap(report -> report.writable().stream())
                .filter(theirs -> theirs.supersedes(record().generation()))
                .max(Comparator.comparingLong(SiteRecord::generation));
    }

    long nextGeneration() {
        return 1
                + Stream.of(Optional.of(record()), peerRecord(), superseding())
                        .flatMap(Optional::stream)
                        .mapToLong(SiteRecord::generation)
                        .max()
                        .orElseThrow();
    }

    /** Of the journal and of every server that was seen, at either site. */
    Timeline highestTimeline() {
        return Stream.of(
                        state().leader().map(Leadership::timeline).stream(),
                        state().spentTimeline().stream(),
                        state().instances().keySet().stream()
                                .flatMap(id -> server(id).flatMap(PostgresReport::timeline).stream()),
                        Stream.concat(peerServers(), lastPrimaries()).map(PeerServer::timeline))
                .flatMap(all -> all)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    Stream<PeerServer> lastPrimaries() {
        return reports().flatMap(report -> report.lastPrimary().stream());
    }

    /** Whether the leader is healthy in the current epoch, and etcd could give it the next. */
    boolean isSteady() {
        return state().change().isEmpty()
                && state().suspicion().isEmpty()
                && !(context.observed().key() instanceof LeaderKey.Unknown)
                && report(leader())
                        .filter(report -> LeaderCondition.serves(state(), report)
                                && report.heldEpoch().equals(Optional.of(state().epoch())))
                        .isPresent();
    }

    /** Whether the standby leader streams on the timeline of the other site's primary. */
    boolean follows() {
        return server(leader())
                .filter(server -> server.upstream()
                        .filter(PostgresReport.Upstream::streaming)
                        .isPresent())
                .flatMap(PostgresReport::timeline)
                .filter(own -> peerPrimary()
                        .filter(primary -> !primary.timeline().equals(own))
                        .isEmpty())
                .isPresent();
    }

    /** A server of the other site that sends WAL but answers no query: a primary without a free connection, say. */
    Optional<NodeAddress> unansweringSender() {
        return server(leader())
                .flatMap(PostgresReport::upstream)
                .filter(upstream -> upstream.streaming()
                        && upstream.silence()
                                .filter(silence -> silence.compareTo(SENDER_SILENCE) < 0)
                                .isPresent())
                .flatMap(PostgresReport.Upstream::address)
                .filter(sender -> pair().filter(pair -> pair.hosts().contains(sender) || isUpstream(sender))
                                .isPresent()
                        && peerServers().map(PeerServer::address).noneMatch(sender::equals));
    }

    private boolean isUpstream(NodeAddress address) {
        return state().upstream()
                .filter(upstream -> upstream.address().equals(address))
                .isPresent();
    }

    /** The other site in the primary's {@code pg_stat_replication}. */
    Optional<PostgresReport.StandbyLink> link() {
        return server(leader()).stream()
                .flatMap(server -> server.standbys().stream())
                .filter(link -> StandbyName.isOf(SitePair.LINK, link.applicationName())
                        && link.state().equals("streaming"))
                .findFirst();
    }

    /** The standbys that a failover could promote. */
    List<InstanceId> candidates() {
        return state().instances().values().stream()
                .filter(member -> !state().isLedBy(member.id())
                        && member.spec().mayBePromoted()
                        && member.membership() == Membership.JOINED
                        && member.task().isEmpty())
                .map(InstanceState::id)
                .toList();
    }

    boolean streams(InstanceId id) {
        return Streaming.isConfirmed(state(), context.observed(), id);
    }

    boolean hasReceived(InstanceId id, SiteToken token) {
        return hasReached(id, token, PostgresReport::position);
    }

    boolean hasReplayed(InstanceId id, SiteToken token) {
        return hasReached(id, token, PostgresReport::replayed);
    }

    private boolean hasReached(InstanceId id, SiteToken token, Function<PostgresReport, Optional<Lsn>> position) {
        return server(id)
                .filter(server -> server.system().equals(Optional.of(token.system()))
                        && server.timeline().equals(Optional.of(token.timeline())))
                .flatMap(position)
                .filter(reached -> reached.isAtLeast(token.end()))
                .isPresent();
    }

    Stream<InstanceId> promotable() {
        return state().instances().values().stream()
                .filter(member ->
                        new HostEligibility(state(), member).asCandidate().mayBePromoted()
                                && member.task().isEmpty())
                .map(InstanceState::id)
                .filter(id -> report(id).filter(SiteView::couldLead).isPresent()
                        && context.observed().node(id).isRunningStandby());
    }

    /** The age of the last replayed commit says nothing here: it grows on every member once the other site has stopped writing. */
    private static boolean couldLead(AgentReport report) {
        return !report.cannotBePromoted()
                || report.ailment().equals(Optional.of(AgentReport.HealthCondition.FAR_BEHIND));
    }

    /** The leader, unless a former one has come back on a later timeline or with more WAL. */
    InstanceId furthest() {
        var byPosition = Comparator.comparingInt(this::timelineOf)
                .thenComparing(
                        id -> server(id).flatMap(PostgresReport::position).orElse(Lsn.ZERO));
        return promotable()
                .filter(id -> !streams(id)
                        && hasOwnData(id)
                        && context.observed().node(id).storage().damage().isEmpty()
                        && byPosition.compare(id, leader()) > 0)
                .max(byPosition)
                .orElseGet(this::leader);
    }

    /** A member on an earlier timeline lacks the later one's commits, however much WAL it has. */
    List<InstanceId> promotableOnLatestTimeline() {
        var members = promotable().filter(this::hasOwnData).toList();
        var latest = members.stream().mapToInt(this::timelineOf).max().orElse(0);
        return members.stream().filter(id -> timelineOf(id) == latest).toList();
    }

    private boolean hasOwnData(InstanceId id) {
        return server(id)
                .filter(server -> server.system().equals(state().system()))
                .isPresent();
    }

    private int timelineOf(InstanceId id) {
        return server(id).flatMap(PostgresReport::timeline).map(Timeline::value).orElse(0);
    }
}
