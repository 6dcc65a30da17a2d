package io.matriarch.protocol.spec;

import io.matriarch.protocol.id.NodeAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host names that a cluster's inventory used, with their addresses at the last {@code apply}.
 *
 * @param addresses by name, in lower case
 */
public record HostNames(SortedMap<String, List<NodeAddress>> addresses) {

    public HostNames {
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }

    public static HostNames of(ClusterSettings settings) {
        return new HostNames(settings.declared(NamedSetting.HOST_NAMES).stream()
                .flatMap(text -> Stream.of(text.split(",", -1)))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.groupingBy(
                        pair -> pair[0],
                        TreeMap::new,
                        Collectors.mapping(pair -> new NodeAddress(pair[1]), Collectors.toList()))));
    }

    /** The names of this address alone. */
    public List<String> namesOf(NodeAddress address) {
        return addresses.entrySet().stream()
                .filter(entry -> entry.getValue().equals(List.of(address)))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether TLS can verify this name. An inventory's alias may have an underscore or a last label that starts with a digit. */
    public static boolean isDnsName(String name) {
        return name.matches("([A-Za-z0-9-]+\\.)*[A-Za-z][A-Za-z0-9-]*");
    }

    /** {@code settings} with these names. */
    public ClusterSettings declaredIn(ClusterSettings settings) {
        var text = addresses.entrySet().stream()
                .flatMap(entry -> entry.getValue().stream().map(address -> entry.getKey() + "=" + address))
                .collect(Collectors.joining(","));
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.compute(NamedSetting.HOST_NAMES.key(), (_, _) -> text.isEmpty() ? null : text);
        return settings.withNamed(named);
    }
}
