package io.matriarch.simulator.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.core.host.EtcdHosts;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.check.Checkers;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.SyncLayout;
import io.matriarch.simulator.fault.Target;
import io.matriarch.simulator.fault.Workload;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The clusters {@code pg-a} and {@code pg-b}, of three hosts each, and an etcd on three of those hosts. Each cluster has its own
 * store of keys; both stores lose their members, their leader and their majority together.
 */
final class SharedHosts {
    private static final Software USUAL = Software.of(List.of("collation|libc en_US|2.36||one"));
    private static final Duration SURVEY = Duration.ofMillis(500);

    /** The checkers tell no more findings of one invariant, so intended ones could hide others from there on. */
    private static final int LAST_TOLD = 5;

    final List<World> clusters = new ArrayList<>();
    final List<Node> voters;
    final Map<InstanceId, Software> differing = new TreeMap<>();
    final List<String> violations = new ArrayList<>();
    final VirtualTime time;
    final RandomGenerator random;

    private final AkkaRuntime runtime;
    private final Map<World, FaultInjector> injections = new LinkedHashMap<>();
    private final Map<World, Checkers> checkers = new LinkedHashMap<>();
    private Node etcdLeader;
    private @Nullable Runnable regainMajority;

    SharedHosts(AkkaRuntime runtime, boolean quorum, long seed) {
        this(runtime, quorum, SyncLayout.DEFAULT, seed);
    }

    SharedHosts(AkkaRuntime runtime, boolean quorum, SyncLayout sync, long seed) {
        this.runtime = runtime;
        time = runtime.time();
        random = new RandomSource(seed).of("hosts");
        var usual = TrialSettings.defaults(Calibration.shipped()).withWorkload(Workload.REMOTE_ONLY);
        var settings = quorum ? usual.withBounds(usual.bounds().rto(), 0) : usual;
        List.of("pg-a", "pg-b").forEach(name -> add(name, settings, sync));
        var shuffled = new ArrayList<>(hosts());
        Collections.shuffle(shuffled, random);
        voters = shuffled.subList(0, World.ETCD_MEMBERS);
        etcdLeader = voters.getFirst();
        every(SURVEY, () -> hosts().forEach(host -> host.survey(differing.getOrDefault(host.instance(), USUAL))));
        pass(Duration.ofSeconds(5));
    }

    private void add(String name, TrialSettings settings, SyncLayout sync) {
        var number = clusters.size() + 1;
        var site = new World.Site(
                TwoSites.spec(name, number, 3, sync.declaredIn(settings.cluster())),
                new Network(time, random, settings.calibration().network()),
                _ -> Optional.empty(),
                1_000L * number);
        var history = new History(time, History.Precision.MOMENTS);
        var world = new World(runtime, settings, new FaultPlan(3, List.of()), random.nextLong(), history, site);
        var told = new EnumMap<Invariant, Integer>(Invariant.class);
        var all = Checkers.whereAgentsDecide(settings.bounds(), new WorldDisks(world::node), found -> {
            if (told.merge(found.invariant(), 1, Integer::sum) == LAST_TOLD
                    || world.state().instances().values().stream()
                            .noneMatch(member -> isIntended(member, found.what()))) {
                violations.add(name + ": " + found);
            }
        });
        all.requireRecordedInputs();
        history.listen(all);
        clusters.add(world);
        checkers.put(world, all);
        injections.put(world, new FaultInjector(world));
        history.note(new TraceEvent.BoundsDeclared(settings.bounds()));
        world.all().forEach(Node::runUnderSystemd);
        world.orchestrators.start();
        assertThat(operator(world).accepted(new ClusterCommand.Apply(world.spec)))
                .isEmpty();
        assertThat(operator(world).settles()).isEmpty();
        history.note(new TraceEvent.Built());
        world.clients.start();
    }

    /** The general checkers do not know that a member that is drained, or differs, is to be passed over. */
    private boolean isIntended(InstanceState member, String finding) {
        var leaves =
                "%1$s is removed from the synchronous standby set .*|.* recorded reason: (\\S+ is streaming, )?%1$s ";
        if (differing.containsKey(member.id())) {
            return finding.matches((leaves + "ranks below the others|.* was chosen with WAL .*, but %1$s had .*")
                    .formatted(member.id()));
        }
        return member.hostOrNone().phase().isOutOfService()
                && finding.matches((leaves + "is being drained").formatted(member.id()));
    }

    List<Node> hosts() {
        return clusters.stream().flatMap(world -> world.all().stream()).toList();
    }

    World clusterOf(InstanceId id) {
        return clusters.stream()
                .filter(world -> world.nodes.containsKey(id))
                .findFirst()
                .orElseThrow();
    }

    Node host(InstanceId id) {
        return clusterOf(id).node(id);
    }

    SimulatedOperator operator(World world) {
        return new SimulatedOperator(runtime, world);
    }

    boolean hasMajority() {
        return voters.stream().filter(Node::isUp).count() > voters.size() / 2;
    }

    EtcdHosts etcd() {
        return new EtcdHosts(
                voters.stream()
                        .map(host -> new EtcdHosts.Voter(
                                host.address().value(), host.isUp() && hasMajority(), host == etcdLeader))
                        .toList(),
                clusters.stream().map(world -> world.spec.name()).toList());
    }

    void moveLeadership(String address) {
        etcdLeader = voters.stream()
                .filter(host -> host.address().value().equals(address))
                .findFirst()
                .orElseThrow();
        inBoth(new Fault.EtcdLeaderChanged(), Duration.ZERO);
    }

    /** With its member of etcd. The result boots it. */
    Runnable takeDown(Node host) {
        var ends = new ArrayList<Runnable>();
        ends.add(inject(
                host,
                new Fault.HostCrashed(host.postgres().isWritable() ? Target.LEADER : Target.STANDBY),
                PlannedFault.LATEST));
        if (voters.contains(host)) {
            var member = NetworkHost.ofEtcd(voters.indexOf(host) + 1);
            clusters.forEach(world -> world.allPlaces().forEach(place -> {
                world.network.cut(place, member);
                world.network.cut(member, place);
                ends.add(() -> world.network.restore(place, member));
                ends.add(() -> world.network.restore(member, place));
            }));
            countVoters();
            ends.add(this::countVoters);
        }
        return OverlappingFaults.all(ends);
    }

    private void countVoters() {
        if (!hasMajority() && regainMajority == null) {
            regainMajority = inBoth(new Fault.EtcdQuorumLost(), PlannedFault.LATEST);
        } else if (hasMajority() && regainMajority != null) {
            regainMajority.run();
            regainMajority = null;
        }
        if (hasMajority() && !etcdLeader.isUp()) {
            moveLeadership(voters.stream()
                    .filter(Node::isUp)
                    .findFirst()
                    .orElseThrow()
                    .address()
                    .value());
        }
    }

    Runnable inject(Node host, Fault fault, Duration lasts) {
        return Objects.requireNonNull(injections.get(clusterOf(host.instance())))
                .happen(new PlannedFault(Duration.ZERO, lasts, fault), List.of(host));
    }

    Runnable inBoth(Fault fault, Duration lasts) {
        return OverlappingFaults.all(injections.values().stream()
                .map(injection -> injection.happen(new PlannedFault(Duration.ZERO, lasts, fault), List.of()))
                .toList());
    }

    /** Hears of each phase once, when it begins. */
    void onPhase(BiConsumer<Node, HostWork.Phase> listener) {
        var phases = new TreeMap<InstanceId, HostWork.Phase>();
        clusters.forEach(world -> world.history.listen((_, traceEvent) -> {
            if (traceEvent
                            instanceof
                            TraceEvent.EventPersisted(var _, var _, var _, HostWorkChanged(var id, var work, var _))
                    && phases.put(id, work.phase()) != work.phase()) {
                listener.accept(world.node(id), work.phase());
            }
        }));
    }

    void every(Duration interval, Runnable action) {
        action.run();
        time.after(interval, () -> every(interval, action));
    }

    void pass(Duration length) {
        runtime.runUntil(time.nowNanos() + length.toNanos());
    }

    /** Gives the checkers their last word, once every standby has checked its slots. */
    void end() {
        clusters.forEach(world -> world.history.note(new TraceEvent.Healed()));
        pass(Duration.ofMinutes(1));
        checkers.forEach((world, all) -> {
            world.history.note(new TraceEvent.TrialEnded());
            all.end(new WorldFinalState(
                    world, Optional.ofNullable(operator(world).list()), false));
        });
    }
}
