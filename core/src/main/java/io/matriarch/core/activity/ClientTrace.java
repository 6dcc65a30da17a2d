package io.matriarch.core.activity;

import io.matriarch.protocol.activity.ProxyActivity;
import io.matriarch.protocol.activity.ProxyActivity.Connection;
import io.matriarch.protocol.activity.ProxyActivity.Link;
import io.matriarch.protocol.activity.ProxyActivity.Proxy;
import io.matriarch.protocol.activity.ServerActivity;
import io.matriarch.protocol.activity.Session;
import io.matriarch.protocol.activity.SessionOrigin;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.InstanceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Follows a session back through the proxies of all hosts to its client. The proxies are read before and after the sessions, because a pooler
 * can give a server connection to another client at any moment. A client that is not certain is left unknown.
 */
public final class ClientTrace {

    /** HAProxy, and a pooler at each site and on each former primary. Poolers form no circle, but readings of different moments could. */
    private static final int MOST_HOPS = 8;

    /** One host's proxies; a reading is absent if the host has not answered. */
    public record Host(
            InstanceId member, NodeAddress address, Optional<ProxyActivity> before, Optional<ProxyActivity> after) {

        boolean isRead() {
            return Stream.of(before, after)
                    .allMatch(reading ->
                            reading.filter(it -> it.problems().isEmpty()).isPresent());
        }
    }

    private record Hop(InstanceId member, Link link) {}

    private final Map<Connection, Hop> byOutgoing = new HashMap<>();
    private final List<NodeAddress> withProxies = new ArrayList<>();
    private final List<NodeAddress> unread;
    private final Duration window;

    /**
     * @param others more hosts with proxies, which were not asked
     * @param window from the start of the first reading until the sessions had been read
     */
    public ClientTrace(List<Host> hosts, List<NodeAddress> others, Duration window) {
        this.window = window;
        unread = new ArrayList<>(others);
        for (var host : hosts) {
            withProxies.add(host.address());
            if (!host.isRead()) {
                unread.add(host.address());
            }
            var before = new HashSet<>(linksOf(host.before()));
            var after = new HashSet<>(linksOf(host.after()));
            Stream.concat(linksOf(host.before()).stream(), linksOf(host.after()).stream())
                    .forEach(link -> {
                        var held = link.proxy() == Proxy.HAPROXY || (before.contains(link) && after.contains(link));
                        var certain = held ? link : new Link(link.proxy(), link.port(), link.out(), Optional.empty());
                        byOutgoing.put(link.out(), new Hop(host.member(), certain));
                    });
        }
    }

    private static List<Link> linksOf(Optional<ProxyActivity> reading) {
        return reading.map(ProxyActivity::links).orElse(List.of());
    }

    /** {@code activity} with the origin of each session. That member's PostgreSQL listens on {@code port}. */
    public ServerActivity addTo(ServerActivity activity, InstanceSpec member, int port) {
        var server = Connection.endpoint(member.address().value(), port);
        var opening = activity.at().minus(window);
        return activity.withSessions(activity.sessions().stream()
                .map(session -> session.withOrigin(origin(session, member, server, opening)))
                .toList());
    }

    /** @param opening a time of the server that is before the first reading */
    private SessionOrigin origin(Session session, InstanceSpec member, String server, Instant opening) {
        if (!session.type().equals("client backend") && !session.type().equals("walsender")) {
            return SessionOrigin.UNKNOWN;
        }
        var connection = session.peer()
                .map(peer -> new Connection(peer, server))
                .orElseGet(() -> Connection.toBackend(member.id(), session.pid()));
        var isOldTransaction =
                session.transactionStart().filter(opening::isAfter).isPresent();
        var via = new ArrayDeque<String>();
        var shared = false;
        for (var hop = byOutgoing.get(connection); hop != null; hop = byOutgoing.get(connection)) {
            var link = hop.link();
            via.addFirst("%s %s:%d"
                    .formatted(link.proxy() == Proxy.HAPROXY ? "haproxy" : "pgbouncer", hop.member(), link.port()));
            shared |= link.proxy() == Proxy.TRANSACTION_POOL;
            // Between the two readings, a shared connection may have served others and come back.
            if (link.in().isEmpty() || (shared && !isOldTransaction) || via.size() > MOST_HOPS) {
                return new SessionOrigin(Optional.empty(), List.copyOf(via), shared);
            }
            connection = link.in().get();
        }
        // A backend outlives its proxy's connection for as long as it waits or works. No pooler logs in as the
        // superuser.
        var isSuperusers = session.peer().isEmpty() && session.role().equals(Optional.of("postgres"));
        var suspects =
                via.isEmpty() && !isSuperusers ? Stream.concat(withProxies.stream(), unread.stream()) : unread.stream();
        var last = connection;
        var mayBeProxy = suspects.anyMatch(host ->
                last.source().equals(SessionOrigin.LOCAL) ? host.equals(member.address()) : last.comesFrom(host));
        return new SessionOrigin(Optional.of(last.source()).filter(_ -> !mayBeProxy), List.copyOf(via), shared);
    }
}
