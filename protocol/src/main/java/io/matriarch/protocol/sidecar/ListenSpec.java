package io.matriarch.protocol.sidecar;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.value.Require;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Where PostgreSQL and its pooler listen on their node ({@code pg_listen}).
 *
 * @param addresses each {@code *}, {@code 0.0.0.0}, {@code ::}, an address, or a placeholder: {@code ${ip}} for the
 *     node's own, {@code ${vip}} for the virtual IP, {@code ${lo}} for 127.0.0.1
 */
public record ListenSpec(List<String> addresses) {

    private static final String ALL = "*";
    private static final String ALL_OF_IP4 = "0.0.0.0";
    private static final String ALL_OF_IP6 = "::";
    private static final List<String> WILDCARDS = List.of(ALL_OF_IP4, ALL_OF_IP6);
    private static final String OWN = "${ip}";
    private static final String VIRTUAL = "${vip}";
    private static final String LOOPBACK = "${lo}";
    private static final List<String> WORDS = List.of(ALL, OWN, VIRTUAL, LOOPBACK);

    public ListenSpec {
        Require.that(!addresses.isEmpty(), "at least one listen address is required, got %s", addresses);
        addresses = addresses.stream()
                .map(address -> WORDS.contains(address) ? address : new NodeAddress(address).value())
                .toList();
    }

    /** Whether other nodes can reach the server at {@code own}. */
    public boolean reaches(NodeAddress own) {
        return isEverywhere(own) || addresses.contains(OWN) || addresses.contains(own.value());
    }

    /** Whether it listens on every address of the node, including those that are added later. */
    public boolean isEverywhere(NodeAddress own) {
        return addresses.contains(ALL) || addresses.contains(own.value().contains(":") ? ALL_OF_IP6 : ALL_OF_IP4);
    }

    /** Whether it has the placeholder for the virtual IP. */
    public boolean hasVirtualIp() {
        return addresses.contains(VIRTUAL);
    }

    /**
     * The {@code listen_addresses} of the node {@code own}: always its own address, and none that it cannot bind.
     *
     * @param elsewhere whether an address is another node's, or virtual
     */
    public String on(NodeAddress own, Predicate<NodeAddress> elsewhere) {
        if (isEverywhere(own)) {
            return addresses.contains(ALL)
                    ? ALL
                    : addresses.stream().filter(WILDCARDS::contains).distinct().collect(Collectors.joining(", "));
        }
        var all = new ArrayList<>(List.of(own.value()));
        for (var address : addresses) {
            var literal = address.equals(LOOPBACK) ? "127.0.0.1" : address;
            if (!literal.equals(OWN)
                    && !literal.equals(VIRTUAL)
                    && !all.contains(literal)
                    && !elsewhere.test(new NodeAddress(literal))) {
                all.add(literal);
            }
        }
        return String.join(", ", all);
    }

    @Override
    public String toString() {
        return String.join(",", addresses);
    }
}
