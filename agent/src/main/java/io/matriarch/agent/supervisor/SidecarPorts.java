package io.matriarch.agent.supervisor;

import io.matriarch.agent.sidecar.Sidecar;
import io.matriarch.agent.system.Processes;
import io.matriarch.protocol.id.NodeAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds other processes on the ports of one sidecar. HAProxy and PgBouncer bind with {@code SO_REUSEPORT}, so the kernel would not refuse a
 * second process of the same user, but give it a share of the connections. For one thread.
 */
final class SidecarPorts {

    private static final Logger LOG = LoggerFactory.getLogger(SidecarPorts.class);

    private final Path instance;
    private final Path home;
    private final RecentSockets recent;

    /** The sockets at the last check that found no other process. While they stay the same, no process has to be examined. */
    private List<ListeningSocket> verified = List.of();

    SidecarPorts(String name, Path instance, RecentSockets recent) {
        this.recent = recent;
        this.instance = instance;
        this.home = instance.resolve(name);
    }

    /** Why it must not be started. Processes in its directory are its predecessors, and no obstacle. */
    Optional<String> beforeStart(Sidecar sidecar) {
        return taken(sidecar.endpoints().stream()
                .filter(endpoint -> !isOptional(sidecar, endpoint))
                .toList());
    }

    /** PgBouncer does without a further address that it cannot bind, so that one counts only if it would be shared. */
    private static boolean isOptional(Sidecar sidecar, InetSocketAddress endpoint) {
        var isMain = endpoint.getAddress().isAnyLocalAddress()
                || sidecar.probe()
                        .filter(probe -> InetAddress.ofLiteral(probe.address()).equals(endpoint.getAddress()))
                        .isPresent();
        if (isMain || !(sidecar.reload() instanceof Sidecar.Reload.Console)) {
            return false;
        }
        try (var channel = SocketChannel.open()) {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true)
                    .setOption(StandardSocketOptions.SO_REUSEPORT, true)
                    .bind(endpoint);
            return false;
        } catch (IOException exclusive) {
            return true;
        }
    }

    /** Why it must not be reloaded. Only new ports count: a shared one must not keep it from following a failover. */
    Optional<String> beforeReload(Sidecar next, List<InetSocketAddress> knownToBeBound) {
        var added = new ArrayList<>(next.endpoints());
        added.removeAll(knownToBeBound);
        // A reload of PgBouncer binds nothing.
        if (added.isEmpty() || next.reload() instanceof Sidecar.Reload.Console) {
            return Optional.empty();
        }
        var own = inodesIn(home);
        listeners(added).stream()
                .filter(socket -> own.contains(socket.inode()))
                .forEach(socket -> added.removeIf(socket.endpoint()::equals));
        return own.isEmpty() ? Optional.empty() : taken(added);
    }

    /** The port that the running process shares with another. */
    Optional<String> shared(Sidecar running) {
        var endpoints = running.endpoints();
        var sockets = listeners(endpoints, recent::all);
        // Without sight of its own sockets, all would look foreign.
        if (sockets.equals(verified) || inodesIn(home).isEmpty()) {
            return Optional.empty();
        }
        var foreign = foreign(sockets, endpoints);
        if (foreign.isEmpty()) {
            verified = sockets;
        }
        return foreign.map(socket ->
                "%s shares a port, so clients may reach the wrong server: %s".formatted(running, describe(socket)));
    }

    private Optional<String> taken(List<InetSocketAddress> endpoints) {
        var sockets = listeners(endpoints);
        return foreign(sockets, endpoints)
                .or(() -> dualStack(sockets, endpoints))
                .map(SidecarPorts::describe);
    }

    private Optional<ListeningSocket> foreign(List<ListeningSocket> sockets, List<InetSocketAddress> endpoints) {
        var suspects = new ArrayList<>(sockets);
        suspects.removeIf(socket -> endpoints.stream().noneMatch(socket::overlaps));
        if (!suspects.isEmpty()) {
            var own = inodesIn(home);
            suspects.removeIf(socket -> own.contains(socket.inode()));
        }
        if (!suspects.isEmpty()) {
            // HAProxy has PgBouncer's port at the virtual IP, also where PgBouncer listens on all addresses.
            var siblings = inodesOfSiblings();
            suspects.removeIf(socket -> siblings.contains(socket.inode()) && !endpoints.contains(socket.endpoint()));
            // A socket that was closed meanwhile had no owner to find.
            suspects.retainAll(listeners(endpoints));
        }
        return suspects.stream().findFirst();
    }

    /** The kernel's table does not say whether a socket at {@code ::} accepts IPv4 too. An attempt to bind does. */
    private static Optional<ListeningSocket> dualStack(
            List<ListeningSocket> sockets, List<InetSocketAddress> endpoints) {
        return endpoints.stream()
                .filter(endpoint -> sockets.stream().noneMatch(socket -> socket.overlaps(endpoint)))
                .flatMap(endpoint -> sockets.stream()
                        .filter(socket -> socket.endpoint()
                                        .equals(new InetSocketAddress(InetAddress.ofLiteral("::"), endpoint.getPort()))
                                && isInUse(endpoint)))
                .findFirst();
    }

    private static boolean isInUse(InetSocketAddress endpoint) {
        try (var channel = SocketChannel.open(StandardProtocolFamily.INET)) {
            channel.setOption(StandardSocketOptions.SO_REUSEADDR, true).bind(endpoint);
            return false;
        } catch (IOException refused) {
            return String.valueOf(refused.getMessage()).contains("in use");
        }
    }

    private interface Table {
        List<ListeningSocket> read() throws IOException;
    }

    private static List<ListeningSocket> listeners(List<InetSocketAddress> endpoints) {
        return listeners(endpoints, ListeningSocket::all);
    }

    /** At any address of these ports. A host whose table cannot be read still gets its sidecars. */
    private static List<ListeningSocket> listeners(List<InetSocketAddress> endpoints, Table table) {
        var ports = endpoints.stream().map(InetSocketAddress::getPort).toList();
        try {
            return table.read().stream()
                    .filter(socket -> ports.contains(socket.endpoint().getPort()))
                    .toList();
        } catch (IOException unreadable) {
            LOG.warn("cannot check which ports are in use: {}", unreadable.toString());
            return List.of();
        }
    }

    private Set<Long> inodesOfSiblings() {
        try (var entries = Files.list(instance)) {
            return entries.filter(SidecarProcess::isLeft)
                    .flatMap(sibling -> inodesIn(sibling).stream())
                    .collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException none) {
            return Set.of();
        }
    }

    private static Set<Long> inodesIn(Path directory) {
        try {
            return Processes.in(directory.toRealPath()).stream()
                    .flatMap(process -> ListeningSocket.inodesOf(process.pid()).stream())
                    .collect(Collectors.toSet());
        } catch (IOException neverStarted) {
            return Set.of();
        }
    }

    private static String describe(ListeningSocket socket) {
        var port = socket.endpoint().getPort();
        return "another process (uid %d) listens on %s:%d; find it with `ss -ltnp sport = :%d`"
                .formatted(
                        socket.uid(),
                        new NodeAddress(socket.endpoint().getAddress().getHostAddress()).inUrl(),
                        port,
                        port);
    }
}
