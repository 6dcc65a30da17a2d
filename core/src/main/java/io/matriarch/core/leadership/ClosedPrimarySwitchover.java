package io.matriarch.core.leadership;

import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.ClosedPrimary;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A primary to which no standby can open a connection serves no new client either. It switches over to a standby that
 * all the others reach, so a firewall that closes every member causes no switchover.
 */
public final class ClosedPrimarySwitchover {

    /** The least time between two attempts on the same primary. */
    private static final Duration RETRY_PAUSE = Duration.ofMinutes(10);

    private ClosedPrimarySwitchover() {}

    public static List<ClusterEvent> events(DecisionContext context, CommandDecider decider, Leadership leader) {
        var state = context.state();
        var observed = context.observed();
        var now = context.now();
        var witnesses = new TreeMap<InstanceId, ClosedPrimary>();
        for (var id : state.instances().keySet()) {
            var report = observed.node(id).currentReport().filter(word -> streamsFrom(state, leader, word));
            var closed = report.flatMap(word -> ClosedPrimary.in(Condition.in(word), leader.instance()));
            if (report.isPresent() && closed.isEmpty()) {
                return List.of();
            }
            closed.ifPresent(found -> witnesses.put(id, found));
        }
        if (state.paused() || witnesses.size() < 2 || wasTriedLately(state, leader, now)) {
            return List.of();
        }
        var open = witnesses.keySet().stream()
                .filter(id -> witnesses.entrySet().stream()
                        .allMatch(other -> other.getKey().equals(id)
                                || other.getValue().reached().contains(id)))
                .toList();
        var why = ClosedPrimary.REASON + leader.instance();
        return Stream.concat(
                        Stream.of(Optional.<InstanceId>empty()), open.stream().map(Optional::of))
                .map(to -> decider.decideAutomatic(context, new ClusterCommand.Switchover(to), why))
                .map(decision ->
                        decision instanceof Decision.Accepted accepted ? accepted.events() : List.<ClusterEvent>of())
                .filter(events -> events.stream()
                        .anyMatch(event -> event instanceof SwitchoverStarted started && open.contains(started.to())))
                .findFirst()
                .orElse(List.of())
                .stream()
                .map(event -> event instanceof SwitchoverStarted started ? started.fromClosedPrimary() : event)
                .toList();
    }

    private static boolean wasTriedLately(ClusterState state, Leadership leader, Instant now) {
        return state.instance(leader.instance())
                .flatMap(primary -> primary.integrityOrNone().switchoverAt())
                .filter(at -> now.isBefore(at.plus(RETRY_PAUSE)))
                .isPresent();
    }

    private static boolean streamsFrom(ClusterState state, Leadership leader, AgentReport report) {
        var address =
                state.instance(leader.instance()).map(primary -> primary.spec().address());
        return !report.instance().equals(leader.instance())
                && report.postgres()
                        .upstream()
                        .filter(PostgresReport.Upstream::streaming)
                        .filter(upstream -> upstream.address().isEmpty()
                                || upstream.address().equals(address))
                        .isPresent();
    }
}
