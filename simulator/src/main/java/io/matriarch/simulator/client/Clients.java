package io.matriarch.simulator.client;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Workload;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Clients that write unique IDs throughout a trial, at the rate of the {@link Workload}. They connect as libpq does
 * with several hosts and {@code target_session_attrs=read-write}: a client keeps its connection until that breaks or a
 * write times out after a second, and then tries the members in turn. There is no load balancer, so no health-check
 * interval adds to an outage.
 *
 * <p>The second client regularly reconnects to a random member, as a client without a pool does. Two servers that
 * accept writes at the same time are therefore soon both found.
 *
 * <p>A third, local client stands for an application on the primary's host. It always connects from the member's own
 * host, so it stays with an isolated primary for as long as that acknowledges writes.
 *
 * <p>A refused write has failed. The outcome of a write that timed out or lost its connection is unknown. Every retry
 * is a new write.
 */
public final class Clients {

    private final VirtualTime time;
    private final History history;
    private final Network network;
    private final List<WriteTarget> servers;
    private final List<Writer> writers = new ArrayList<>();
    private Optional<InstanceId> routed = Optional.empty();
    private long writes;
    private boolean running;

    /** @param servers all members, in the order in which they are tried */
    public Clients(
            VirtualTime time,
            RandomSource randomSource,
            Network network,
            History history,
            List<WriteTarget> servers,
            Workload workload) {
        this.time = time;
        this.history = history;
        this.network = network;
        this.servers = List.copyOf(servers);
        var pace = new WritePace(workload.writeBytesPerSecond());
        writers.add(new Writer(this, randomSource.of("client 1"), Writer.Stickiness.STICKY, pace));
        writers.add(new Writer(this, randomSource.of("client 2"), Writer.Stickiness.RECONNECTING, pace));
        if (workload.localClient()) {
            writers.add(new Writer(this, randomSource.of("local client"), Writer.Stickiness.LOCAL, pace));
        }
    }

    public void start() {
        running = true;
        for (var writer : writers) {
            writer.begin();
        }
    }

    /** Stops writing, without waiting for writes in flight. */
    public void stop() {
        running = false;
    }

    boolean isRunning() {
        return running;
    }

    VirtualTime time() {
        return time;
    }

    Network network() {
        return network;
    }

    List<WriteTarget> servers() {
        return servers;
    }

    void note(TraceEvent traceEvent) {
        history.note(traceEvent);
    }

    long nextWrite() {
        return ++writes;
    }

    /** {@code instance} has acknowledged a write. */
    void reached(InstanceId instance) {
        if (routed.isEmpty() || !routed.get().equals(instance)) {
            routed = Optional.of(instance);
            history.note(new TraceEvent.Routed(routed));
        }
    }

    /** A client has closed its connection to {@code instance}. */
    void lost(InstanceId instance) {
        if (routed.isPresent() && routed.get().equals(instance)) {
            routed = Optional.empty();
            history.note(new TraceEvent.Routed(routed));
        }
    }
}
