package io.matriarch.simulator.trial;

import io.matriarch.etcd.lease.EpochRecord;
import io.matriarch.orchestrator.cluster.ClusterDependencies;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DatabaseSettings;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.client.Clients;
import io.matriarch.simulator.client.WriteTarget;
import io.matriarch.simulator.etcd.VirtualCaller;
import io.matriarch.simulator.etcd.VirtualEtcd;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.node.IssuedConfigs;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.node.VirtualConnector;
import io.matriarch.simulator.node.VirtualHandover;
import io.matriarch.simulator.node.VirtualPatroni;
import io.matriarch.simulator.orchestrator.Orchestrators;
import io.matriarch.simulator.postgres.ExternalPrimary;
import io.matriarch.simulator.postgres.Peers;
import io.matriarch.simulator.postgres.VirtualPostgres;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Everything that one trial consists of: hosts with their servers and agents, etcd, orchestrators, clients. */
final class World {

    static final ClusterName CLUSTER = new ClusterName("pg-sim");
    static final int ETCD_MEMBERS = 3;
    static final int ORCHESTRATORS = 2;

    /** In one of so many trials etcd still has the epoch of an earlier cluster of that name, of which no journal tells. */
    private static final int NAME_IS_USED_AGAIN_IN = 4;

    private static final int MOST_EPOCHS_BEFORE = 9;

    final VirtualTime time;
    final History history;
    final Network network;
    final VirtualEtcd etcd;
    final SortedMap<InstanceId, Node> nodes = new TreeMap<>();
    final Orchestrators orchestrators;
    final Clients clients;
    final ClusterSpec spec;
    final VirtualPatroni patroni;

    /** The upstream, if the cluster starts as a standby cluster. */
    final Optional<ExternalPrimary> externalPrimary;

    /** What was declared when the cluster was built. */
    final Bounds bounds;

    private final AkkaRuntime runtime;
    private final TreeMap<NodeAddress, Node> byAddress = new TreeMap<>();
    private final TreeMap<Integer, VirtualConnector> connectors = new TreeMap<>();
    private final TreeMap<Integer, VirtualCaller> callers = new TreeMap<>();
    private final TreeMap<Integer, VirtualHandover> handovers = new TreeMap<>();
    private final Peers elsewhere;
    private final Function<Node, Node> copies;
    private final IssuedConfigs issued;
    private ClusterState state;
    private int replayed;
    private long operations;
    private long clockOffsetNanos;
    private boolean independent;

    /** What a world is given as one of two sites. */
    record Site(ClusterSpec spec, Network network, Peers servers, long firstOperation) {}

    World(AkkaRuntime runtime, TrialSettings settings, FaultPlan plan, long seed, History history) {
        this(runtime, settings, plan, seed, history, null);
    }

    World(
            AkkaRuntime runtime,
            TrialSettings settings,
            FaultPlan plan,
            long seed,
            History history,
            @Nullable Site site) {
        this.runtime = runtime;
        this.time = runtime.time();
        this.history = history;
        issued = new IssuedConfigs(time);
        var randomSource = new RandomSource(seed);
        var calibration = settings.calibration();
        elsewhere = site != null ? site.servers() : _ -> Optional.empty();
        operations = site != null ? site.firstOperation() : 0;
        network = site != null ? site.network() : new Network(time, randomSource.of("network"), calibration.network());
        etcd = new VirtualEtcd(time, randomSource, calibration, network, history);
        earlierEpoch(randomSource).filter(_ -> site == null).ifPresent(etcd::remember);
        externalPrimary = plan.standbyCluster()
                ? Optional.of(new ExternalPrimary(time, randomSource, calibration, network, this::postgresAt))
                : Optional.empty();
        spec = site != null
                ? site.spec()
                : new ClusterSpec(
                        CLUSTER,
                        withBackups(
                                plan,
                                declared(plan.sync().declaredIn(plan.zones().declaredIn(settings.cluster())))),
                        MemberSpecs.of(CLUSTER, plan, randomSource.of("members"), randomSource.of("relays")));
        state = ClusterState.unknown(spec.name());
        bounds = settings.bounds();
        for (var instance : spec.instances()) {
            var postgres = new VirtualPostgres(
                    instance.id(),
                    instance.address(),
                    time,
                    randomSource,
                    calibration,
                    network,
                    this::postgresAt,
                    history);
            var node = new Node(
                    instance.id(),
                    instance.address(),
                    time,
                    randomSource,
                    calibration,
                    network,
                    postgres,
                    etcd,
                    this::nodeAt,
                    history);
            if (plan.agentsDecide()) {
                node.runUnderSystemd();
            }
            if (!plan.commands().isEmpty()) {
                postgres.reportContents();
            }
            nodes.put(instance.id(), node);
            byAddress.put(instance.address(), node);
        }
        copies = original -> spareMachine(original, randomSource, calibration);
        patroni = new VirtualPatroni(time, network, etcd, spec, nodes);
        orchestrators = new Orchestrators(
                runtime,
                time,
                randomSource,
                calibration,
                history,
                spec.name(),
                number -> dependencies(number, randomSource, settings),
                Orchestrators.SPLIT_BRAIN_DELAY);
        clients = new Clients(
                time,
                randomSource,
                network,
                history,
                nodes.values().stream().<WriteTarget>map(ClientEndpoint::new).toList(),
                settings.workload());
        orchestrators.whenGone(this::disconnect);
    }

    /** An adoption refuses an inventory with backups. */
    static ClusterSettings withBackups(FaultPlan plan, ClusterSettings settings) {
        return plan.commands().isEmpty() || plan.beginsUnderPatroni()
                ? settings
                : settings.withPeriphery(
                        settings.sidecars().withBackups(Optional.of(BackupSpec.LOCAL.withFirst(Optional.of(false)))));
    }

    private ClusterSettings declared(ClusterSettings settings) {
        return externalPrimary
                .map(server -> settings.withInterior(settings.databaseSettings().from(server.spec())))
                .orElse(settings);
    }

    private static Optional<EpochRecord> earlierEpoch(RandomSource randomSource) {
        var draw = randomSource.of("earlier cluster");
        return draw.nextInt(NAME_IS_USED_AGAIN_IN) == 0
                ? Optional.of(new EpochRecord(
                        new Epoch(1 + draw.nextInt(MOST_EPOCHS_BEFORE)), new InstanceId(CLUSTER, 2).value()))
                : Optional.empty();
    }

    private void disconnect(int orchestrator) {
        Optional.ofNullable(callers.remove(orchestrator)).ifPresent(VirtualCaller::forget);
        Optional.ofNullable(handovers.remove(orchestrator)).ifPresent(VirtualHandover::gone);
        var connector = connectors.remove(orchestrator);
        if (connector != null) {
            connector.gone();
        }
    }

    private ClusterDependencies dependencies(int number, RandomSource randomSource, TrialSettings settings) {
        var place = NetworkHost.ofOrchestrator(number);
        var connector = new VirtualConnector(
                place,
                address -> Optional.ofNullable(byAddress.get(address)),
                time,
                randomSource,
                settings.calibration(),
                network,
                history,
                issued.guard());
        connectors.put(number, connector);
        var caller = etcd.caller(place);
        callers.put(number, caller);
        var handover = new VirtualHandover(place, time, network, etcd, patroni, this::node);
        handovers.put(number, handover);
        InstantSource clock = () -> time.instant().plusNanos(clockOffsetNanos);
        return new ClusterDependencies(
                connector.listeningOn(runtime::whenRunning),
                etcd.watch(place),
                orchestrators.journalHead(),
                clock,
                time::nowNanos,
                () -> new OperationId("op-" + ++operations),
                instance -> randomSource.of("supervisor " + place + " " + instance),
                Optional.of(_ -> caller),
                handover);
    }

    private Optional<Node> nodeAt(NodeAddress address) {
        return Optional.ofNullable(byAddress.get(address));
    }

    private Optional<VirtualPostgres> postgresAt(NodeAddress address) {
        return nodeAt(address)
                .map(Node::postgres)
                .or(() -> externalPrimary
                        .map(ExternalPrimary::postgres)
                        .filter(server -> server.address().equals(address)))
                .or(() -> elsewhere.at(address));
    }

    /** The processes of the orchestrators get no CPU, or get it again. */
    void pauseOrchestrators(boolean on) {
        runtime.pause(on);
    }

    /** Sets the wall clocks of all orchestrators. */
    void stepClocks(long nanos) {
        clockOffsetNanos += nanos;
    }

    Node node(InstanceId id) {
        var node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("there is no node of " + id);
        }
        return node;
    }

    Collection<Node> all() {
        return nodes.values();
    }

    List<NetworkHost> etcdPlaces() {
        var places = new ArrayList<NetworkHost>();
        for (var member = 1; member <= ETCD_MEMBERS; member++) {
            places.add(NetworkHost.ofEtcd(member));
        }
        return places;
    }

    List<NetworkHost> orchestratorPlaces() {
        var places = new ArrayList<NetworkHost>();
        for (var number = 1; number <= ORCHESTRATORS; number++) {
            places.add(NetworkHost.ofOrchestrator(number));
        }
        return places;
    }

    List<NetworkHost> peersOf(Node node) {
        return nodes.values().stream()
                .filter(other -> other != node)
                .map(Node::place)
                .toList();
    }

    List<NetworkHost> allPlaces() {
        var places = new ArrayList<NetworkHost>(
                nodes.values().stream().map(Node::place).toList());
        places.addAll(etcdPlaces());
        places.addAll(orchestratorPlaces());
        places.add(NetworkHost.CLIENTS);
        externalPrimary.map(ExternalPrimary::place).ifPresent(places::add);
        return places;
    }

    /** Whether it is still declared as a standby cluster. */
    boolean isStandby() {
        return externalPrimary.isPresent() && !independent;
    }

    /** Records that it was declared without an upstream. */
    void becomeIndependent() {
        independent = true;
    }

    /** The settings for a new cluster with the same name. */
    ClusterSettings inherited() {
        return independent ? spec.settings().withInterior(DatabaseSettings.NONE) : spec.settings();
    }

    /**
     * Whether one server is writable and holds the leader key, and all others stream from it, directly or by cascade.
     * In a standby cluster that server streams from the upstream instead.
     */
    boolean isHealthy() {
        Node leader = null;
        for (var node : nodes.values()) {
            if (node.postgres().isWritable()) {
                if (leader != null) {
                    return false;
                }
                leader = node;
            }
        }
        return isStandby() ? leader == null && isWholeStandby() : leader != null && isFollowed(leader);
    }

    private boolean isWholeStandby() {
        var leader = holder();
        return leader.isPresent()
                && leader.get()
                        .postgres()
                        .isStreamingFrom(
                                externalPrimary.orElseThrow().postgres().self())
                && isFollowed(leader.get());
    }

    /** The node whose agent holds the leader key. */
    Optional<Node> holder() {
        return etcd.holder().map(InstanceId::parse).map(this::node);
    }

    private boolean isFollowed(Node leader) {
        for (var node : nodes.values()) {
            if (node != leader && !isFollowing(node, leader)) {
                return false;
            }
        }
        return etcd.holder().filter(leader.instance().value()::equals).isPresent();
    }

    /** Directly, or through its {@code replicatefrom}. */
    private boolean isFollowing(Node node, Node leader) {
        return node.postgres().isStreamingFrom(leader.instance())
                || spec.instances().stream()
                        .filter(declared -> declared.id().equals(node.instance()))
                        .flatMap(declared -> declared.patroni().replicatefrom().stream())
                        .anyMatch(node.postgres()::isStreamingFrom);
    }

    /** The result returns the journal to what it is now; no orchestrator may be running then. */
    Runnable backUpJournal() {
        var events = orchestrators.backUpJournal();
        var configurations = issued.backUp();
        return () -> {
            events.run();
            configurations.run();
            state = ClusterState.unknown(spec.name());
            replayed = 0;
            history.note(new TraceEvent.JournalReplaced(orchestrators.journal().size(), state()));
        };
    }

    /** What the journal says now. */
    ClusterState state() {
        var journal = orchestrators.journal();
        for (; replayed < journal.size(); replayed++) {
            state = state.evolve(journal.get(replayed).event());
        }
        return state;
    }

    /** Returns what turns the copy off. */
    Runnable bootCopyOf(Node original) {
        var copy = copies.apply(original);
        original.bootAs(copy);
        return () -> copy.crash(true);
    }

    /** Nothing connects to it, and the checkers hear only that it has acted. */
    private Node spareMachine(Node original, RandomSource randomSource, Calibration calibration) {
        var id = original.instance();
        var own = new History(time, History.Precision.MOMENTS);
        own.listen((_, traceEvent) -> {
            if (traceEvent instanceof TraceEvent.AgentStarted) {
                history.note(new TraceEvent.CopyActed(id));
            }
        });
        var postgres = new VirtualPostgres(
                id, original.address(), time, randomSource, calibration, network, this::postgresAt, own);
        return new Node(
                id, original.address(), time, randomSource, calibration, network, postgres, etcd, this::nodeAt, own);
    }
}
