package io.matriarch.agent.sidecar;

import io.matriarch.agent.sidecar.RoutingRules.Server;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.runtime.Ticker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Applies the {@link RoutingRules} to this host's HAProxy. Only {@link #consider} may be called by another thread than HAProxy's worker. */
final class Routing {

    /** Between two rounds after a change of primary. */
    static final Duration FAST_ROUND = Duration.ofMillis(250);

    /** After a longer gap this agent or HAProxy has stalled, and a server may have been healthy meanwhile. */
    private static final Duration LONGEST_GAP = Upkeep.BETWEEN_PROBES.multipliedBy(3);

    private record Suspicion(String cause, long sinceNanos) {}

    private final Path home;
    private final Ticker ticker;
    private final FormerPrimaryProbe formerPrimary;
    private final Map<InstanceId, Long> replacedNanos = new LinkedHashMap<>();
    private final Set<String> answeredHandshake = new ConcurrentSkipListSet<>();

    private volatile Optional<Situation> situation = Optional.empty();

    /** The primary for which sessions were last ended; at first, the one that the agent knew when it started. */
    private volatile Optional<InstanceId> primary = Optional.empty();

    private Map<String, Suspicion> suspicions = Map.of();
    private Set<String> ended = Set.of();
    private long roundNanos;

    /** @param home HAProxy's directory */
    Routing(Path home, Ticker ticker, FormerPrimaryProbe formerPrimary) {
        this.home = home;
        this.ticker = ticker;
        this.formerPrimary = formerPrimary;
    }

    void consider(Situation now) {
        if (situation.isEmpty()) {
            primary = now.leader();
        }
        situation = Optional.of(now);
    }

    boolean wantsFastRounds() {
        var grace = RoutingRules.grace(situation.orElseThrow());
        replacedNanos.values().removeIf(since -> ticker.nanos() - since > grace.toNanos());
        return !replacedNanos.isEmpty();
    }

    /** What a failed round has left undone, the next one does. */
    void round() throws IOException {
        var now = situation.orElseThrow();
        var socket = home.resolve(Haproxy.ADMIN_SOCKET);
        var servers = RoutingRules.parse(now, SidecarProcess.ask(socket, "show stat -1 4 -1"));
        formerPrimary.noteSilentAgents(servers.stream()
                .filter(Server::hasSilentAgent)
                .map(Server::address)
                .toList());
        var commands = new ArrayList<String>();
        var hasChanged = !primary.equals(now.leader());
        if (hasChanged) {
            primary.ifPresent(former -> replacedNanos.put(former, ticker.nanos()));
            suspicions = Map.of();
            if (!now.config().keepsHandsOff()) {
                // They come first, so that a client that reconnects at once reaches the new primary.
                commands.addAll(Haproxy.orders(now));
            }
        }
        var rules = new RoutingRules(
                now,
                servers,
                expired(servers, RoutingRules.grace(now)),
                wantsFastRounds() ? new LinkedHashSet<>(replacedNanos.keySet()) : Set.of());
        Haproxy.services(now).stream()
                .filter(Haproxy::hasFallback)
                .forEach(service -> commands.add("set map %s %s %s"
                        .formatted(
                                Haproxy.FALLBACK_MAP,
                                Haproxy.name(now, service),
                                rules.fallback(service).map(InstanceId::value).orElse(Haproxy.NO_FALLBACK))));
        var ending = ids(
                servers,
                server -> (hasChanged && rules.hasWrongRole(server))
                        || (rules.endsSessions(server) && !ended.contains(server.id())));
        ending.forEach(id -> commands.add("shutdown sessions server " + id));
        SidecarProcess.ask(socket, String.join("; ", commands));
        new FormerWorkers(home.resolve(Haproxy.MASTER_SOCKET)).disconnect(ending);
        ended = ids(servers, rules::endsSessions);
        primary = now.leader();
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
            if (unreachable && Upkeep.probeTime(now) != Upkeep.probeTime(roundNanos)) {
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
