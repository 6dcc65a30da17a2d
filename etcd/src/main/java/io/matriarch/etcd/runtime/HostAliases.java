package io.matriarch.etcd.runtime;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds the addresses behind a host's name or address, each in one spelling. */
public final class HostAliases {

    public static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);
    private static final int LOOKUPS_AT_ONCE = 32;

    /** The name service that SSH connections use. */
    public interface Resolver {
        InetAddress[] resolve(String name) throws UnknownHostException;
    }

    private final Resolver resolver;

    public HostAliases(Resolver resolver) {
        this.resolver = resolver;
    }

    /** The addresses of each host: none for a name that does not resolve, and no entry if its lookup timed out. Blocks. */
    public Map<String, List<String>> addresses(Collection<String> hosts) {
        var found = new ConcurrentHashMap<String, List<String>>();
        var lookups = new ArrayList<Callable<Object>>();
        for (var host : new LinkedHashSet<>(hosts)) {
            literal(host)
                    .ifPresentOrElse(
                            address -> found.put(host, List.of(address)),
                            () -> lookups.add(Executors.callable(() -> {
                                found.put(host, lookUp(host));
                            })));
        }
        // A lookup cannot be interrupted, and would hold the carrier of a virtual thread.
        var threads = Executors.newFixedThreadPool(
                LOOKUPS_AT_ONCE,
                Thread.ofPlatform().daemon().name("host-lookup-", 0).factory());
        try {
            threads.invokeAll(lookups, LOOKUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } finally {
            threads.shutdownNow();
        }
        return new TreeMap<>(found);
    }

    private List<String> lookUp(String name) {
        try {
            return Stream.of(resolver.resolve(name))
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }

    /** One spelling for all of an address or a name. */
    public static String canonical(String host) {
        return literal(host).orElseGet(() -> host.toLowerCase(Locale.ROOT).replaceFirst("\\.$", ""));
    }

    private static Optional<String> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host).getHostAddress());
        } catch (IllegalArgumentException aName) {
            return Optional.empty();
        }
    }
}
