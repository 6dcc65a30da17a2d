package io.matriarch.protocol.sidecar;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.value.Require;
import java.util.List;
import java.util.Optional;

/**
 * A service that the inventory declares ({@code pg_services}, {@code pg_default_services}): a port on every node that
 * leads to those members that pass a check.
 *
 * @param suffix a single word; the service is called {@code <cluster>-<suffix>}
 * @param address where the port is opened; every node's own address when absent
 * @param port where clients connect
 * @param destinationPort where on the members they end up: PostgreSQL, its pooler, or another port
 * @param check the agent's REST path that answers 200 on members that serve
 * @param selector a JMESPath expression that selects the members
 * @param backup one that selects the members that serve only when no other does
 * @param maxConnections of each member
 * @param balance HAProxy's algorithm, such as roundrobin or leastconn
 * @param options HAProxy's server options in place of the derived ones
 * @param allow the networks whose clients HAProxy accepts, besides the members; all when absent
 */
public record ServiceSpec(
        String suffix,
        Optional<String> address,
        int port,
        int destinationPort,
        String check,
        String selector,
        Optional<String> backup,
        int maxConnections,
        String balance,
        Optional<String> options,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<List<String>> allow) {

    /** The selector for all members. */
    public static final String ALL = "[]";

    /** The default for each member. */
    public static final int DEFAULT_MAX_CONNECTIONS = 5000;

    public ServiceSpec {
        Require.that(suffix.matches("[a-zA-Z0-9_-]{1,63}"), "'%s': a service suffix must be a single word", suffix);
        Require.that(check.matches("/[!-~]*"), "'%s': a health check must be a URL path, such as /primary", check);
        allow = allow.map(List::copyOf);
    }

    /** One that is open to every network. */
    public ServiceSpec(
            String suffix,
            Optional<String> address,
            int port,
            int destinationPort,
            String check,
            String selector,
            Optional<String> backup,
            int maxConnections,
            String balance,
            Optional<String> options) {
        this(
                suffix,
                address,
                port,
                destinationPort,
                check,
                selector,
                backup,
                maxConnections,
                balance,
                options,
                Optional.empty());
    }
}
