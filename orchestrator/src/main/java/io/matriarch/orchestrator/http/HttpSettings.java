package io.matriarch.orchestrator.http;

import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.value.Require;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The API's listen address and authentication.
 *
 * @param host a name or an address; must be loopback if there is no token
 * @param port 0 for any free one
 * @param token required as {@code Authorization: Bearer}; if absent, the API requires no token
 * @param tls whether it serves HTTPS instead of HTTP
 * @param names for its certificate, besides the addresses that it listens on
 */
public record HttpSettings(String host, int port, Optional<Secret> token, boolean tls, List<String> names) {

    public HttpSettings {
        Require.that(port >= 0 && port <= 65_535, "port %s is not in 0 to 65535", port);
        Require.that(token.filter(secret -> secret.value().isBlank()).isEmpty(), "the token of the HTTP API is empty");
        Require.that(
                token.isPresent() || isLoopback(host),
                "the HTTP API would listen on %s without authentication; set matriarch.http.token, or listen on 127.0.0.1",
                host);
    }

    /** Whether {@code host} can be reached from this machine only; a name other than localhost is never looked up. */
    static boolean isLoopback(String host) {
        try {
            return host.equalsIgnoreCase("localhost")
                    || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException name) {
            return false;
        }
    }
}
