package io.matriarch.simulator.node;

import io.matriarch.core.observation.Timings;
import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.orchestrator.node.NodeConnector.Link;
import io.matriarch.orchestrator.node.NodeConnector.LinkEvent;
import io.matriarch.orchestrator.node.NodeProfile;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.simulator.calibration.Calibration;
import io.matriarch.simulator.calibration.GuessedCalibration;
import io.matriarch.simulator.etcd.VirtualEtcd;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.network.Network;
import io.matriarch.simulator.network.NetworkHost;
import io.matriarch.simulator.postgres.VirtualPostgres;
import io.matriarch.simulator.time.RandomSource;
import io.matriarch.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Two nodes, of which most tests need the first only, etcd, an orchestrator's connector, and all that was heard. */
final class NodeWorld {

    static final NetworkHost ORCHESTRATOR = NetworkHost.ofOrchestrator(1);
    static final InstanceId SELF = InstanceId.parse("pg-test-1");
    static final InstanceId OTHER = InstanceId.parse("pg-test-2");
    static final NodeAddress ADDRESS = new NodeAddress("10.0.0.1");
    static final NodeAddress OTHER_ADDRESS = new NodeAddress("10.0.0.2");
    static final Timings TIMINGS = Timings.of(ClusterSettings.DEFAULT_RTO);

    /** Something that happened. */
    record Noted(long atNanos, TraceEvent traceEvent) {}

    /** What a link's listener heard. */
    record Heard(long atNanos, LinkEvent event) {}

    final VirtualTime time = new VirtualTime();
    final Calibration calibration = GuessedCalibration.guessed();
    final RandomSource randomSource = new RandomSource(7);
    final Network network = new Network(time, randomSource.of("network"), calibration.network());
    final History history = new History(time, History.Precision.WORDS);
    final VirtualEtcd etcd = new VirtualEtcd(time, randomSource, calibration, network, history);
    final VirtualPostgres postgres = postgres(SELF, ADDRESS);
    final VirtualPostgres otherPostgres = postgres(OTHER, OTHER_ADDRESS);
    final Node node = node(SELF, ADDRESS, postgres);
    final Node other = node(OTHER, OTHER_ADDRESS, otherPostgres);
    final VirtualConnector connector = connector(ORCHESTRATOR);
    final List<Noted> happened = new ArrayList<>();
    final List<Heard> heard = new ArrayList<>();
    final List<FenceOutcome> fences = new ArrayList<>();

    NodeWorld() {
        history.listen((at, traceEvent) -> happened.add(new Noted(at, traceEvent)));
    }

    private VirtualPostgres postgres(InstanceId instance, NodeAddress address) {
        return new VirtualPostgres(
                instance, address, time, randomSource, calibration, network, at -> at(at).map(Node::postgres), history);
    }

    private Node node(InstanceId instance, NodeAddress address, VirtualPostgres server) {
        return new Node(
                instance,
                address,
                time,
                randomSource,
                calibration,
                network,
                server,
                etcd,
                _ -> Optional.empty(),
                history);
    }

    private Optional<Node> at(NodeAddress address) {
        return address.equals(ADDRESS)
                ? Optional.of(node)
                : address.equals(OTHER_ADDRESS) ? Optional.of(other) : Optional.empty();
    }

    VirtualConnector connector(NetworkHost orchestrator) {
        return new VirtualConnector(
                orchestrator,
                this::at,
                time,
                randomSource,
                calibration,
                network,
                history,
                new IssuedConfigs(time).guard());
    }

    static NodeProfile profile() {
        return profile(SELF, ADDRESS);
    }

    private static NodeProfile profile(InstanceId instance, NodeAddress address) {
        return new NodeProfile(
                instance,
                address,
                ClusterSettings.defaults(),
                List.of(new Member(SELF, ADDRESS), new Member(OTHER, OTHER_ADDRESS)),
                TIMINGS.lease());
    }

    Link open() {
        return connector.open(profile(), event -> heard.add(new Heard(time.nowNanos(), event)));
    }

    /** A link to the other node; what it says is not taken down. */
    Link openOther() {
        return connector.open(profile(OTHER, OTHER_ADDRESS), _ -> {});
    }

    void fence() {
        connector.fence(profile(), fences::add);
    }

    static ToAgent lead(long epoch) {
        return new ToAgent.Assign(
                new Assignment.Lead(new Epoch(epoch), true, Optional.empty(), Optional.empty(), Optional.empty()));
    }

    static ToAgent follow(long epoch, InstanceId leader, NodeAddress at) {
        return new ToAgent.Assign(new Assignment.Follow(new Epoch(epoch), leader, at, 5432, true, Optional.empty()));
    }

    /** A link to an agent. */
    Link attached() {
        var link = open();
        runs(Duration.ofSeconds(6));
        return link;
    }

    /** A link to the agent of a writable primary. */
    Link leading() {
        var link = attached();
        link.send(lead(1));
        runs(Duration.ofSeconds(20));
        return link;
    }

    void runs(Duration duration) {
        var end = time.nowNanos() + duration.toNanos();
        while (time.nextNanos() <= end) {
            time.advance();
        }
        time.skipTo(end);
    }

    // What tests ask

    <E extends TraceEvent> List<E> all(Class<E> kind) {
        return happened.stream()
                .map(Noted::traceEvent)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    /** When something of that kind happened first, at {@code since} or later; that is expected. */
    long when(long since, Predicate<TraceEvent> what) {
        return happened.stream()
                .filter(noted -> noted.atNanos() >= since && what.test(noted.traceEvent()))
                .findFirst()
                .orElseThrow()
                .atNanos();
    }

    List<LinkEvent> events() {
        return heard.stream().map(Heard::event).toList();
    }

    /** The last event of that kind, and when it came. */
    Optional<Heard> last(Class<? extends LinkEvent> kind) {
        return heard.reversed().stream()
                .filter(event -> kind.isInstance(event.event()))
                .findFirst();
    }

    boolean isAttached() {
        var attached = last(LinkEvent.Attached.class);
        return attached.isPresent() && last(LinkEvent.Lost.class).isEmpty();
    }
}
