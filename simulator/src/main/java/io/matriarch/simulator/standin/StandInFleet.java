package io.matriarch.simulator.standin;

import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.lease.EtcdLeaderLease;
import io.matriarch.etcd.lease.LeaderLease;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ReportDeltas;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.AgentConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** All stand-in agents. One comes into being when an orchestrator first connects to it. Public methods may be called from any thread. */
public final class StandInFleet {

    private static final Duration POLL = Duration.ofMillis(250);

    /** A poll is made in slices, so that the reports of the fleet are spread over its interval. */
    private static final int SLICES = 50;

    private final Executor thread;
    private final Executor blocking;
    private final Ticker ticker;
    private final Function<AgentConfig, LeaderLease> leases;
    private final Map<InstanceId, StandInAgent> agents = new HashMap<>();
    private final Map<Integer, Map<InstanceId, StandInAgent>> slices = new HashMap<>();
    private final AtomicInteger promotions = new AtomicInteger();
    private final AtomicInteger expiredLeases = new AtomicInteger();

    /**
     * @param thread runs one task at a time; all state of the agents belongs to it
     * @param blocking runs the calls to etcd
     */
    StandInFleet(Executor thread, Executor blocking, Ticker ticker, Function<AgentConfig, LeaderLease> leases) {
        this.thread = thread;
        this.blocking = blocking;
        this.ticker = ticker;
        this.leases = leases;
    }

    /** A fleet that runs until the process ends. Its agents share one connection to etcd. */
    public static StandInFleet start() {
        var thread = Executors.newSingleThreadScheduledExecutor();
        var connections = new HashMap<List<String>, EtcdLeaderLease>();
        var fleet = new StandInFleet(
                task -> thread.execute(logged(task)),
                Executors.newVirtualThreadPerTaskExecutor(),
                Ticker.system(),
                config -> {
                    var namespace = config.settings().namespace();
                    return connections
                            .computeIfAbsent(
                                    config.etcdEndpoints(),
                                    urls -> new EtcdLeaderLease(urls, namespace, config.instance(), Ticker.system()))
                            .forInstance(namespace, config.instance());
                });
        for (var i = 0; i < SLICES; i++) {
            var slice = i;
            // At a fixed rate, overdue polls would run ahead of all messages.
            var _ = thread.scheduleWithFixedDelay(
                    logged(() -> fleet.poll(slice)), POLL.toNanos() * i / SLICES, POLL.toNanos(), TimeUnit.NANOSECONDS);
        }
        return fleet;
    }

    /** The executor would swallow an exception. */
    private static Runnable logged(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException bug) {
                LoggerFactory.getLogger(StandInFleet.class).error("a stand-in failed", bug);
            }
        };
    }

    /**
     * Opens a control channel, which replaces the instance's earlier one once it says hello.
     *
     * @param toOrchestrator receives each line of the agent, without its line break; must not block
     * @return takes each line of the orchestrator
     */
    public Consumer<String> connect(InstanceId instance, Consumer<String> toOrchestrator) {
        var deltas = new ReportDeltas();
        return line -> {
            var message = ProtocolJson.read(line, ToAgent.class);
            // Reports go to the consumer that came with the hello.
            var sendsDeltas = message instanceof ToAgent.Hello hello
                    && hello.reportDeltas().equals(Optional.of(ReportDeltas.FORMAT));
            Consumer<FromAgent> channel = answer -> toOrchestrator.accept(
                    sendsDeltas ? deltas.write(answer, ProtocolJson::write) : ProtocolJson.write(answer));
            thread.execute(() -> agent(instance).receive(message, channel));
        };
    }

    /** The instance's host is lost: it neither reports nor renews its lease, and its standbys receive nothing. */
    public void lose(InstanceId instance) {
        thread.execute(() -> agent(instance).lose());
    }

    /** How many standbys have been promoted. */
    public int promotions() {
        return promotions.get();
    }

    /** How often a running primary has lost its lease: etcd or this process was too slow, whatever the orchestrator did. */
    public int expiredLeases() {
        return expiredLeases.get();
    }

    private StandInAgent agent(InstanceId instance) {
        return agents.computeIfAbsent(instance, id -> {
            var agent = new StandInAgent(id, this);
            slices.computeIfAbsent(agents.size() % SLICES, _ -> new HashMap<>()).put(id, agent);
            return agent;
        });
    }

    void poll(int slice) {
        slices.getOrDefault(slice, Map.of()).values().forEach(StandInAgent::poll);
    }

    Optional<StandInAgent> find(InstanceId instance) {
        return Optional.ofNullable(agents.get(instance));
    }

    long nanos() {
        return ticker.nanos();
    }

    LeaderLease lease(AgentConfig config) {
        return leases.apply(config);
    }

    /** Makes a call to etcd, and hands its result to the fleet's thread. */
    <T> void call(Supplier<T> request, Consumer<T> then) {
        blocking.execute(() -> {
            var result = request.get();
            thread.execute(() -> then.accept(result));
        });
    }

    void promoted() {
        promotions.incrementAndGet();
    }

    void leaseExpired() {
        expiredLeases.incrementAndGet();
    }
}
