package io.matriarch.agent.access;

import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;

/**
 * The addresses that the access rules admit for some role. A service without {@code allow} admits no others, because PostgreSQL and PgBouncer
 * see its clients at a member's address.
 */
public record AdmittedNetworks(List<Range> ranges) {
    private static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1/128");
    private static final List<String> EVERYWHERE = List.of("0.0.0.0/0", "::/0");
    private static final String ALL = "all";

    /**
     * A network, less the parts in which earlier rules reject every role that it admits. Each is an address with a
     * prefix length.
     */
    public record Range(String network, List<String> except) {
        public Range {
            except = List.copyOf(except);
        }

        boolean contains(InetAddress address) {
            return isIn(network, address) && except.stream().noneMatch(part -> isIn(part, address));
        }
    }

    public AdmittedNetworks {
        ranges = List.copyOf(ranges);
    }

    /** False until an {@code apply} has brought that default. */
    public static boolean areInForce(ClusterSettings settings) {
        return settings.value(NamedSetting.SERVICES_FOLLOW_RULES).orElse(false);
    }

    /** Loopback, and what any of these instances admits. A host name or {@code samenet} stands for no address. */
    public static AdmittedNetworks of(Collection<RuleFiles> instances, List<String> otherSite) {
        var ranges = new LinkedHashSet<Range>();
        Stream.of(LOOPBACK.stream(), otherSite.stream(), instances.stream().flatMap(files -> files.members().stream()))
                .flatMap(networks -> networks.flatMap(AdmittedNetworks::canonical))
                .forEach(network -> ranges.add(new Range(network, List.of())));
        for (var files : instances) {
            for (var tls : List.of(true, false)) {
                var rejections = new ArrayList<HbaLine>();
                for (var line : HbaLine.parse(files.server())) {
                    if (line.matchesTransport(tls) && line.method().equals(HbaLine.REJECT)) {
                        rejections.add(line);
                    } else if (line.matchesTransport(tls) || line.type().equals("hostgssenc")) {
                        networksOf(line).forEach(network -> ranges.add(range(network, line, rejections)));
                    }
                }
            }
        }
        return new AdmittedNetworks(List.copyOf(ranges));
    }

    private static Range range(String network, HbaLine admitting, List<HbaLine> earlier) {
        return new Range(
                network,
                earlier.stream()
                        .filter(line -> covers(line.users(), admitting.users())
                                && covers(line.databases(), admitting.databases())
                                && (line.databases().contains("replication")
                                        || !admitting.databases().contains("replication")))
                        .flatMap(AdmittedNetworks::networksOf)
                        .distinct()
                        .toList());
    }

    private static boolean covers(List<String> names, List<String> others) {
        return names.contains(ALL) || names.containsAll(others);
    }

    static Stream<String> networksOf(HbaLine line) {
        return line.address().equals(ALL) ? EVERYWHERE.stream() : canonical(line.address());
    }

    private static Stream<String> canonical(String network) {
        return Network.parse(network).flatMap(Network::withPrefix).stream();
    }

    private static boolean isIn(String network, InetAddress address) {
        return Network.parse(network).orElseThrow().contains(address);
    }

    public boolean admits(InetAddress address) {
        return ranges.stream().anyMatch(range -> range.contains(address));
    }
}
