package io.matriarch.protocol.activity;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The connections of one host's proxies.
 *
 * @param problems why the links of a proxy are missing
 */
public record ProxyActivity(List<Link> links, List<Pool> pools, List<String> problems) {

    public ProxyActivity {
        links = List.copyOf(links);
        pools = List.copyOf(pools);
        problems = List.copyOf(problems);
    }

    /** Which client a proxy's outgoing connection serves. */
    public record Link(Proxy proxy, int port, Connection out, Optional<Connection> in) {}

    /** How long an outgoing connection belongs to one client: for good, while the client is connected, or for a transaction. */
    public enum Proxy {
        HAPROXY,
        SESSION_POOL,
        TRANSACTION_POOL
    }

    /** A connection, which both of its ends describe alike. Linux uses one source port for several destinations. */
    public record Connection(String source, String destination) {

        /** The connection of a backend on the Unix socket of that member. */
        public static Connection toBackend(InstanceId member, int pid) {
            return new Connection(SessionOrigin.LOCAL, member + "/" + pid);
        }

        /** An address and a port in one spelling; {@code local} for anything that is no IP address. */
        public static String endpoint(String address, int port) {
            try {
                var parsed = InetAddress.ofLiteral(address.replaceFirst("%.*", ""));
                return (parsed instanceof Inet6Address ? "[%s]:%d" : "%s:%d").formatted(parsed.getHostAddress(), port);
            } catch (IllegalArgumentException unixSocket) {
                return SessionOrigin.LOCAL;
            }
        }

        public boolean comesFrom(NodeAddress host) {
            return source.startsWith(endpoint(host.value(), 0).replaceFirst("0$", ""));
        }
    }
}
