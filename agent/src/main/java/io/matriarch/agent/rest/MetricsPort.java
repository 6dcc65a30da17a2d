package io.matriarch.agent.rest;

import io.matriarch.protocol.id.NodeAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Supplier;

/** An optional port for Prometheus. Thread-safe. */
public final class MetricsPort implements AutoCloseable {

    private final Supplier<String> metrics;
    private Optional<Open> open = Optional.empty();

    private record Open(NodeAddress address, int port, RestServer server) {}

    /**
     * Opens nothing yet.
     *
     * @param metrics in Prometheus' text format; asked for on a thread of its own each time
     */
    public MetricsPort(Supplier<String> metrics) {
        this.metrics = metrics;
    }

    /**
     * Listens at that address and closes any earlier one; returns the reason if that fails. Cheap when nothing changes.
     */
    public synchronized Optional<String> open(NodeAddress address, int port) {
        if (open.filter(now -> now.port() == port && now.address().equals(address))
                .isPresent()) {
            return Optional.empty();
        }
        close();
        try {
            var server = RestServer.forMetrics(InetAddress.ofLiteral(address.value()), port, metrics);
            open = Optional.of(new Open(address, port, server));
            return Optional.empty();
        } catch (IOException taken) {
            return Optional.of(
                    "cannot bind the metrics port %s:%d: %s".formatted(address.inUrl(), port, taken.getMessage()));
        }
    }

    /** It can be opened again. */
    @Override
    public synchronized void close() {
        open.ifPresent(now -> now.server().close());
        open = Optional.empty();
    }
}
