package io.matriarch.orchestrator.variable;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.state.ClusterState;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Where the host names of an inventory get their addresses.
 *
 * @param resolver returns the addresses of each name within a deadline; a name may be missing
 * @param current the existing clusters: their recorded names are used if the resolver has no answer, and their members
 *     affect the defaults
 * @param purpose what happens to the inventory's clusters that are not in {@code current}
 */
public record HostLookup(
        Function<Collection<String>, Map<String, List<String>>> resolver, List<ClusterState> current, Purpose purpose) {

    /** Why an inventory is read. */
    public enum Purpose {
        CHECK,
        CREATE,
        ADOPT
    }

    /** Resolves no name. */
    public static final HostLookup NONE = new HostLookup(_ -> new TreeMap<>(), List.of());

    /** Part of the error about a name without an address. */
    public static final String UNRESOLVED = "does not resolve";

    /** Distributions list a machine's own name under these in /etc/hosts. */
    private static final List<String> OF_ANY_MACHINE = List.of("127.0.0.1", "127.0.1.1", "0:0:0:0:0:0:0:1");

    public HostLookup {
        current = List.copyOf(current);
    }

    /** For a reading that creates no cluster. */
    public HostLookup(Function<Collection<String>, Map<String, List<String>>> resolver, List<ClusterState> current) {
        this(resolver, current, Purpose.CHECK);
    }

    public HostLookup creating() {
        return new HostLookup(resolver, current, Purpose.CREATE);
    }

    public HostLookup adopting() {
        return new HostLookup(resolver, current, Purpose.ADOPT);
    }

    /** The recorded state of that cluster. */
    public ClusterState stateOf(ClusterName name) {
        return current.stream()
                .filter(state -> state.name().equals(name))
                .findFirst()
                .orElseGet(() -> ClusterState.unknown(name));
    }

    public boolean creates() {
        return purpose == Purpose.CREATE;
    }

    /** The addresses of a name that other machines can use, sorted. */
    public static List<NodeAddress> usable(String name, List<String> answers) {
        return answers.stream()
                .filter(answer -> !answer.contains("%") && !answer.startsWith("fe80:"))
                .filter(answer -> name.equalsIgnoreCase("localhost") || !OF_ANY_MACHINE.contains(answer))
                .map(NodeAddress::new)
                .filter(NodeAddress::isOfOneMachine)
                .distinct()
                .sorted()
                .toList();
    }

    /** The only IPv4 address, or without any the only IPv6 address. */
    public static Optional<NodeAddress> single(List<NodeAddress> addresses) {
        var ipv4 = addresses.stream()
                .filter(address -> !address.value().contains(":"))
                .toList();
        return Optional.of(ipv4.isEmpty() ? addresses : ipv4)
                .filter(all -> all.size() == 1)
                .map(List::getFirst);
    }
}
