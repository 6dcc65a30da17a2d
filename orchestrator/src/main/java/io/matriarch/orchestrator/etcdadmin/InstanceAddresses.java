package io.matriarch.orchestrator.etcdadmin;

import io.matriarch.core.host.FleetHost;
import io.matriarch.etcd.runtime.HostAliases;
import io.matriarch.orchestrator.survey.Parallel;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.HostNames;
import io.matriarch.protocol.spec.NamedSetting;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Remembers the other addresses and names of each instance's host. A host is asked again for each operation on it, and after an hour.
 * Thread-safe.
 */
public final class InstanceAddresses {

    /** Each question is an SSH login, so a large fleet is asked over several calls. */
    private static final int HOSTS_FOR_EACH_CALL = 16;

    private static final Duration VALIDITY = Duration.ofHours(1);
    private static final Duration RETRY = Duration.ofMinutes(1);

    /**
     * @param declared by the inventory
     * @param listed by the host, when it last answered
     */
    private record Known(
            List<String> declared, List<String> listed, Optional<OperationId> operation, Instant expires) {}

    private final Function<FleetHost, Optional<List<String>>> interfaces;
    private final HostAliases aliases;
    private final InstantSource clock;
    private final Map<String, Known> known = new ConcurrentHashMap<>();

    /** @param interfaces asks a host for its addresses, and returns nothing if it does not answer */
    public InstanceAddresses(
            Function<FleetHost, Optional<List<String>>> interfaces, HostAliases aliases, InstantSource clock) {
        this.interfaces = interfaces;
        this.aliases = aliases;
        this.clock = clock;
    }

    /**
     * Finds the instance's address for each etcd member that runs on one of these hosts. No host is asked if every member uses the address of
     * an instance. Blocks.
     *
     * @param members the names and addresses of each member, by its URL
     */
    Map<String, String> of(Map<String, List<String>> members, List<FleetHost> hosts) {
        var resolved = aliases.addresses(
                members.values().stream().flatMap(List::stream).toList());
        var own = owners(hosts, host -> Stream.of(host.address()));
        var found = new TreeMap<String, String>();
        members.forEach((url, names) -> owner(names, resolved, own).ifPresent(host -> found.put(url, host)));
        if (found.size() < members.size()) {
            refresh(hosts);
            var others = owners(
                    hosts,
                    host -> Stream.ofNullable(known.get(host.address()))
                            .flatMap(last -> Stream.concat(last.declared().stream(), last.listed().stream())));
            members.forEach(
                    (url, names) -> owner(names, resolved, others).ifPresent(host -> found.putIfAbsent(url, host)));
        }
        return found;
    }

    private static Map<String, Set<String>> owners(List<FleetHost> hosts, Function<FleetHost, Stream<String>> names) {
        var owners = new TreeMap<String, Set<String>>();
        for (var host : hosts) {
            names.apply(host)
                    .forEach(name -> owners.computeIfAbsent(HostAliases.canonical(name), _ -> new TreeSet<>())
                            .add(host.address()));
        }
        return owners;
    }

    /** An address that several hosts have, such as that of a container bridge, identifies none of them. */
    private static Optional<String> owner(
            List<String> names, Map<String, List<String>> resolved, Map<String, Set<String>> owners) {
        return names.stream()
                .flatMap(name -> withAddresses(name, resolved))
                .map(name -> owners.getOrDefault(HostAliases.canonical(name), Set.of()))
                .filter(hosts -> hosts.size() == 1)
                .flatMap(Set::stream)
                .findFirst();
    }

    private static Stream<String> withAddresses(String name, Map<String, List<String>> resolved) {
        return Stream.concat(Stream.of(name), resolved.getOrDefault(name, List.of()).stream());
    }

    /** Drained hosts go first, so that each is known before it is patched or rebooted. Queued hosts follow. */
    private synchronized void refresh(List<FleetHost> hosts) {
        var now = clock.instant();
        var due = hosts.stream()
                .map(host -> Map.entry(host, expiry(host)))
                .filter(entry -> !entry.getValue().isAfter(now))
                .sorted(Comparator.comparing((Map.Entry<FleetHost, Instant> entry) ->
                                !entry.getKey().phase().isOutOfService())
                        .thenComparing(entry -> !entry.getKey().isBusy())
                        .thenComparing(Map.Entry::getValue))
                .limit(HOSTS_FOR_EACH_CALL)
                .map(Map.Entry::getKey)
                .toList();
        Parallel.map(due, host -> Map.entry(host.address(), ask(host)))
                .forEach(answer -> known.put(answer.getKey(), answer.getValue()));
    }

    private Instant expiry(FleetHost host) {
        var last = known.get(host.address());
        return last != null && last.operation().equals(operation(host)) ? last.expires() : Instant.MIN;
    }

    private Known ask(FleetHost host) {
        var listed = interfaces.apply(host);
        var last = known.get(host.address());
        return new Known(
                declared(host),
                listed.orElse(last == null ? List.of() : last.listed()),
                operation(host),
                clock.instant().plus(listed.isPresent() || !host.isBusy() ? VALIDITY : RETRY));
    }

    /** With {@code ansible_port}, {@code ansible_host} may be another machine that forwards that port. */
    private List<String> declared(FleetHost host) {
        var settings = host.cluster().settingsOf(host.id());
        var ssh = settings.value(NamedSetting.SSH_HOST)
                .filter(_ -> settings.value(NamedSetting.SSH_PORT).isEmpty());
        return Stream.concat(
                        HostNames.of(settings).namesOf(host.member().spec().address()).stream(),
                        ssh.stream().flatMap(name -> withAddresses(name, aliases.addresses(List.of(name)))))
                .toList();
    }

    private static Optional<OperationId> operation(FleetHost host) {
        return host.work().map(work -> work.order().operation());
    }
}
