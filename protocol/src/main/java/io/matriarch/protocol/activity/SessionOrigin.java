package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import java.util.List;
import java.util.Optional;

/**
 * Where a session's client is.
 *
 * @param client its own address and port, or {@code local} on a Unix socket; absent if the session has none or it is not certain
 * @param via the proxies that it passes, from the client to the server, such as {@code haproxy pg-test-2:5433}
 * @param sharedConnection whether a pooler gives the session to another client after each transaction
 */
@Schema("SessionOrigin")
public record SessionOrigin(Optional<String> client, List<String> via, boolean sharedConnection) {

    public static final String LOCAL = "local";
    public static final SessionOrigin UNKNOWN = new SessionOrigin(Optional.empty(), List.of(), false);

    public SessionOrigin {
        via = List.copyOf(via);
    }
}
