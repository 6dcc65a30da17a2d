package io.matriarch.orchestrator.variable;

import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.sidecar.HostLine;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/** Reads the additional DNS records of an inventory. They apply to all clusters, whichever group declares them. */
public final class HostLineReader {

    /** The keys that Pigsty writes to /etc/hosts on all nodes. */
    static final List<String> OF_NODES = List.of("node_default_etc_hosts", "node_etc_hosts");

    static final String OF_DNS = "dns_records";

    private static final String ADMIN = "${admin_ip}";
    private static final String RULE =
            "each item must be an IP address followed by host names, such as 10.10.10.9 sss.pigsty";

    private final TypedReader reader;

    public HostLineReader(TypedReader reader) {
        this.reader = reader;
    }

    /** Absent when there are none. */
    public Optional<List<HostLine>> read(List<HostVariables> hosts) {
        var seen = new LinkedHashSet<Value>();
        var lines = new LinkedHashSet<HostLine>();
        for (var host : hosts) {
            for (var key : keys()) {
                host.get(key)
                        .filter(seen::add)
                        .ifPresent(at -> reader.list(at, "%s must be a list; %s".formatted(key, RULE))
                                .forEach(item -> line(item, host).ifPresent(lines::add)));
            }
        }
        return Optional.of(List.copyOf(lines)).filter(some -> !some.isEmpty());
    }

    static List<String> keys() {
        var keys = new ArrayList<>(OF_NODES);
        keys.add(OF_DNS);
        return keys;
    }

    /** A line may end in a comment, or be only a comment. */
    private Optional<HostLine> line(Value item, HostVariables host) {
        var text = reader.text(item, RULE).map(all -> all.split("#", 2)[0].strip());
        if (text.isEmpty() || text.get().isEmpty()) {
            return Optional.empty();
        }
        var words = List.of(text.get().split("[ \\t]+"));
        var names = words.subList(1, words.size());
        var address = address(words.getFirst(), host);
        return address.isEmpty() || names.isEmpty() || !names.stream().allMatch(HostLine::isName)
                ? reader.refuse(item, RULE)
                : Optional.of(new HostLine(address.get(), names));
    }

    private static Optional<NodeAddress> address(String word, HostVariables host) {
        var text =
                word.equals(ADMIN) ? host.get("admin_ip").flatMap(Value::text).orElse(word) : word;
        return HostAddresses.literal(text).filter(NodeAddress::isOfOneMachine);
    }
}
