package io.matriarch.orchestrator.cluster;

import io.matriarch.core.cluster.Assignments;
import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ClusterReactions;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.etcd.decider.DeciderWarmup;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.orchestrator.event.EventSentences;
import io.matriarch.orchestrator.node.NodeEvent;
import io.matriarch.persistence.serialization.EventManifests;
import io.matriarch.persistence.serialization.JournalCodec;
import io.matriarch.protocol.agent.Assignment;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.PostgresReport.StandbyLink;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Warms up the JVM by running the real decision code on simulated crashes of a primary. A first execution is many times
 * slower than later ones, and would otherwise happen during an outage. The decisions are pure functions, so this has no
 * effect.
 */
public final class FailoverWarmup {

    private static final ClusterName CLUSTER = new ClusterName("rehearsal");
    private static final SystemIdentifier SYSTEM = new SystemIdentifier("1");
    private static final Lsn END = new Lsn(1 << 24);
    private static final Duration STEP = Duration.ofMillis(100);

    /** A failover takes a few steps. This limit ends one that is stuck. */
    private static final int MOST_STEPS = 30;

    private final JournalCodec codec = new JournalCodec();
    private final List<InstanceId> instances =
            IntStream.rangeClosed(1, 3).mapToObj(CLUSTER::instance).toList();
    private final IdGenerator ids = () -> new OperationId("rehearsal");
    private Instant now = Instant.EPOCH;
    private ClusterState state = ClusterState.unknown(CLUSTER);
    private Observations observed = Observations.none(now);
    private Optional<InstanceId> crashed = Optional.empty();
    private final List<ClusterEvent> events = new ArrayList<>();
    private long reports;

    private FailoverWarmup() {}

    /**
     * Takes a few seconds of CPU time on the first call, in the calling thread.
     *
     * @param crashes how many primaries crash
     * @param quorum whether the cluster is in quorum mode
     * @return the successive primaries
     */
    public static List<InstanceId> of(int crashes, boolean quorum) {
        return new FailoverWarmup().play(crashes, quorum);
    }

    static List<ClusterEvent> eventsOf(int crashes, boolean quorum) {
        var rehearsal = new FailoverWarmup();
        rehearsal.play(crashes, quorum);
        return rehearsal.events;
    }

    private List<InstanceId> play(int crashes, boolean quorum) {
        declare(quorum ? 0 : ClusterSettings.defaults().rpoBytes());
        var leaders = new ArrayList<InstanceId>();
        for (var crash = 0; crash <= crashes; crash++) {
            for (var step = 0; step < MOST_STEPS && !isLedByAnother(); step++) {
                step();
            }
            crashed = Optional.empty();
            // Lets the remaining instances join and become synchronous standbys.
            for (var step = 0; step < MOST_STEPS / 3; step++) {
                step();
            }
            crashed = state.leader().map(leader -> leader.instance());
            crashed.ifPresent(leaders::add);
        }
        return leaders;
    }

    private boolean isLedByAnother() {
        return state.change().isEmpty()
                && state.leader()
                        .filter(leader -> !crashed.equals(Optional.of(leader.instance())))
                        .isPresent();
    }

    private void declare(long rpoBytes) {
        var settings = ClusterSettings.defaults();
        var specs = instances.stream()
                .map(id ->
                        new InstanceSpec(id, address(id), id.seq() == 1 ? DeclaredRole.PRIMARY : DeclaredRole.REPLICA))
                .toList();
        var spec = new ClusterSpec(CLUSTER, settings.withRtoAndRpo(settings.rto(), rpoBytes), specs);
        if (ClusterDecider.decide(state, new ClusterCommand.Apply(spec), observed, now, ids)
                instanceof Decision.Accepted accepted) {
            accepted.events().forEach(this::record);
        }
        observed = observed.keySeen(new LeaderKey.Absent(Epoch.NONE, 1), now);
        for (var id : instances) {
            var empty = new AgentReport(
                    0,
                    id,
                    Epoch.NONE,
                    PostgresReport.of(ServerState.ABSENT),
                    Optional.empty(),
                    Duration.ZERO,
                    Optional.empty(),
                    List.of(),
                    Optional.empty());
            observed = NodeObservations.add(state, observed, new NodeEvent.Attached(id), now);
            observed = NodeObservations.add(state, observed, new NodeEvent.Reported(id, empty), now);
        }
    }

    private static NodeAddress address(InstanceId id) {
        return new NodeAddress("192.0.2." + id.seq());
    }

    /** Each simulated agent carries out its assignment and reports. */
    private void step() {
        now = now.plus(STEP);
        var reporting = new ArrayList<>(instances);
        // In every other epoch the crashed primary detaches before its standbys do, which leads to another decision.
        crashed.filter(_ -> state.epoch().value() % 2 == 1).ifPresent(reporting::addFirst);
        for (var id : reporting) {
            Assignments.of(state, id).ifPresent(assignment -> {
                var order = ProtocolJson.read(ProtocolJson.write(new ToAgent.Assign(assignment)), ToAgent.class);
                var answer = new FromAgent.Reported(report(id, ((ToAgent.Assign) order).assignment()));
                var heard = ProtocolJson.read(ProtocolJson.write(answer), FromAgent.class);
                observed = NodeObservations.add(
                        state, observed, new NodeEvent.Reported(id, ((FromAgent.Reported) heard).report()), now);
            });
            ClusterReactions.react(state, observed, now, ids).events().forEach(this::record);
        }
    }

    private void record(ClusterEvent event) {
        var kept = codec.decodeEvent(EventManifests.of(event).toString(), codec.encode(event));
        EventSentences.sentence(kept);
        EventSentences.details(kept);
        events.add(kept);
        state = state.evolve(kept);
        DeciderWarmup.store(state);
    }

    private AgentReport report(InstanceId id, Assignment assignment) {
        var isDown = crashed.equals(Optional.of(id));
        var leads = assignment instanceof Assignment.Lead && !isDown;
        var detaches = assignment instanceof Assignment.Detach;
        var epoch = assignment.epoch();
        if (leads) {
            observed = observed.keySeen(
                    new LeaderKey.Held(
                            id.value(),
                            epoch,
                            epoch.value(),
                            Optional.of(
                                    new StoredStandbys(StandbyRecord.settled(epoch, state.standbys()), epoch.value()))),
                    now);
        }
        reports++;
        return new AgentReport(
                        reports,
                        id,
                        epoch,
                        isDown ? crashedServer() : server(leads, detaches),
                        Optional.of(epoch).filter(_ -> leads),
                        leads ? Duration.ofSeconds(8) : Duration.ZERO,
                        Optional.empty(),
                        List.of(),
                        Optional.empty())
                .withPledged(Optional.of(epoch).filter(_ -> detaches));
    }

    /** A real agent reports the exit before the end of WAL, so a cluster in quorum mode detaches its standbys first. */
    private PostgresReport crashedServer() {
        return state.suspicion().isEmpty() && state.change().isEmpty()
                ? server(ServerState.STOPPING, Optional.of(ServerRole.PRIMARY), false)
                : server(ServerState.CRASHED, Optional.empty(), false);
    }

    private PostgresReport server(boolean leads, boolean detaches) {
        return server(
                ServerState.RUNNING, Optional.of(leads ? ServerRole.PRIMARY : ServerRole.STANDBY), !leads && !detaches);
    }

    private PostgresReport server(ServerState what, Optional<ServerRole> role, boolean streams) {
        var isPromoted = what == ServerState.RUNNING && role.equals(Optional.of(ServerRole.PRIMARY));
        var timeline = state.leader()
                .filter(_ -> !isPromoted)
                .map(leader -> leader.timeline())
                .orElseGet(() -> new Timeline(Math.max(1, (int) state.epoch().value())));
        var upstream = state.leader().map(leader -> address(leader.instance()));
        var epoch = Optional.of(state.epoch()).filter(_ -> state.isQuorum());
        return new PostgresReport(
                what,
                role,
                Optional.of(SYSTEM),
                Optional.of(timeline),
                Optional.of(END),
                Optional.of(END),
                Optional.of(new PostgresReport.Upstream(upstream, streams, Optional.of(STEP), Optional.of(END))),
                instances.stream()
                        .map(id -> new StandbyLink(
                                StandbyName.of(id, epoch),
                                "streaming",
                                Optional.of(END),
                                Optional.of(END),
                                Optional.of(END)))
                        .toList(),
                Optional.of(15),
                Optional.empty());
    }
}
