package io.matriarch.agent.haproxy;

import io.matriarch.agent.haproxy.RoutingRules.Server;
import io.matriarch.agent.rest.AgentCheck;
import io.matriarch.agent.sidecar.FormerPrimaryProbe;
import io.matriarch.agent.sidecar.SidecarFacts;
import io.matriarch.agent.sidecar.SidecarState;
import io.matriarch.core.service.ServiceMembers;
import io.matriarch.core.time.Ticker;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Applies the {@link RoutingRules} to this host's HAProxy. Only {@link #consider}, {@link #lose} and {@link #targets} may be called by another thread than HAProxy's worker. */
public final class Routing {

    /** Between two rounds after a change of primary. */
    public static final Duration FAST_ROUND = Duration.ofMillis(250);

    /** After a longer gap this agent or HAProxy has stalled, and a server may have been healthy meanwhile. */
    private static final Duration LONGEST_GAP = SidecarState.BETWEEN_PROBES.multipliedBy(3);

    /** Holds {@link #primary} for the next agent, because HAProxy and its sessions outlive this one. */
    private static final String PRIMARY_FILE = "primary";

    private record Suspicion(String cause, long sinceNanos) {}

    private final Path home;
    private final Ticker ticker;
    private final FormerPrimaryProbe formerPrimary;
    private final Map<InstanceId, Long> replacedNanos = new LinkedHashMap<>();
    private final Set<String> answeredHandshake = new ConcurrentSkipListSet<>();

    private volatile Optional<SidecarFacts> facts = Optional.empty();

    /** The primary for which sessions were last ended; if no agent has saved one, the first that this agent knew. */
    private volatile Optional<InstanceId> primary = Optional.empty();

    private final AtomicReference<Optional<InstanceId>> lost = new AtomicReference<>(Optional.empty());
    private volatile Optional<SortedMap<String, List<InstanceId>>> targets = Optional.empty();

    private boolean isSaved;
    private Set<InstanceId> informed = ConcurrentHashMap.newKeySet();
    private Map<String, Suspicion> suspicions = Map.of();
    private Set<String> ended = Set.of();
    private long roundNanos;

    /** @param home HAProxy's directory */
    public Routing(Path home, Ticker ticker, FormerPrimaryProbe formerPrimary) {
        this.home = home;
        this.ticker = ticker;
        this.formerPrimary = formerPrimary;
    }

    public void consider(SidecarFacts now) {
        if (facts.isEmpty()) {
            primary = readPrimary().or(now::leader);
        }
        facts = Optional.of(now);
    }

    /** The host of that primary answers no handshake, and its failover is decided. The next round ends its sessions. */
    public void lose(InstanceId member) {
        lost.set(Optional.of(member));
    }

    /** By service, the members that got new sessions in the last round; empty if HAProxy did not answer. */
    public Optional<SortedMap<String, List<InstanceId>>> targets() {
        return targets;
    }

    /** HAProxy is turned off or does not respond. */
    public void forgetTargets() {
        targets = Optional.empty();
    }

    private Optional<InstanceId> readPrimary() {
        try {
            return Optional.of(InstanceId.parse(Files.readString(home.resolve(PRIMARY_FILE))));
        } catch (IOException | IllegalArgumentException none) {
            return Optional.empty();
        }
    }

    public boolean wantsFastRounds() {
        var grace = RoutingRules.grace(facts.orElseThrow());
        replacedNanos.values().removeIf(since -> ticker.nanos() - since > grace.toNanos());
        return !replacedNanos.isEmpty();
    }

    /** What a failed round has left undone, the next one does. */
    public void round() throws IOException {
        var now = facts.orElseThrow();
        var socket = home.resolve(Haproxy.ADMIN_SOCKET);
        var servers = RoutingRules.parse(now, HaproxySocket.ask(socket, "show stat -1 4 -1"));
        formerPrimary.noteSilentAgents(servers.stream()
                .filter(Server::hasSilentAgent)
                .map(Server::address)
                .toList());
        var commands = new ArrayList<String>();
        var hasChanged = now.leader().isPresent() && !primary.equals(now.leader());
        if (hasChanged) {
            primary.ifPresent(former -> replacedNanos.put(former, ticker.nanos()));
            suspicions = Map.of();
            informed = ConcurrentHashMap.newKeySet();
            if (!now.config().keepsHandsOff()) {
                // They come first, so that a client that reconnects at once reaches the new primary.
                commands.addAll(Haproxy.orders(now));
            }
        }
        if (wantsFastRounds()) {
            askAgents(now, informed);
        }
        var rules = new RoutingRules(
                now,
                servers,
                expired(servers, RoutingRules.grace(now)),
                new LinkedHashSet<>(replacedNanos.keySet()),
                new LinkedHashSet<>(informed));
        Haproxy.services(now).stream()
                .filter(Haproxy::hasFallback)
                .forEach(service -> commands.add("set map %s %s %s"
                        .formatted(
                                Haproxy.FALLBACK_MAP,
                                Haproxy.name(now, service),
                                rules.fallback(service).map(InstanceId::value).orElse(Haproxy.NO_FALLBACK))));
        var gone = lost.getAndSet(Optional.empty())
                .filter(member -> now.succession().isPresent() || !now.leader().equals(Optional.of(member)));
        var unreachable = ids(servers, server -> gone.equals(Optional.of(server.member())));
        unreachable.forEach(id -> commands.add("set server %s health down".formatted(id)));
        var ending = ids(
                servers,
                server -> unreachable.contains(server.id())
                        || (hasChanged && rules.hasWrongRole(server))
                        || (rules.endsSessions(server) && !ended.contains(server.id())));
        ending.forEach(id -> commands.add("shutdown sessions server " + id));
        HaproxySocket.ask(socket, String.join("; ", commands));
        new FormerWorkers(home.resolve(Haproxy.MASTER_SOCKET)).disconnect(ending);
        ended = ids(servers, rules::endsSessions);
        // The statistics are from before the orders.
        targets = Optional.of(rules.targets()).filter(_ -> !hasChanged);
        if (now.leader().isPresent() && (hasChanged || !isSaved)) {
            primary = now.leader();
            isSaved = false;
            Files.deleteIfExists(home.resolve(PRIMARY_FILE));
            Files.writeString(home.resolve(PRIMARY_FILE), now.leader().get().value(), StandardOpenOption.CREATE_NEW);
            isSaved = true;
        }
    }

    /** HAProxy's checks do not show which primary an agent knows, and their results can be seconds old. Answers count in the next round. */
    private static void askAgents(SidecarFacts now, Set<InstanceId> informed) {
        for (var member : now.config().members()) {
            if (!informed.contains(member.instance()) && !now.leader().equals(Optional.of(member.instance()))) {
                Thread.startVirtualThread(() -> {
                    if (namesPrimary(member, now)) {
                        informed.add(member.instance());
                    }
                });
            }
        }
    }

    private static boolean namesPrimary(Member member, SidecarFacts now) {
        var response = AgentCheck.get(now.config(), member, ServiceMembers.POOLED_PRIMARY_CHECK);
        return now.leader()
                .filter(leader -> response.endsWith("\n" + leader.value()))
                .isPresent();
    }

    /** A handshake with the server's own port tells a lost host from a silent agent. Its answer counts in the next round. */
    private Set<String> expired(List<Server> servers, Duration grace) {
        var now = ticker.nanos();
        var isContinuous = now - roundNanos < LONGEST_GAP.toNanos();
        var next = new TreeMap<String, Suspicion>();
        var expired = new TreeSet<String>();
        for (var server : servers.stream().filter(Server::isSuspect).toList()) {
            var unreachable = server.mayBeUnreachable();
            var cause = unreachable ? "unreachable" : server.check();
            var answered = answeredHandshake.remove(server.id());
            var suspicion = Optional.ofNullable(suspicions.get(server.id()))
                    .filter(known -> isContinuous && !answered && known.cause().equals(cause))
                    .orElseGet(() -> new Suspicion(cause, now));
            next.put(server.id(), suspicion);
            if (now - suspicion.sinceNanos() >= grace.toNanos()) {
                expired.add(server.id());
            }
            if (unreachable && SidecarState.probeTime(now) != SidecarState.probeTime(roundNanos)) {
                Thread.startVirtualThread(() -> {
                    if (FormerPrimaryProbe.answers(server.address())) {
                        answeredHandshake.add(server.id());
                    }
                });
            }
        }
        suspicions = next;
        roundNanos = now;
        return expired;
    }

    private static Set<String> ids(List<Server> servers, Predicate<Server> wanted) {
        return servers.stream().filter(wanted).map(Server::id).collect(Collectors.toCollection(TreeSet::new));
    }
}
