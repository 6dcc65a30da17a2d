package io.matriarch.orchestrator.ssh;

import io.matriarch.core.time.Ticker;
import io.matriarch.orchestrator.node.NodeConnector.Reach;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.id.InstanceId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

/** Connects to nodes, and remembers for each which {@link SshRoute} worked. */
final class SshRoutes {

    /** @param among the candidates at that time; if they change, the route is chosen again */
    private record Proven(List<SshRoute> among, SshRoute route, SshSession session) {}

    private final SshSettings settings;
    private final ExecutorService threads;
    private final RefusedLogins refused;
    private final Map<InstanceId, Proven> proven = new ConcurrentHashMap<>();

    SshRoutes(SshSettings settings, ExecutorService threads, Ticker ticker) {
        this.refused = new RefusedLogins(ticker);
        this.settings = settings;
        this.threads = threads;
    }

    /** For a link. If no route works, the failure is that of the first. */
    SshSession connect(NodeProfile profile) throws SshFailure {
        var candidates = SshRoute.candidates(profile, settings);
        var ordered = Stream.concat(known(profile).map(Proven::route).stream(), candidates.stream())
                .distinct()
                .toList();
        refused.check(ordered.getFirst());
        var session = first(ordered, settings);
        refused.forget(session.route());
        proven.put(profile.instance(), new Proven(candidates, session.route(), session));
        return session;
    }

    /** For a fence: the timeout covers all attempts together. */
    SshSession connect(NodeProfile profile, Duration timeout) throws SshFailure {
        var routes = known(profile)
                .map(last -> List.of(last.route()))
                .orElseGet(() -> SshRoute.candidates(profile, settings));
        var endpoints = routes.stream().map(SshRoute::endpoint).distinct().count();
        return first(routes, settings.withConnectTimeout(timeout.dividedBy(endpoints)));
    }

    /** The connection of the node's last link, which may have ended. */
    Optional<SshSession> session(NodeProfile profile) {
        return Optional.ofNullable(proven.get(profile.instance())).map(Proven::session);
    }

    private Optional<Proven> known(NodeProfile profile) {
        return Optional.ofNullable(proven.get(profile.instance()))
                .filter(last -> last.among().equals(SshRoute.candidates(profile, settings)));
    }

    private SshSession first(List<SshRoute> routes, SshSettings with) throws SshFailure {
        var unreachable = new HashSet<String>();
        var first = Optional.<SshFailure>empty();
        for (var route : routes) {
            if (unreachable.contains(route.endpoint())) {
                continue;
            }
            try {
                return SshSession.connect(with, route, threads);
            } catch (SshFailure failure) {
                refused.note(route, failure);
                if (failure.reach() == Reach.HOST_UNREACHABLE) {
                    unreachable.add(route.endpoint());
                }
                first = first.or(() -> Optional.of(failure));
            }
        }
        throw first.orElseThrow();
    }
}
