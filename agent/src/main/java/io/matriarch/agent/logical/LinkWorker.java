package io.matriarch.agent.logical;

import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.system.ServerFiles;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.logical.LinkOrder;
import io.matriarch.protocol.logical.LinkReport;
import io.matriarch.protocol.logical.LinkStep;
import io.matriarch.protocol.member.AgentConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the logical links that the orchestrator orders, beside the agent's loop. No call of the loop or of the control channel blocks. */
public final class LinkWorker {

    private static final Logger LOG = LoggerFactory.getLogger(LinkWorker.class);
    private static final Duration END_TIMEOUT = Duration.ofMinutes(2);

    /** What this member is, as far as links are concerned. */
    public enum Role {
        /** It accepts writes. */
        PRIMARY,
        /** A major upgrade keeps its server stopped, and that is down. */
        HELD,
        /** It follows another member, or leaves the cluster, so it needs nothing of any link. */
        RELEASED,
        OTHER
    }

    /** The agent's state after a step. */
    public record Facts(AgentConfig config, Epoch accepted, Role role) {}

    private final LinkHost host;
    private final Consumer<LinkReport> tell;
    private final Map<OperationId, RunningLink> links =
            new ConcurrentSkipListMap<>(Comparator.comparing(OperationId::value));

    /** Those whose threads may still run. Guarded by this. */
    private final Map<OperationId, Thread> ending = new HashMap<>();

    private volatile @Nullable Facts facts;
    private boolean mayHaveLeftovers = true;

    public LinkWorker(LinkHost host, Consumer<LinkReport> tell) {
        this.host = host;
        this.tell = tell;
    }

    /** Called after each step of the agent. */
    public synchronized void consider(Facts next) {
        facts = next;
        links.values().forEach(RunningLink::pursue);
        if (next.role() == Role.PRIMARY || next.role() == Role.HELD) {
            mayHaveLeftovers = true;
        } else if (next.role() == Role.RELEASED && mayHaveLeftovers) {
            mayHaveLeftovers = false;
            Thread.ofVirtual().name("link-cleanup").start(this::removeLeftovers);
        }
    }

    /** Called by the thread of the control channel. */
    public synchronized void receive(ToAgent.Links message) {
        var known = facts;
        if (known == null || message.epoch().isBefore(known.accepted())) {
            return;
        }
        var wanted = message.orders().stream().map(LinkOrder::link).toList();
        List.copyOf(links.keySet()).stream().filter(id -> !wanted.contains(id)).forEach(this::drop);
        ending.values().removeIf(thread -> !thread.isAlive());
        for (var order : message.orders()) {
            if (!ending.containsKey(order.link())) {
                links.computeIfAbsent(order.link(), _ -> new RunningLink(order, host, new View(known)))
                        .accept(order);
            }
        }
    }

    /** A fallback keeps its passwords until a step has removed its subscriptions. */
    private void drop(OperationId id) {
        var link = Objects.requireNonNull(links.remove(id));
        ending.put(id, Thread.ofVirtual().name("link-end").start(() -> {
            if (link.end(END_TIMEOUT) && link.order() instanceof LinkOrder.OfImport) {
                delete(host.directory(id));
            }
        }));
    }

    /** Blocks until no link can touch the data directory. Returns false if one does not end. */
    public boolean endAll() {
        List<Thread> threads;
        synchronized (this) {
            List.copyOf(links.keySet()).forEach(this::drop);
            threads = List.copyOf(ending.values());
        }
        return host.waiting()
                .until(
                        host.waiting().deadline(END_TIMEOUT),
                        Duration.ofMillis(2),
                        () -> threads.stream().noneMatch(Thread::isAlive));
    }

    /** A member that is removed during an upgrade gets no step that would end its private server. */
    private void removeLeftovers() {
        delete(host.directories());
        try {
            if (Files.exists(new PrivateServer(host).data()) && endAll()) {
                new PrivateServer(host).end(true);
            }
        } catch (IOException failed) {
            LOG.warn("cannot end the private server: {}", ServerFiles.describe(failed));
        }
    }

    private void delete(Path directory) {
        try {
            host.files().deleteTree(directory);
        } catch (IOException failed) {
            LOG.warn("cannot delete {}: {}", directory, ServerFiles.describe(failed));
        }
    }

    private final class View implements RunningLink.Agent {

        private final Facts first;

        View(Facts first) {
            this.first = first;
        }

        private Facts latest() {
            return Objects.requireNonNullElse(facts, first);
        }

        @Override
        public ServerSettings settings() {
            return ServerSettings.of(latest().config());
        }

        @Override
        public boolean mayRun(LinkOrder order) {
            var role = latest().role();
            return order instanceof LinkOrder.OfFallback
                    ? role == Role.HELD
                    : role == Role.PRIMARY || order.step() == LinkStep.REOPEN;
        }

        @Override
        public void tell(LinkReport report) {
            tell.accept(report);
        }
    }
}
