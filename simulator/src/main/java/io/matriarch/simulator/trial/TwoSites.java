package io.matriarch.simulator.trial;

import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.simulator.check.Checkers;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.postgres.VirtualPostgres;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.sla.Loss;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Two worlds on one clock and network, and what lies between them. At first {@code pg-a} is writable. */
final class TwoSites {
    private static final int MOST_DELAY_MILLIS = 40;
    private static final long LATEST_REPEAT_NANOS = Duration.ofSeconds(40).toNanos();

    final List<World> both = new ArrayList<>();
    final History history;
    final VirtualTime time;

    private final Network network;
    private final RandomGenerator random;
    private final Duration delay;
    private final OverlappingFaults holds = new OverlappingFaults();
    private final List<Checkers> checkers = new ArrayList<>();
    private boolean partitioned;
    private boolean unreliable;

    TwoSites(AkkaRuntime runtime, TrialSettings settings, FaultPlan plan, RandomSource randomSource, History history) {
        this.history = history;
        time = runtime.time();
        random = randomSource.of("sites");
        network = new Network(
                time, randomSource.of("network"), settings.calibration().network());
        delay = Duration.ofMillis(random.nextInt(1, MOST_DELAY_MILLIS + 1));
        var plain = plan.sync().declaredIn(settings.cluster());
        var declared = plan.hasCarelessOperator() ? World.withBackups(plan, plain) : plain;
        var isPair = !plan.hasCarelessOperator() || plan.commands().contains(OperatorCommand.WITH_TWO_SITES);
        var first = spec("pg-a", 1, plan.nodes(), declared);
        var upstream =
                isPair ? new UpstreamSpec(first.instances().getFirst().address(), declared.port()) : primaryPort(first);
        var specs = List.of(
                first,
                spec(
                        "pg-b",
                        2,
                        settings.leastNodes(),
                        declared.withInterior(declared.databaseSettings().from(upstream))));
        for (var i = 0; i < 2; i++) {
            var spec = specs.get(i);
            var paired = isPair
                    ? new ClusterSpec(
                            spec.name(), SitePair.joining(spec.settings(), specs.get(1 - i)), spec.instances())
                    : spec;
            var own = new History(time, history.precision());
            own.listen((_, traceEvent) -> history.note(new TraceEvent.AtSite(spec.name(), traceEvent)));
            both.add(new World(
                    runtime,
                    settings,
                    plan,
                    random.nextLong(),
                    own,
                    new World.Site(paired, network, this::serverAt, 1_000L * i)));
        }
        eachWay((from, to) -> network.distance(from, to, delay));
        if (random.nextInt(4) > 0) {
            both.forEach(site -> site.all().forEach(Node::runUnderSystemd));
        }
    }

    static ClusterSpec spec(String name, int subnet, int nodes, ClusterSettings settings) {
        var cluster = new ClusterName(name);
        return new ClusterSpec(
                cluster,
                settings,
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(seq -> new InstanceSpec(
                                new InstanceId(cluster, seq),
                                new NodeAddress("10.0." + subnet + "." + seq),
                                seq == 1 ? DeclaredRole.PRIMARY : DeclaredRole.REPLICA))
                        .toList());
    }

    private Optional<VirtualPostgres> serverAt(NodeAddress address) {
        return both.stream()
                .flatMap(site -> site.all().stream())
                .filter(node -> node.address().equals(address))
                .findFirst()
                .or(() -> both.stream()
                        .filter(site -> primaryPort(site.spec).address().equals(address))
                        .findFirst()
                        .flatMap(site -> site.holder()
                                .filter(node -> node.postgres().isWritable())
                                .or(() -> primary(site))))
                .map(Node::postgres);
    }

    /** Leads to whichever member is the primary, as port 5436 does. */
    static UpstreamSpec primaryPort(ClusterSpec cluster) {
        return new UpstreamSpec(
                new NodeAddress(cluster.instances().getFirst().address().value() + "00"),
                cluster.settings().port());
    }

    private void eachWay(BiConsumer<NetworkHost, NetworkHost> action) {
        for (var site : both) {
            site.all().forEach(from -> other(site).all().forEach(to -> action.accept(from.place(), to.place())));
        }
    }

    /** Gives each cluster its checkers of safety. Call it before the trial begins. */
    void check(BiConsumer<Invariant, String> violations) {
        for (var site : both) {
            var own = Checkers.ofSafety(
                    site.bounds,
                    new WorldDisks(site::node),
                    found -> violations.accept(found.invariant(), found.what()));
            site.history.listen(own);
            checkers.add(own);
        }
    }

    void end() {
        history.note(new TraceEvent.TrialEnded());
        for (var i = 0; i < checkers.size(); i++) {
            checkers.get(i).end(new WorldFinalState(both.get(i), Optional.empty(), false));
        }
    }

    List<Loss> losses() {
        return checkers.stream().flatMap(own -> own.losses().stream()).toList();
    }

    /** The branches that the trial took, and the exemptions that it needed. */
    SortedMap<String, Integer> counts(Coverage coverage) {
        return coverage.countsWith(checkers);
    }

    World other(World site) {
        return both.get(1 - both.indexOf(site));
    }

    void note(String what) {
        history.note(new TraceEvent.BetweenSites(what));
    }

    /** Makes them one installation, in which the cluster actors send each other commands. */
    void connectCouriers() {
        for (var site : both) {
            site.orchestrators.reach((_, command, answer) -> carry(() ->
                    other(site).orchestrators.execute(command, reply -> carry(() -> answer.accept(reply)))));
        }
    }

    private void carry(Runnable arrival) {
        if (partitioned) {
            return;
        }
        if (!unreliable || random.nextInt(3) == 0) {
            time.after(delay, arrival);
        }
        if (unreliable && random.nextBoolean()) {
            time.afterNanos(random.nextLong(LATEST_REPEAT_NANOS), arrival);
        }
    }

    /** Until the result is run. */
    Runnable disturbCouriers() {
        return toggle("loss, delay and repetition of courier messages", on -> unreliable = on);
    }

    /** Until the result is run. */
    Runnable partition() {
        return OverlappingFaults.all(
                List.of(cutHosts(), toggle("partition between the orchestrators", on -> partitioned = on)));
    }

    /** The couriers still get through. */
    Runnable cutHosts() {
        return toggle("partition between the hosts of the sites", on -> eachWay(on ? network::cut : network::restore));
    }

    /** Until the result is run. */
    Runnable delayCheckpointers(World site) {
        return toggle(
                "delay of the checkpointers of " + site.spec.name(),
                on -> site.all().forEach(node -> node.postgres().delayCheckpointer(on)));
    }

    private Runnable toggle(String what, Consumer<Boolean> condition) {
        return holds.hold(
                what,
                () -> {
                    note(what + " begins");
                    condition.accept(true);
                },
                () -> {
                    note(what + " ends");
                    condition.accept(false);
                });
    }

    static Optional<Node> primary(World site) {
        return site.all().stream().filter(node -> node.postgres().isWritable()).findFirst();
    }

    static SiteRecord record(World site) {
        return SiteRecord.of(site.state().settings());
    }

    /** The writable site, if every host that is up follows its primary and no operation runs. */
    Optional<World> settled() {
        return both.stream()
                .filter(site -> primary(site)
                        .filter(primary -> isLedBy(site, primary, SiteRole.WRITABLE)
                                && other(site)
                                        .holder()
                                        .filter(leader -> leader.postgres().isStreamingFrom(primary.instance())
                                                && isLedBy(other(site), leader, SiteRole.STANDBY))
                                        .isPresent())
                        .isPresent())
                .findFirst();
    }

    private boolean isLedBy(World site, Node leader, SiteRole role) {
        return site.all().stream()
                        .allMatch(node -> node == leader
                                || !node.isUp()
                                || node.postgres().isStreamingFrom(leader.instance()))
                && site.state().isLedBy(leader.instance())
                && record(site).role() == role
                && site.state().suspicion().isEmpty()
                && RunningOperations.ids(site.state(), time.instant()).isEmpty();
    }

    String describe() {
        return both.stream()
                .map(site -> "%s is %s (%s)"
                        .formatted(site.spec.name(), record(site).role().word(), ExitOperator.phase(site)))
                .collect(Collectors.joining(", "));
    }
}
