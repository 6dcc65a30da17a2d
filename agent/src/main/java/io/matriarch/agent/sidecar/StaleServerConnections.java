package io.matriarch.agent.sidecar;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a PgBouncer's connections to a former primary whose host is unreachable.
 *
 * <p>After {@code RELOAD}, PgBouncer lets running transactions finish on the old server. A lost host sends no reset, so they would wait for
 * {@code tcp_user_timeout}, and occupy the pool meanwhile. {@code KILL} is the only command that closes them in every supported version; it
 * also disconnects the other clients of that database. A former primary that is reachable, as after a switchover, is left alone.
 */
final class StaleServerConnections {

    private static final Logger LOG = LoggerFactory.getLogger(StaleServerConnections.class);

    /** The host's kernel answers the handshake, so a slow server does not count as unreachable. */
    private static final int HANDSHAKE_MILLIS = 500;

    private StaleServerConnections() {}

    /** To be called after {@code RELOAD}. */
    static void close(PoolerConsole console) {
        try {
            var servers = console.ask("SHOW SERVERS");
            for (var database :
                    databases(servers, console.ask("SHOW DATABASES"), StaleServerConnections::isReachable)) {
                LOG.warn("disconnecting PgBouncer's clients of {}: the former primary is unreachable", database);
                // KILL also pauses the database, and no later agent would know to resume it.
                console.tellAtOnce(List.of("KILL \"%s\"".formatted(database), "RESUME \"%s\"".formatted(database)));
            }
        } catch (IOException failure) {
            LOG.warn("cannot check PgBouncer's connections to the former primary: {}", failure.getMessage());
        }
    }

    /** The databases with a connection in use to an unreachable address that is not their configured host. Probes each address once. */
    static SortedSet<String> databases(
            List<SortedMap<String, String>> servers,
            List<SortedMap<String, String>> databases,
            Predicate<InetSocketAddress> reachable) {
        var hosts = new TreeMap<String, String>();
        databases.forEach(row -> hosts.put(row.getOrDefault("name", ""), row.getOrDefault("host", "")));
        Map<String, Boolean> probed = new TreeMap<>();
        var found = new TreeSet<String>();
        for (var server : servers) {
            var database = server.getOrDefault("database", "");
            var address = server.getOrDefault("addr", "unix");
            if (!"active".equals(server.get("state"))
                    || address.equals("unix")
                    || address.equals(hosts.get(database))) {
                continue;
            }
            var port = Integer.parseInt(server.getOrDefault("port", "0"));
            if (!probed.computeIfAbsent(address, _ -> reachable.test(new InetSocketAddress(address, port)))) {
                found.add(database);
            }
        }
        return found;
    }

    private static boolean isReachable(InetSocketAddress address) {
        try (var socket = new Socket()) {
            socket.connect(address, HANDSHAKE_MILLIS);
            return true;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
