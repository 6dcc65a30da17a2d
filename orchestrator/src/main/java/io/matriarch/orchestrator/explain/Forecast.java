package io.matriarch.orchestrator.explain;

import io.matriarch.core.cluster.AgentReactions;
import io.matriarch.core.cluster.LiveInputs;
import io.matriarch.core.failover.FailoverDelay;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.RecordedObservations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Changes the live observations to what they would be after a failure, and asks the production policy what follows. */
public final class Forecast {

    /** The standbys report after the leader key is gone, and the policy is asked after they have. */
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final ClusterState state;
    private final Leadership leader;
    private final LiveInputs live;
    private final Observations observed;
    private final Timings timings;

    /** @param state with a leader */
    public Forecast(ClusterState state, LiveInputs live) {
        this.state = state;
        this.leader = state.leader().orElseThrow();
        this.live = live;
        this.observed = RecordedObservations.restore(live.observed());
        this.timings = Timings.of(state.settings());
    }

    public Observations observed() {
        return observed;
    }

    /** How long it takes until a primary whose host is gone can no longer write: its lease, or in quorum mode the probes. {@code pg_failover_delay} runs meanwhile. */
    public Duration untilFenced() {
        var soonest = state.isQuorum()
                ? timings.silence().multipliedBy(5).dividedBy(4)
                : timings.lease().ttl();
        return Collections.max(List.of(soonest, FailoverDelay.afterLastReport(state.settings())));
    }

    /** The last decision after the primary's host has vanished. */
    public PolicyOutcome afterHostLoss() {
        return afterLossWith(List.of());
    }

    /** The last decision after the hosts of {@code standbys} have vanished together with the primary's. */
    public PolicyOutcome afterLossWith(List<InstanceId> standbys) {
        var then = live.at().plus(untilFenced());
        var after = without(without(observed, List.of(leader.instance())), standbys);
        if (!state.isQuorum() && after.key() instanceof LeaderKey.Held held) {
            after = after.keySeen(
                    new LeaderKey.Absent(
                            held.epoch(),
                            held.revision() + 1,
                            held.standbys(),
                            held.affirmedAt(),
                            held.ahead(),
                            Optional.empty()),
                    then.minus(MOMENT));
        }
        after = without(standbysReport(after, then, Optional.empty()), standbys);
        var ruling = PolicyRun.automatic(state, after, then);
        return ruling.action() == PolicyOutcome.Action.DETACH
                ? afterDetaching(
                        AgentReactions.react(state, after, then, PolicyRun.IDS).events(), then, standbys)
                : ruling;
    }

    /** The decision once every reachable standby has detached, as {@code events} order them to. */
    PolicyOutcome afterDetaching(List<ClusterEvent> events, Instant then) {
        return afterDetaching(events, then, List.of());
    }

    private PolicyOutcome afterDetaching(List<ClusterEvent> events, Instant then, List<InstanceId> lost) {
        var detaching = events.stream().reduce(state, ClusterState::evolve, (_, last) -> last);
        var detached = without(standbysReport(observed, then, Optional.of(detaching.epoch())), lost);
        return PolicyRun.automatic(detaching, detached, then);
    }

    private Observations without(Observations before, List<InstanceId> lost) {
        var after = before;
        for (var id : lost) {
            after = after.with(id, node -> node.detached(live.at(), false, "the host is lost"));
        }
        return after;
    }

    /** A standby that has been silent for long is not expected to report in time. */
    private Observations standbysReport(Observations before, Instant then, Optional<Epoch> detachedFor) {
        var after = before;
        for (var id : state.instances().keySet()) {
            if (!id.equals(leader.instance())) {
                after = after.with(
                        id,
                        node -> node.currentReport()
                                .filter(_ -> node.reportedAfter(live.at().minus(timings.tolerance())))
                                .map(report -> node.reported(cutOff(report, detachedFor), then))
                                .orElseGet(() -> node.detached(live.at(), false, "it does not report")));
            }
        }
        return after;
    }

    private AgentReport cutOff(AgentReport report, Optional<Epoch> detachedFor) {
        var server = report.postgres();
        var address = state.instance(leader.instance()).orElseThrow().spec().address();
        return new AgentReport(
                        report.sequence(),
                        report.instance(),
                        detachedFor.orElse(report.accepted()),
                        new PostgresReport(
                                        server.state(),
                                        server.role(),
                                        server.system(),
                                        server.timeline(),
                                        server.position().map(own -> position(report.instance(), own)),
                                        server.replayed(),
                                        Optional.empty(),
                                        List.of(),
                                        server.version(),
                                        server.failure())
                                .withSupplies(server.supplies()),
                        Optional.empty(),
                        Duration.ZERO,
                        Optional.empty(),
                        List.of(),
                        Optional.empty())
                .with()
                .pledged(detachedFor)
                .ailment(report.ailment())
                .probe(Optional.of(new HostProbe(address, HostProbe.Result.NO_ANSWER)))
                .storage(report.storage())
                .build();
    }

    /**
     * Agents report at different moments, so on a busy cluster their own positions differ by what is written in between. The primary's view
     * of all standbys is of one moment. A cascading standby has no more than the best of those.
     */
    private Lsn position(InstanceId standby, Lsn own) {
        var links = live.replication().stream()
                .filter(link -> state.instances().keySet().stream()
                        .anyMatch(id -> StandbyName.isOf(id, link.applicationName())))
                .toList();
        return flushed(links.stream().filter(link -> StandbyName.isOf(standby, link.applicationName())))
                .orElseGet(() -> flushed(links.stream()).map(own::min).orElse(own));
    }

    private static Optional<Lsn> flushed(Stream<PostgresReport.StandbyLink> links) {
        return links.flatMap(link -> link.flushed().stream()).max(Comparator.naturalOrder());
    }
}
