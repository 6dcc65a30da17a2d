package io.matriarch.etcd.client;

import io.matriarch.etcd.runtime.HostAliases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The addresses of one endpoint's host name. While DNS fails or hangs, its last answer counts, which a file keeps across restarts. */
final class EtcdAddresses {

    private static final Logger LOG = LoggerFactory.getLogger(EtcdAddresses.class);

    /** How long a connection waits for a newer answer than the one that is known. */
    private static final Duration REFRESH_TIMEOUT = Duration.ofMillis(50);

    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final HostAliases.Resolver resolver;
    private final Optional<Path> file;
    private volatile List<InetAddress> known;
    private volatile boolean failing;
    private Thread lookup;

    /** Starts the first lookup: a member may not be needed before DNS has failed. */
    EtcdAddresses(String name, HostAliases.Resolver resolver, Optional<Path> directory) {
        this.name = name;
        this.resolver = resolver;
        file = directory.map(path -> path.resolve(name + ".addresses"));
        known = file.map(EtcdAddresses::read).orElse(List.of());
        lookup = startLookup();
    }

    /** Empty if the name has never resolved. Blocks. */
    List<InetAddress> current() {
        try {
            runningLookup().join(known.isEmpty() ? FIRST_TIMEOUT : REFRESH_TIMEOUT);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        return known;
    }

    private synchronized Thread runningLookup() {
        if (!lookup.isAlive()) {
            lookup = startLookup();
        }
        return lookup;
    }

    /** A lookup cannot be interrupted, and would hold the carrier of a virtual thread. */
    private Thread startLookup() {
        return Thread.ofPlatform().daemon().name("etcd-lookup").start(this::lookUp);
    }

    private void lookUp() {
        try {
            var before = known;
            known = List.of(resolver.resolve(name));
            failing = false;
            if (!Set.copyOf(before).equals(Set.copyOf(known))) {
                file.ifPresent(this::write);
            }
        } catch (UnknownHostException unknown) {
            if (!failing && !known.isEmpty()) {
                LOG.warn("the etcd host {} does not resolve; using its last addresses, {}", name, texts());
            }
            failing = true;
        }
    }

    private List<String> texts() {
        return known.stream().map(InetAddress::getHostAddress).toList();
    }

    private static List<InetAddress> read(Path file) {
        try {
            return Files.readAllLines(file).stream().map(InetAddress::ofLiteral).toList();
        } catch (IOException | IllegalArgumentException missingOrDamaged) {
            return List.of();
        }
    }

    private void write(Path target) {
        try {
            var temporary = Files.createTempFile(Files.createDirectories(target.resolveSibling("")), ".", ".new");
            Files.write(temporary, texts(), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            LOG.warn("cannot write {}, so the next start needs DNS: {}", target, failed.toString());
        }
    }
}
