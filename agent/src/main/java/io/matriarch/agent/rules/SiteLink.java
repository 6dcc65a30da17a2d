package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Fit;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.Input;
import io.matriarch.agent.state.PersistedState;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteReport;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.state.SitePair;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What this agent knows of the other site, and what that means for its server (docs/sites.md).
 *
 * @param hosts by address
 * @param primary the last answer of the server to stream from; it stays while that site has no primary
 * @param clientTarget the server whose pooler gets this site's clients. Unlike {@code primary} it stays while that
 *     server restarts in a switch, because each redirection of a pooler can fail queries.
 * @param writable the newest record with which that site was seen to be writable
 */
record SiteLink(
        SortedMap<String, Host> hosts,
        Optional<PeerServer> primary,
        Optional<PeerServer> clientTarget,
        Optional<SiteRecord> writable) {

    static final SiteLink NONE = new SiteLink(new TreeMap<>(), Optional.empty(), Optional.empty(), Optional.empty());

    /** The first logins after a boot can fail for reasons of this host. */
    private static final int ATTEMPTS = 3;

    /** In place of a number of attempts: the next result may be from before a stall of this agent. */
    private static final int OUTDATED = -1;

    /**
     * @param attempts up to {@link #ATTEMPTS}, which an answer reaches at once
     * @param silentSinceNanos empty while it answers
     */
    record Host(Optional<PeerServer> server, String problem, int attempts, Optional<Long> silentSinceNanos) {}

    static void observed(StepContext step, Input.PeerSeen observed) {
        var pair = SitePair.of(step.config.settings())
                .filter(found -> found.hosts().contains(observed.address()));
        if (pair.isEmpty()) {
            return;
        }
        var link = step.probe.site();
        var server = observed.server()
                .filter(found -> system(step).map(found.system()::equals).orElse(true));
        var before = link.attempts(observed.address());
        var attempts = before == OUTDATED
                ? ATTEMPTS - 1
                : observed.server().isPresent() ? ATTEMPTS : Math.min(ATTEMPTS, before + 1);
        var silentSince = Optional.ofNullable(link.hosts.get(observed.address().value()))
                .flatMap(Host::silentSinceNanos)
                .or(() -> Optional.of(step.now))
                .filter(_ -> server.isEmpty());
        var hosts = new TreeMap<>(link.hosts);
        hosts.put(
                observed.address().value(),
                new Host(
                        server,
                        observed.server()
                                .map(other -> "it has the system identifier " + other.system())
                                .orElse(observed.problem()),
                        attempts,
                        silentSince));
        var primary = server.filter(found -> found.primary() ? link.isReplacedBy(found) : link.mayRelayLastWal(found))
                .or(link::primary)
                .or(() -> server.filter(found -> hasLastWal(found, record(step.persisted, step.config))))
                .filter(_ -> !isWritableSite(step));
        var kept = link.clientTarget.filter(last ->
                !isLost(step, Optional.ofNullable(hosts.get(last.address().value()))));
        var clientTarget = primary.map(found -> found.primary() ? found : kept.orElse(found));
        var writable = Stream.concat(
                        link.writable.stream(),
                        server.flatMap(PeerServer::record).filter(record -> record.supersedes(0)).stream())
                .max(Comparator.comparingLong(SiteRecord::generation));
        PrimaryProbe.siteChanged(step, new SiteLink(hosts, primary, clientTarget, writable));
        if (StandbyLeading.isAssigned(step)
                && !primary.map(PeerServer::address).equals(link.primary.map(PeerServer::address))) {
            RejoinProgress.reset(step);
            ServerTasks.abandonTimelineCheck(step);
        }
    }

    /** Whether that host has left its site, or has been silent for longer than a shutdown takes. */
    private static boolean isLost(StepContext step, Optional<Host> host) {
        return host.isEmpty()
                || host.get()
                        .silentSinceNanos()
                        .filter(since ->
                                step.now - since > step.timings().demotion().toNanos())
                        .isPresent();
    }

    /** What was seen of hosts that are no longer the other site is forgotten. */
    static void configured(StepContext step, AgentConfig next) {
        if (!SitePair.of(next.settings())
                .map(SitePair::hosts)
                .equals(SitePair.of(step.config.settings()).map(SitePair::hosts))) {
            PrimaryProbe.siteChanged(
                    step,
                    SitePair.isIn(next.settings())
                            ? new SiteLink(
                                    NONE.hosts,
                                    step.probe.site().primary,
                                    step.probe.site().clientTarget,
                                    Optional.empty())
                            : NONE);
        }
    }

    private static Optional<SystemIdentifier> system(StepContext step) {
        return step.persisted
                .assignment()
                .flatMap(goal -> switch (goal) {
                    case Assignment.Lead lead -> lead.system();
                    case Assignment.Follow follow -> follow.system();
                    case Assignment.Detach _, Assignment.Rest _ -> Optional.empty();
                })
                .or(() -> step.server.data().map(DataDirectory.Present::system));
    }

    /** A standby leader passes its clients on until it is promoted. */
    private static boolean isWritableSite(StepContext step) {
        return step.isToLead()
                ? step.server.lastPoll().isWritable()
                : step.config.settings().databaseSettings().upstream().isEmpty();
    }

    /** A replaced primary answers for a while, and following it would rewind this site. Only a restore goes back to a lower timeline. */
    private boolean isReplacedBy(PeerServer next) {
        return primary.map(last -> next.timeline().compareTo(last.timeline()) >= 0
                        || next.address().equals(last.address())
                        || servers()
                                .anyMatch(now -> now.address().equals(last.address())
                                        && !now.primary()
                                        && now.timeline().equals(next.timeline())))
                .orElse(true);
    }

    /** A demoted site has no primary. If its last one is lost, the rest of its WAL has to come from another of its members. */
    private boolean mayRelayLastWal(PeerServer next) {
        return next.record().filter(record -> record.role() == SiteRole.DEMOTED).isPresent()
                && primary.filter(last -> next.timeline().compareTo(last.timeline()) >= 0
                                && attempts(last.address()) == ATTEMPTS
                                && servers().noneMatch(now -> now.address().equals(last.address())))
                        .isPresent();
    }

    /** An agent that has started since the other site was demoted knows no primary of it, and may still lack the end of its WAL. */
    private static boolean hasLastWal(PeerServer server, SiteRecord own) {
        return server.record()
                .flatMap(SiteRecord::token)
                .filter(token -> own.role() == SiteRole.STANDBY
                        && token.generation() > own.generation()
                        && token.timeline().equals(server.timeline())
                        && server.position().isAtLeast(token.end()))
                .isPresent();
    }

    private int attempts(NodeAddress address) {
        return Optional.ofNullable(hosts.get(address.value()))
                .map(Host::attempts)
                .orElse(0);
    }

    Stream<PeerServer> servers() {
        return hosts.values().stream().flatMap(host -> host.server.stream());
    }

    /** Whether every host of the other site has answered, or has failed all its attempts. */
    boolean isKnown(AgentConfig config) {
        return SitePair.of(config.settings()).stream()
                .flatMap(pair -> pair.hosts().stream())
                .allMatch(host -> attempts(host) == ATTEMPTS);
    }

    /**
     * An assignment can arrive before the configuration of the same record. Agents that decide send no configuration, and go by etcd, which
     * may not know yet that the site has become the standby.
     */
    static SiteRecord record(PersistedState persisted, AgentConfig config) {
        var configured = SiteRecord.of(config.settings());
        return persisted
                .assignment()
                .flatMap(goal -> goal instanceof Assignment.Lead lead ? lead.site() : Optional.empty())
                .filter(assigned -> !(assigned.role() == SiteRole.DEMOTED
                        && configured.role() == SiteRole.STANDBY
                        && configured.generation() >= assigned.generation()))
                .orElse(configured);
    }

    static boolean isSuperseded(StepContext step) {
        var theirs = step.probe.site().writable;
        return theirs.isPresent()
                && theirs.get().supersedes(record(step.persisted, step.config).generation());
    }

    /**
     * A site that returns gets a new epoch while its servers are down. If its standby leader stays away, only a running
     * standby can take over.
     */
    static boolean startsWithoutLeader(StepContext step) {
        var settings = step.config.settings();
        return SitePair.isIn(settings) && settings.databaseSettings().upstream().isPresent() && step.mayTry();
    }

    /** The other site may be promoted while this primary is frozen. */
    static void askAgain(StepContext step) {
        var link = step.probe.site();
        var hosts = new TreeMap<>(link.hosts);
        hosts.replaceAll((_, host) -> new Host(host.server, host.problem, OUTDATED, host.silentSinceNanos));
        PrimaryProbe.siteChanged(step, new SiteLink(hosts, link.primary, link.clientTarget, link.writable));
    }

    static boolean allowsThaw(StepContext step) {
        return !isSuperseded(step) && step.probe.site().isKnown(step.config);
    }

    /** Why no server may be promoted or started as primary here. */
    static Optional<String> objection(StepContext step) {
        if (isSuperseded(step)) {
            return Optional.of("the other site has been promoted");
        }
        return !step.server.mayWrite() && !step.probe.site().isKnown(step.config)
                ? Optional.of("asking the other site whether it has been promoted")
                : Optional.empty();
    }

    /** Where the standby leader streams from; empty while that is open. Until the first switch, {@code pg_upstream} is the fallback. */
    static Optional<Upstream> upstream(StepContext step, UpstreamSpec declared) {
        var link = step.probe.site();
        return link.primary
                .flatMap(found ->
                        SitePair.of(step.config.settings()).map(pair -> new UpstreamSpec(found.address(), pair.port())))
                .or(() -> Optional.of(declared)
                        .filter(_ -> link.isKnown(step.config)
                                && record(step.persisted, step.config).generation() == 0))
                .map(StandbyLeading::server);
    }

    static Optional<SiteReport> report(StepContext step) {
        var link = step.probe.site();
        return !SitePair.isIn(step.config.settings())
                ? Optional.empty()
                : Optional.of(new SiteReport(
                        SiteRecord.of(step.config.settings()),
                        link.servers().toList(),
                        link.hosts.entrySet().stream()
                                .filter(host ->
                                        host.getValue().server.isEmpty() && host.getValue().attempts == ATTEMPTS)
                                .map(host -> "%s: %s".formatted(host.getKey(), host.getValue().problem))
                                .toList(),
                        link.primary,
                        link.writable,
                        isRebuilding(step)));
    }

    private static boolean isRebuilding(StepContext step) {
        var repair = step.rejoin;
        var fit = repair.compatibility().orElse(null);
        var isStarting = !step.server.isUp()
                || step.work.isStarting()
                || step.server.lastPoll().state() == PostgresReport.ServerState.STARTING;
        return StandbyLeading.isAssigned(step)
                && !record(step.persisted, step.config).role().keepsWal()
                && step.hasCome(step.reporting.saveNotBefore())
                && !repair.hasFailedBeyondARewind()
                && repair.stall().restarts() == 0
                && step.probe.site().servers().anyMatch(PeerServer::primary)
                && (fit instanceof Fit.Diverged
                        || fit instanceof Fit.OtherFork
                        || fit instanceof Fit.WalRemoved
                        || (isStarting
                                && (repair.stall().rewinds() > 0
                                        || repair.stall().cloned())));
    }
}
