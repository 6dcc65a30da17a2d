package io.matriarch.simulator.node;

import io.matriarch.agent.postgres.PostgresServer;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.etcd.lease.LeaderKeys;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.postgres.Secret;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.simulator.etcd.VirtualEtcd;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.postgres.SyncRule;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * As much of Patroni as an adoption meets. Each member runs a cycle: it keeps the leader key, starts and rewinds its server, demotes a primary without
 * the key, and promotes the most advanced standby once the key has expired. A paused member only keeps the key.
 */
public final class VirtualPatroni {
    static final Duration TTL = Duration.ofSeconds(30);
    static final Duration LOOP = Duration.ofSeconds(2);
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(10);

    private final VirtualTime time;
    private final Network network;
    private final VirtualEtcd etcd;
    private final ClusterSpec spec;
    private final Map<InstanceId, Node> nodes;
    private final Map<InstanceId, Long> lastInEtcd = new TreeMap<>();
    /** Until when a member waits for its work, whose result is lost if an agent or the host dies. */
    private final Map<InstanceId, Long> busyUntil = new TreeMap<>();

    private boolean paused;
    private boolean initialized;
    /** The number of required acknowledgements, as the last leader has set it. */
    private int acknowledgements;

    private Optional<Node> lastLeader = Optional.empty();

    public VirtualPatroni(
            VirtualTime time, Network network, VirtualEtcd etcd, ClusterSpec spec, SortedMap<InstanceId, Node> nodes) {
        this.time = time;
        this.network = network;
        this.etcd = etcd;
        this.spec = spec;
        this.nodes = nodes;
        acknowledgements = SyncPolicy.of(spec.settings()).acknowledgements(nodes.size() - 1);
    }

    /** Builds the cluster. */
    public void start() {
        nodes.values().forEach(node -> node.handover().patroniEnabled = true);
        loop();
    }

    /** Whether it manages every host that is up, and would fail over. */
    public boolean isInCharge() {
        return !paused && nodes.values().stream().allMatch(node -> !node.isUp() || node.handover().patroniEnabled);
    }

    /** Returns how long it takes until every member has confirmed, or its key has expired. */
    Duration pause(boolean on) {
        paused = on;
        var wait = LOOP.toNanos();
        for (var node : nodes.values()) {
            if (isPresent(node)) {
                node.handover().patroniPaused = on;
            } else if (node.handover().patroniPaused != on) {
                wait = Math.max(wait, TTL.toNanos() - silenceNanos(node));
            }
        }
        return Duration.ofNanos(wait);
    }

    /** What an operator does on the hosts that a release has left to them. */
    public void completeByHand() {
        paused = false;
        nodes.values().stream()
                .filter(node -> node.isUp() && !node.handover().patroniEnabled)
                .forEach(node -> {
                    node.uninstallAgent();
                    node.handover().released = true;
                    node.handover().patroniEnabled = true;
                });
    }

    boolean isPaused() {
        return paused;
    }

    boolean isSynchronous() {
        return spec.settings().rpoBytes() == 0;
    }

    private long silenceNanos(Node node) {
        return time.nowNanos() - lastInEtcd.getOrDefault(node.instance(), 0L);
    }

    private boolean isPresent(Node node) {
        return node.isUp() && node.handover().patroniEnabled && etcd.answers(node.place());
    }

    private void loop() {
        nodes.values().forEach(this::cycle);
        time.after(LOOP, this::loop);
    }

    void cycle(Node node) {
        var files = node.handover();
        if (!isPresent(node)) {
            if (files.patroniEnabled
                    && !files.patroniPaused
                    && node.postgres().isWritable()
                    && silenceNanos(node) > RETRY_TIMEOUT.toNanos()) {
                node.postgres().killPostmaster();
            }
            return;
        }
        lastInEtcd.put(node.instance(), time.nowNanos());
        files.patroniPaused = paused;
        var wantsKey =
                node.postgres().isWritable() || (!paused && (etcd.holder().isPresent() || isHealthiest(node)));
        var leads = wantsKey
                && etcd.leadAsPatroni(LeaderKeys.of(spec.settings().namespace(), spec.name()), node.instance(), TTL);
        if (time.nowNanos() < busyUntil.getOrDefault(node.instance(), 0L)) {
            return;
        }
        if (leads) {
            lead(node);
        } else if (!paused) {
            follow(node);
        }
    }

    private boolean isHealthiest(Node node) {
        if (!initialized) {
            return true;
        }
        var reached = nodes.values().stream()
                .filter(other -> other.postgres().isRunning() && network.connects(node.place(), other.place()))
                .toList();
        var hasAllCommits = !isSynchronous()
                || lastLeader.equals(Optional.of(node))
                || reached.size() > nodes.size() - 1 - acknowledgements;
        return hasAllCommits
                && reached.contains(node)
                && reached.stream()
                        .noneMatch(other -> other.postgres().isWritable()
                                || !node.postgres()
                                        .position()
                                        .isAtLeast(other.postgres().position()));
    }

    /** With the default settings the number stays the same, however many standbys are lost. */
    private int wantedAcknowledgements(Node leader) {
        var policy = SyncPolicy.of(spec.settings());
        var running = (int) nodes.values().stream()
                .filter(other -> !other.equals(leader)
                        && other.postgres().isRunning()
                        && network.connects(leader.place(), other.place()))
                .count();
        return policy.equals(SyncPolicy.DEFAULT)
                ? acknowledgements
                : Math.clamp(running, policy.strict() ? 1 : 0, policy.acknowledgements(nodes.size() - 1));
    }

    private void lead(Node node) {
        var postgres = node.postgres();
        if (!paused) {
            acknowledgements = wantedAcknowledgements(node);
            postgres.commitRule(
                    isSynchronous() && acknowledgements > 0
                            ? new SyncRule.Any(
                                    acknowledgements,
                                    nodes.keySet().stream()
                                            .map(InstanceId::value)
                                            .toList())
                            : new SyncRule.Off());
        }
        lastLeader = Optional.of(node);
        if (!initialized) {
            initialized = true;
            perform(node, new ServerWork.Initialize());
        } else if (!postgres.isRunning()) {
            perform(node, new ServerWork.StartPrimary());
        } else if (!postgres.isWritable()) {
            perform(node, new ServerWork.Promote(RETRY_TIMEOUT, Optional.empty()));
        } else if (!paused) {
            postgres.createSlots(settings(node));
        }
    }

    private void follow(Node node) {
        var postgres = node.postgres();
        var leader = etcd.holder()
                .map(InstanceId::parse)
                .map(nodes::get)
                .filter(other -> other.postgres().isWritable());
        if (postgres.isWritable()) {
            postgres.killPostmaster();
        } else if (leader.isPresent()) {
            follow(node, leader.get());
        } else if (postgres.hasData() && !postgres.isRunning()) {
            perform(node, new ServerWork.StartAlone());
        }
    }

    /** A clone stands for a rewind too. */
    private void follow(Node node, Node leader) {
        var postgres = node.postgres();
        var upstream = new PostgresServer.Upstream(
                leader.instance().value(), leader.address(), spec.settings().port());
        var fits = postgres.readersOf(postgres.position()).test(leader.postgres());
        if (!postgres.isRunning()) {
            perform(node, fits ? new ServerWork.StartStandby(upstream) : new ServerWork.Clone(upstream, upstream));
        } else if (fits) {
            perform(
                    node,
                    postgres.hasLeftover() && postgres.upstream().isPresent()
                            ? new ServerWork.DiscardReplaced()
                            : new ServerWork.Follow(upstream));
        } else {
            postgres.killPostmaster();
        }
    }

    private void perform(Node node, ServerWork work) {
        busyUntil.put(node.instance(), time.nowNanos() + RETRY_TIMEOUT.toNanos());
        node.postgres().perform(work, settings(node), _ -> {}, _ -> busyUntil.remove(node.instance()));
    }

    private ServerSettings settings(Node node) {
        return new ServerSettings(
                node.instance(),
                node.address(),
                spec.settings(),
                spec.instances().stream().map(Member::of).toList(),
                new Secret("postgres"),
                new Secret("replicator"),
                new TreeMap<>());
    }
}
